// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"cmp"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
)

// layout is the layout of a subnet that was read individually. Kea's whole configuration is not
// always readable, and is read later than a KeaSubnet is written.
type layout struct {
	kea.Layout
	// outdated means that the subnet may have changed since the layout was read.
	outdated bool
}

// Layout returns the last known layout of a subnet on a server, including inherited values if the
// server's configuration is known. It returns false if the subnet's pools are unknown.
func (m *Mirror) Layout(name string, subnetID uint32) (kea.Layout, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s, ok := m.servers[name]
	if !ok {
		return kea.Layout{}, false
	}
	var out kea.Layout
	configured := false
	if c := s.settings.Configuration; c != nil {
		out, configured = c.Layout(subnetID)
	}
	own, read := s.layouts[subnetID]
	if read {
		out.Pools = own.Pools
		out.OutOfPool = cmp.Or(own.OutOfPool, out.OutOfPool)
		out.Infrastructure = slices.Concat(out.Infrastructure, own.Infrastructure)
	}
	return out, read || configured
}

// HasCurrentLayout reports whether PutLayout was called since the subnet last may have changed.
func (m *Mirror) HasCurrentLayout(name string, subnetID uint32) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s, ok := m.servers[name]
	if !ok {
		return false
	}
	l, read := s.layouts[subnetID]
	return read && !l.outdated
}

// PutLayout records the layout of a subnet.
func (m *Mirror) PutLayout(name string, subnetID uint32, l kea.Layout) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s, ok := m.servers[name]; ok {
		s.layouts[subnetID] = layout{Layout: l}
		m.noteAdded(name, memory.SizeOf(l))
	}
}

// OutdateLayouts records that any subnet of a server may have changed.
func (m *Mirror) OutdateLayouts(name string) Changes {
	m.mu.Lock()
	defer m.mu.Unlock()
	var c Changes
	if s, ok := m.servers[name]; ok {
		for _, sub := range s.subnets {
			s.outdateLayout(&c, sub, "")
		}
	}
	return c
}

func (s *server) outdateLayout(c *Changes, sub kea.Subnet, cause string) {
	if l, read := s.layouts[sub.ID]; read && !l.outdated {
		s.layouts[sub.ID] = layout{Layout: l.Layout, outdated: true}
		c.add(ConfigTopic(sub.Prefix), cause)
	}
}

// OutdatedLayouts returns the IDs of a server's subnets whose layout is outdated. The order is random, so that
// a subnet that cannot be read does not block the others.
func (m *Mirror) OutdatedLayouts(name string) (ids []uint32) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if s, ok := m.servers[name]; ok {
		for id := range s.index.byID {
			if s.layouts[id].outdated {
				ids = append(ids, id)
			}
		}
	}
	return ids
}
