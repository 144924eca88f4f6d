// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"iter"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// leaseTable contains leases by address. The leases are never modified, so a listing can reuse an
// unchanged lease of the previous listing.
type leaseTable map[netip.Addr]*kea.Lease

// reuse returns the table's lease if it equals l, and otherwise a copy of l.
func (t leaseTable) reuse(l *kea.Lease) *kea.Lease {
	if known := t[l.IPAddress]; known != nil && *known == *l {
		return known
	}
	return new(*l)
}

// find returns the lease of an address, and whether there is one.
func (t leaseTable) find(a netip.Addr) (kea.Lease, bool) {
	if l := t[a]; l != nil {
		return *l, true
	}
	return kea.Lease{}, false
}

// get returns the lease of an address, or the zero Lease.
func (t leaseTable) get(a netip.Addr) kea.Lease {
	l, _ := t.find(a)
	return l
}

// all returns an iterator over the leases, in no particular order.
func (t leaseTable) all() iter.Seq[kea.Lease] {
	return func(yield func(kea.Lease) bool) {
		for _, l := range t {
			if !yield(*l) {
				return
			}
		}
	}
}
