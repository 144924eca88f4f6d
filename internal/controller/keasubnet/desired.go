// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// desiredOf returns the desired state of a KeaSubnet, with its history.
func desiredOf(mg *v1alpha1.KeaSubnet) (subnet.Desired, error) {
	desired, err := convert.DesiredSubnet(mg)
	desired.LostOptions, desired.History = lostOptionsOf(mg), lifecycle.HistoryOf(mg, creationStateOf(mg))
	return desired, err
}
