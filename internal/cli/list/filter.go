// SPDX-License-Identifier: Apache-2.0

package list

import (
	"fmt"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Filter selects rows. The zero value selects all rows.
type Filter struct {
	Subnets []kea.SubnetRef
	// WithoutReservation selects the active leases without a reservation.
	WithoutReservation bool
	// WithoutLease selects the reservations without an active lease.
	WithoutLease bool
}

func (f Filter) keeps(a Address) bool {
	switch {
	case f.WithoutReservation:
		return a.Reservation == nil && !a.Lease.Declined
	case f.WithoutLease:
		return a.Lease == nil && !a.leaseUnknown
	default:
		return true
	}
}

// selectSubnets returns a function that reports whether the filter selects a subnet. An unknown subnet is an error
// only if the status is complete, because an unread server may have the subnet.
func (f Filter) selectSubnets(sources []*Source, status Status) (func(netip.Prefix) bool, error) {
	selected := map[netip.Prefix]bool{}
	for _, ref := range f.Subnets {
		prefixes := prefixesOf(sources, ref)
		if len(prefixes) == 0 && status.Complete {
			return nil, fmt.Errorf("no server has %s: correct --subnet", ref)
		}
		for _, prefix := range prefixes {
			selected[prefix] = true
		}
	}
	return func(prefix netip.Prefix) bool { return len(f.Subnets) == 0 || selected[prefix] }, nil
}

func prefixesOf(sources []*Source, ref kea.SubnetRef) (out []netip.Prefix) {
	for _, from := range sources {
		for _, s := range from.servers {
			for _, sub := range s.Subnets {
				if ref.Names(sub) {
					out = append(out, sub.Prefix)
				}
			}
		}
	}
	return out
}
