// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"iter"
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// leaseTable contains leases by address.
type leaseTable map[netip.Addr]storedLease

// storedLease is a kea.Lease without its address. A map allocates each value of more than 128 bytes
// separately, and a kea.Lease is larger than that (TestIdleAllocations).
type storedLease struct {
	hwAddress                kea.Identifier
	clientID, duid, hostname string
	iaid, subnetID           uint32
	state                    int
	cltt                     time.Time
	validLifetime            time.Duration
}

func (t leaseTable) put(l *kea.Lease) {
	t[l.IPAddress] = storedLease{l.HWAddress, l.ClientID, l.DUID, l.Hostname, l.IAID, l.SubnetID, l.State, l.CLTT, l.ValidLifetime}
}

// find returns the lease of an address, and whether there is one.
func (t leaseTable) find(a netip.Addr) (kea.Lease, bool) {
	s, ok := t[a]
	if !ok {
		return kea.Lease{}, false
	}
	return s.at(a), true
}

// get returns the lease of an address, or the zero Lease.
func (t leaseTable) get(a netip.Addr) kea.Lease {
	l, _ := t.find(a)
	return l
}

// all returns an iterator over the leases, in no particular order.
func (t leaseTable) all() iter.Seq[kea.Lease] {
	return func(yield func(kea.Lease) bool) {
		for a, s := range t {
			if !yield(s.at(a)) {
				return
			}
		}
	}
}

func (s *storedLease) at(a netip.Addr) kea.Lease {
	return kea.Lease{
		IPAddress: a, HWAddress: s.hwAddress, ClientID: s.clientID, DUID: s.duid, Hostname: s.hostname,
		IAID: s.iaid, SubnetID: s.subnetID, State: s.state, CLTT: s.cltt, ValidLifetime: s.validLifetime,
	}
}
