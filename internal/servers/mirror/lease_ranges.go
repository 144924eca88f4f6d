// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"iter"

	"github.com/vitistack/provider-kea/internal/kea"
)

// leaseRanges contains the lowest and the highest leased address under each subnet ID. It finds the leases of a small
// subnet without a walk over all leases, and takes no memory per lease. A subnet's prefix cannot replace it, because
// leases outlive their subnet.
type leaseRanges map[uint32]kea.Pool

// include widens the range of a lease's subnet ID to contain the lease.
func (r leaseRanges) include(l *kea.Lease) {
	leased, known := r[l.SubnetID]
	if !known || l.IPAddress.Less(leased.First) {
		leased.First = l.IPAddress
	}
	if !known || leased.Last.Less(l.IPAddress) {
		leased.Last = l.IPAddress
	}
	r[l.SubnetID] = leased
}

// candidatesOf returns an iterator over the active and declined leases under a subnet ID, in no particular order. It
// may include the leases of other subnets.
func (l *leases) candidatesOf(subnetID uint32) iter.Seq[kea.Lease] {
	leased, known := l.ranges[subnetID]
	if !known {
		return func(func(kea.Lease) bool) {}
	}
	isSmall := leased.Last.Is4() && leased.Span().Int64() < int64(len(l.byAddress))
	if !isSmall {
		return l.byAddress.all()
	}
	return func(yield func(kea.Lease) bool) {
		for a := leased.First; leased.Contains(a); a = a.Next() {
			lease, found := l.byAddress.find(a)
			if found && !yield(lease) {
				return
			}
		}
	}
}
