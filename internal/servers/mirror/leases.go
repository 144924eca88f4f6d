// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"hash/maphash"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// leases contains the active and the declined leases of one server. Kea gives a declined address to
// nobody. A listing also returns reclaimed and released leases (contract suite), which are kept apart.
// The leases of unmanaged devices are kept, so that a new resource finds its device's lease and the
// holder of its address without a command.
type leases struct {
	byAddress leaseTable
	// byDevice contains the addresses of each device's active leases, under each of its identifiers.
	// Some may belong to other devices by now.
	byDevice map[deviceHash][]netip.Addr
	// ranges covers all addresses that have been in byAddress under each subnet ID.
	ranges leaseRanges
	// ended contains the leases that have expired or were released, and endedByDevice indexes them like
	// byDevice. They link the identifiers of a stopped machine, and Kea offers their addresses again.
	ended         leaseTable
	endedByDevice map[deviceHash][]netip.Addr
	// unreclaimed contains the leases of the last listing that Kea should have reclaimed.
	unreclaimed leaseTable
	// lastActive records when the DHCPv6 leases that ended recently were last seen.
	lastActive map[netip.Addr]time.Time
	// asked is when all leases were last read. askedOf records later reads of single devices.
	asked   time.Time
	askedOf map[kea.Identifier]time.Time
	// memory is the approximate size of the added leases in bytes.
	memory int
}

// deviceHash stands for an identifier, which a lease does not contain in the form of a key. A
// collision is harmless, because the leases that are found are compared with the identifier.
type deviceHash uint64

var deviceSeed = maphash.MakeSeed()

func hashOf(id kea.Identifier) deviceHash { return deviceHash(maphash.Comparable(deviceSeed, id)) }

// leaseMemory is the approximate size of a lease and its map entries, without its strings. See
// TestMemoryPerLease.
const leaseMemory = 380

// newLeases returns an empty list with the given capacity.
func newLeases(asked time.Time, room int) *leases {
	return &leases{
		asked:         asked,
		askedOf:       map[kea.Identifier]time.Time{},
		byAddress:     make(leaseTable, room),
		byDevice:      make(map[deviceHash][]netip.Addr, room),
		ranges:        leaseRanges{},
		ended:         leaseTable{},
		endedByDevice: map[deviceHash][]netip.Addr{},
		unreclaimed:   leaseTable{},
		lastActive:    map[netip.Addr]time.Time{},
	}
}

// A LeaseListing collects the leases of a server page by page. It is used by one goroutine.
type LeaseListing struct {
	mirror *Mirror
	server string
	leases *leases
}

// NewLeaseListing begins a listing of a server's leases that are read from now on.
func (m *Mirror) NewLeaseListing(name string, now time.Time) *LeaseListing {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return &LeaseListing{mirror: m, server: name, leases: newLeases(now, len(m.knownLeases(name).byAddress))}
}

// knownLeases returns the leases of a server, which are empty for an unknown server. The caller must hold
// the lock.
func (m *Mirror) knownLeases(name string) *leases {
	if s, ok := m.servers[name]; ok {
		return s.leases
	}
	return &leases{}
}

// Add adds a page of leases in any state. If several leases have one address, the last one is kept.
// Unchanged leases share their memory with the mirror.
func (l *LeaseListing) Add(page []kea.Lease) {
	l.mirror.mu.RLock()
	defer l.mirror.mu.RUnlock()
	known := l.mirror.knownLeases(l.server)
	for i := range page {
		l.leases.add(&page[i], l.leases.asked, known)
		if ended := l.leases.ended[page[i].IPAddress]; ended != nil && isUnreclaimed(ended, l.leases.asked) {
			l.leases.unreclaimed[ended.IPAddress] = ended
		}
	}
}

// reclaimTime is ample for Kea to reclaim an expired lease, which it does every 10 seconds by default.
const reclaimTime = time.Minute

// isUnreclaimed reports whether a lease expired so long ago that Kea should have reclaimed it.
func isUnreclaimed(lease *kea.Lease, now time.Time) bool {
	return lease.State == kea.LeaseStateDefault && !lease.Active(now.Add(-reclaimTime))
}

// unreclaimedOf returns an unreclaimed lease of a device in a subnet, or nil.
func (l *leases) unreclaimedOf(subnetID uint32, id kea.Identifier) *kea.Lease {
	for _, a := range l.endedByDevice[hashOf(id)] {
		if lease := l.unreclaimed[a]; lease != nil && lease.SubnetID == subnetID && lease.BelongsTo(id) {
			return lease
		}
	}
	return nil
}

// Memory returns the approximate size of the listing in bytes.
func (l *LeaseListing) Memory() int { return l.leases.memory }

// add adds a copy of a lease, or the equal lease of an earlier listing.
func (l *leases) add(lease *kea.Lease, now time.Time, known *leases) {
	if !lease.IPAddress.IsValid() {
		return
	}
	l.memory += leaseMemory + len(lease.HWAddress.Value) + len(lease.ClientID) + len(lease.DUID) + len(lease.Hostname)
	if lease.State != kea.LeaseStateDeclined && !lease.Active(now) {
		for id := range lease.Identifiers() {
			if k := hashOf(id); !l.ended.get(lease.IPAddress).BelongsTo(id) {
				l.endedByDevice[k] = append(l.endedByDevice[k], lease.IPAddress)
			}
		}
		l.ended[lease.IPAddress] = known.ended.reuse(lease)
		return
	}
	old := l.byAddress.get(lease.IPAddress)
	l.byAddress[lease.IPAddress] = known.byAddress.reuse(lease)
	l.ranges.include(lease)
	if lease.State != kea.LeaseStateDefault {
		return // A declined lease belongs to no device.
	}
	for id := range lease.Identifiers() {
		indexed := old.State == kea.LeaseStateDefault && old.BelongsTo(id)
		if !indexed {
			k := hashOf(id)
			l.byDevice[k] = append(l.byDevice[k], lease.IPAddress)
		}
	}
}

// inAnyState returns the lease of an address, even an ended one, and whether there is one.
func (l *leases) inAnyState(a netip.Addr) (kea.Lease, bool) {
	if lease, ok := l.byAddress.find(a); ok {
		return lease, true
	}
	return l.ended.find(a)
}

// ofDevice returns the leases of a device that were active when they were read. It may return
// duplicates.
func (l *leases) ofDevice(id kea.Identifier) []kea.Lease {
	var out []kea.Lease
	for _, a := range l.byDevice[hashOf(id)] {
		if lease := l.byAddress.get(a); lease.BelongsTo(id) && lease.State == kea.LeaseStateDefault && len(out) < maxLeasesOf {
			out = append(out, lease)
		}
	}
	return out
}

// maxLeasesOf limits the leases that are considered for one device. A real device has only a few,
// but a server could list any number.
const maxLeasesOf = 1000

// putDevice replaces the leases of a device with the result of a read, in any state. It adds the
// affected devices and addresses to the changes.
func (l *leases) putDevice(c *Changes, id kea.Identifier, all []kea.Lease, asked time.Time) {
	before := map[netip.Addr]kea.Lease{}
	for _, old := range l.ofDevice(id) {
		before[old.IPAddress] = old
		l.remove(old.IPAddress)
	}
	for i := range all {
		a := all[i].IPAddress
		if _, own := before[a]; !own {
			before[a] = l.byAddress.get(a)
		}
		l.add(&all[i], asked, l)
	}
	l.askedOf[id] = asked
	for a, old := range before {
		l.compareLease(c, a, old)
	}
}

// remove removes the lease of an address, if there is one.
func (l *leases) remove(a netip.Addr) {
	for id := range l.byAddress.get(a).Identifiers() {
		k := hashOf(id)
		l.byDevice[k] = slices.DeleteFunc(l.byDevice[k], func(o netip.Addr) bool { return o == a })
		if len(l.byDevice[k]) == 0 {
			delete(l.byDevice, k)
		}
	}
	delete(l.byAddress, a)
}

// age returns the time since a device's leases were last read.
func (l *leases) age(id kea.Identifier, now time.Time) time.Duration {
	if asked, ok := l.askedOf[id]; ok {
		return now.Sub(asked)
	}
	return now.Sub(l.asked)
}

// takeNewer copies the leases of the devices that were read individually after the full listing.
func (l *leases) takeNewer(older *leases) {
	l.recordEnded(older)
	for id, asked := range older.askedOf {
		if asked.After(l.asked) {
			l.putDevice(&Changes{}, id, older.ofDevice(id), asked)
		}
	}
}

// in returns a device's active leases in a subnet, sorted by address. It ignores leases outside the
// prefix, which belong to an earlier subnet with the same ID.
func (l *leases) in(subnet kea.Subnet, id kea.Identifier, now time.Time) []kea.Lease {
	out := slices.DeleteFunc(l.ofDevice(id), func(lease kea.Lease) bool {
		inside := !subnet.Prefix.IsValid() || subnet.Prefix.Contains(lease.IPAddress)
		return lease.SubnetID != subnet.ID || !inside || !lease.Active(now)
	})
	slices.SortFunc(out, func(a, b kea.Lease) int { return a.IPAddress.Compare(b.IPAddress) })
	return slices.CompactFunc(out, func(a, b kea.Lease) bool { return a.IPAddress == b.IPAddress })
}

// outside returns a device's active leases under other subnet IDs, sorted by address.
func (l *leases) outside(subnetID uint32, id kea.Identifier, now time.Time) []kea.Lease {
	out := slices.DeleteFunc(l.ofDevice(id), func(lease kea.Lease) bool { return lease.SubnetID == subnetID || !lease.Active(now) })
	slices.SortFunc(out, func(a, b kea.Lease) int { return a.IPAddress.Compare(b.IPAddress) })
	return out
}

// DUID returns the DUID that a topic names, and whether the topic names one.
func (t Topic) DUID() (kea.Identifier, bool) {
	value, ok := strings.CutPrefix(string(t), string(DeviceTopic(kea.Identifier{Type: kea.TypeDUID})))
	return kea.Identifier{Type: kea.TypeDUID, Value: value}, ok
}

// HWAddressesOf returns the hardware addresses in the leases of a DUID, on all servers and in all
// subnets. It may return duplicates.
func (m *Mirror) HWAddressesOf(duid kea.Identifier) []kea.Identifier {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var out []kea.Identifier
	for _, s := range m.servers {
		for _, lease := range s.leases.ofDevice(duid) {
			out = append(out, lease.HWAddress)
		}
	}
	return out
}
