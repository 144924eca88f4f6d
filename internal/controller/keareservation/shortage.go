// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// shortageStatus returns status.atProvider.problems.addressShortage, which is nil without a shortage.
func shortageStatus(u allocation.Usage) *v1alpha1.AddressShortage {
	if u.Total == 0 {
		return nil
	}
	return &v1alpha1.AddressShortage{Reserved: int64(u.Reserved), Leased: int64(u.Leased)} //nolint:gosec // An IPv4 subnet has at most 2^32 addresses.
}

// lastShortage returns the shortage that the status reports for the current spec, or the zero value.
func lastShortage(mg lifecycle.Resource) allocation.Usage {
	s := convert.StatusOf(mg).AddressShortage
	if s == nil || mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() {
		return allocation.Usage{}
	}
	reserved, leased := uint64(s.Reserved), uint64(s.Leased) //nolint:gosec // The counts come from shortageStatus.
	return allocation.Usage{Total: reserved + leased, Reserved: reserved, Leased: leased}
}
