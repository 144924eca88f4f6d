// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"cmp"
	"maps"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Key identifies a host in a store: subnet and identifier (Kea ARM, "Host Reservations in DHCPv4").
type Key struct {
	SubnetID uint32
	ID       kea.Identifier
}

// less orders keys.
func (k Key) less(o Key) bool {
	return cmp.Or(cmp.Compare(k.SubnetID, o.SubnetID), k.ID.Compare(o.ID)) < 0
}

// hosts are the host reservations of one store.
type hosts struct {
	byKey     map[Key]*entry
	byAddress addresses
	// subnets counts the hosts in byKey of each subnet.
	subnets map[uint32]int
	// ours is the number of hosts that are marked as this cluster's, and memory about how many bytes all
	// take.
	ours, memory int
	// detached is set once a host in byKey may have an address without being in byAddress.
	detached bool
}

// newHosts returns an empty list, with room for some.
func newHosts(room int) *hosts {
	return &hosts{byKey: make(map[Key]*entry, room), byAddress: newAddresses(room), subnets: map[uint32]int{}}
}

// put adds a host, or replaces it.
func (h *hosts) put(e *entry) {
	k := e.key()
	h.remove(k)
	h.byKey[k] = e
	h.byAddress.add(e)
	h.subnets[k.SubnetID]++
	if e.ours() {
		h.ours++
	}
	h.memory += e.Memory()
}

// remove takes a host out, if it is there.
func (h *hosts) remove(k Key) {
	old, ok := h.byKey[k]
	if !ok {
		return
	}
	delete(h.byKey, k)
	h.memory -= old.Memory()
	if old.ours() {
		h.ours--
	}
	if h.subnets[k.SubnetID]--; h.subnets[k.SubnetID] == 0 {
		delete(h.subnets, k.SubnetID)
	}
	h.byAddress.remove(old)
}

// putHolders replaces the holders of an address by those that a read returned. A former holder
// stays in byKey: the next snapshot finds its new address.
func (h *hosts) putHolders(k addressKey, holders []*entry) Changes {
	var c Changes
	h.byAddress.drop(k)
	h.detached = true
	for _, e := range holders {
		old := h.byKey[e.key()]
		h.put(e)
		switch {
		case old == nil:
			c.host(&e.Host)
		case !old.Same(&e.Host):
			c.host(&old.Host)
			c.host(&e.Host)
		}
	}
	return c
}

// Bounds of how many holders of an address a view has, and of their JSON: one is enough to say that it
// is taken, and each has to be parsed.
const (
	maxHolders      = 64
	maxHoldersBytes = 64 << 10
)

// holdersBut returns the hosts with an address other than those of a device, the first few of them.
func (h *hosts) holdersBut(k addressKey, id kea.Identifier) []kea.Reservation {
	var out []kea.Reservation
	size := 0
	for e := range h.byAddress.of(k) {
		if e.Identifier == id {
			continue
		}
		if size += e.Size(); len(out) == maxHolders || len(out) > 0 && size > maxHoldersBytes {
			break
		}
		out = append(out, e.Reservation())
	}
	return out
}

// NormalizedForm records that Kea answered Got after it was given Want: it writes some values in its own
// way.
type NormalizedForm struct {
	Want, Got kea.Reservation
}

// Refusal records that Kea did not accept Want, and why.
type Refusal struct {
	Want    kea.Reservation
	Message string
	// UntilRestart reports that a restart or reload of Kea may have mended it.
	UntilRestart bool
	// Restored are lost reservations that Kea did not accept either when they were to be put back meanwhile.
	Restored []kea.Reservation
}

// store is the last known content of one store.
type store struct {
	*hosts

	// tombstones are the last known reservations, with a mark of this cluster, of hosts that have
	// gone without the provider's doing.
	tombstones map[Key]*entry
	// withMemory are the tombstones of hosts that existed when they were last read and were lost
	// with the server's memory.
	withMemory map[Key]*entry
	// normalizedForms are hosts that Kea keeps in another form than they were written, and refusals are changes that it
	// did not accept.
	normalizedForms map[Key]*NormalizedForm
	refusals        map[Key]*Refusal
	// unconfirmed are hosts of which a write's outcome is not known.
	unconfirmed map[Key]struct{}
	// putDuringSnapshot are the hosts that were read individually during snapshots, which may have
	// read them earlier; nil while no snapshot is in progress. snapshots counts the snapshots in
	// progress, and commits counts how often a snapshot has replaced the hosts.
	putDuringSnapshot  map[Key]struct{}
	snapshots, commits int
}

func newStore() *store {
	return &store{
		hosts:           newHosts(0),
		tombstones:      map[Key]*entry{},
		withMemory:      map[Key]*entry{},
		normalizedForms: map[Key]*NormalizedForm{},
		refusals:        map[Key]*Refusal{},
		unconfirmed:     map[Key]struct{}{},
	}
}

// forget drops the tombstone, normalized form and refusal of a host that no resource wants any longer.
func (s *store) forget(k Key) {
	delete(s.tombstones, k)
	delete(s.normalizedForms, k)
	delete(s.refusals, k)
}

// settle records that a host is read or written now. The result is newer than any earlier write to
// the host, and than any snapshot in progress.
func (s *store) settle(k Key) {
	if s.putDuringSnapshot != nil {
		s.putDuringSnapshot[k] = struct{}{}
	}
	delete(s.unconfirmed, k)
}

// noteWithMemory brings withMemory up to date after a snapshot, before which Kea may have lost its
// memory.
func (s *store) noteWithMemory(before *hosts, memoryLost bool) {
	maps.DeleteFunc(s.withMemory, func(k Key, e *entry) bool { return s.tombstones[k] != e })
	if !memoryLost {
		return
	}
	for k, e := range s.tombstones {
		if before.byKey[k] == e && !e.unread {
			s.withMemory[k] = e
		}
	}
}
