// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Held is a reservation of this cluster that stays in Kea for a time after its resource was deleted.
type Held struct {
	kea.Host
	ownership.Hold
	// Resource is the "namespace/name" in the marker.
	Resource string
	Server   string
	Store    kea.Store
	// Lost means that the server no longer has the reservation, for example after a restart.
	Lost bool
}

// Held returns the held reservations of each server, oldest first. A shared database is listed once
// for each of its servers.
func (m *Mirror) Held() []Held {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var out []Held
	for _, name := range slices.Sorted(maps.Keys(m.servers)) {
		s := m.servers[name]
		for place, st := range s.stores {
			add := func(e *entry, lost bool) {
				out = append(out, Held{e.Host, *e.hold, e.resource, name, s.settings.storeAt(name, place), lost})
			}
			for k := range st.held {
				add(st.byKey[k], false)
			}
			for k, e := range st.tombstones {
				if e.hold != nil && st.byKey[k] == nil {
					add(e, true)
				}
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Held) int { return cmp.Or(a.Since.Compare(b.Since), a.Identifier.Compare(b.Identifier)) })
	return out
}

// ForgetHeld drops the tombstone of a held reservation, so that it is not restored.
func (m *Mirror) ForgetHeld(h Held) {
	m.mu.Lock()
	defer m.mu.Unlock()
	k := Key{h.SubnetID, h.Identifier}
	if st := m.store(h.Store); st != nil && st.tombstones[k] != nil && st.tombstones[k].hold != nil {
		delete(st.tombstones, k)
	}
}
