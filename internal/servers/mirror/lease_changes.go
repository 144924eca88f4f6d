// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// compareLeases adds the devices that gained or lost a lease, and the addresses that gained or lost
// a holder.
func compareLeases(c *Changes, older, newer *leases) {
	for a, o := range older.byAddress {
		if o != newer.byAddress[a] {
			newer.compareLease(c, a, *o)
		}
	}
	for a := range newer.byAddress {
		if _, had := older.byAddress[a]; !had {
			newer.compareLease(c, a, kea.Lease{})
		}
	}
	for _, pair := range [...][2]leaseTable{{older.unreclaimed, newer.unreclaimed}, {newer.unreclaimed, older.unreclaimed}} {
		for a, l := range pair[0] {
			if *l != pair[1].get(a) {
				c.holder(*l)
			}
		}
	}
}

// compareLease compares the lease of an address with its older form. The zero lease means no lease.
func (l *leases) compareLease(c *Changes, a netip.Addr, older kea.Lease) {
	newer := l.byAddress.get(a)
	sameHolder := older.HWAddress == newer.HWAddress &&
		older.ClientID == newer.ClientID &&
		older.DUID == newer.DUID &&
		older.IAID == newer.IAID
	if sameHolder && older.SubnetID == newer.SubnetID && older.State == newer.State {
		if newer.CLTT.After(older.CLTT) {
			l.addRenewal(c, newer)
		}
		return
	}
	c.address(a, "")
	c.holder(older)
	c.holder(newer)
}

// addRenewal adds a renewed lease. The renewal changes a topic only if the device has another lease in
// the subnet, because it then shows which lease is in use. An idle fleet therefore enqueues nothing.
func (l *leases) addRenewal(c *Changes, renewed kea.Lease) {
	if renewed.IPAddress.Is6() {
		c.Renewed = append(c.Renewed, renewed)
	}
	isRival := func(other kea.Lease) bool {
		return other.SubnetID == renewed.SubnetID && other.IPAddress != renewed.IPAddress
	}
	for id := range renewed.Identifiers() {
		if slices.ContainsFunc(l.ofDevice(id), isRival) {
			c.device(id, "")
		}
	}
}

func (c *Changes) holder(l kea.Lease) {
	for id := range l.Identifiers() {
		c.device(id, "")
	}
}

// LastActive returns when any server last listed a DHCPv6 lease that has ended within keepLastActive, or the zero Time.
func (m *Mirror) LastActive(a netip.Addr) (last time.Time) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, s := range m.servers {
		if at := s.leases.lastActive[a]; at.After(last) {
			last = at
		}
	}
	return last
}

// keepLastActive is ample for the controllers to react to the end of a lease.
const keepLastActive = 30 * time.Minute

// recordEnded fills lastActive from the previous listing.
func (l *leases) recordEnded(older *leases) {
	for a, at := range older.lastActive {
		if l.asked.Sub(at) < keepLastActive && len(l.lastActive) < maxTopics {
			l.lastActive[a] = at
		}
	}
	for a := range older.byAddress {
		if a.Is6() && l.byAddress[a] == nil {
			l.lastActive[a] = older.asked
		}
	}
}
