// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// desiredOf returns the desired state of a KeaSubnet, with its history.
func desiredOf(mg *v1alpha1.KeaSubnet) (subnet.Desired, error) {
	desired, err := convert.DesiredSubnet(mg)
	desired.LostOptions, desired.History = lostOptionsOf(mg), lifecycle.HistoryOf(mg, creationStateOf(mg))
	desired.SettingsInKea = mg.Spec.ForProvider.Pools == nil && mg.Annotations[v1alpha1.AnnotationKeySettingsInKea] == "true"
	return desired, err
}

// noteSettingsInKea annotates a KeaSubnet whose spec omits the pools, while the subnet has pools or
// options that the spec lacks.
func noteSettingsInKea(mg *v1alpha1.KeaSubnet, p subnet.Plan) {
	spec := &mg.Spec.ForProvider
	if p.Observed == nil || p.Foreign || spec.Pools != nil || lifecycle.ObserveOnly(mg) {
		return
	}
	if len(p.Observed.Pools) > 0 || len(p.Observed.OptionData) > len(spec.OptionData) {
		meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeySettingsInKea: "true"})
	}
}
