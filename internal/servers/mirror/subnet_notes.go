// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// subnetNotes contains facts about a server's subnets that a snapshot does not read. They are
// dropped when Kea restarts or reloads its configuration.
type subnetNotes struct {
	// owners contains the zero Owner for a subnet that is known to have no marker.
	owners   map[netip.Prefix]ownership.Owner
	refusals map[netip.Prefix][]SubnetRefusal
}

// A SubnetRefusal is a subnet configuration that a server rejected as invalid.
type SubnetRefusal struct {
	Want    kea.SubnetConfig
	Message string
}

// maxSubnetRefusals is the number of refusals that are kept for each subnet. It covers the spec and
// its fallbacks, each in its open and closed form.
const maxSubnetRefusals = 8

// notesOf returns the notes about a server, and creates them if necessary. The caller must hold the
// write lock.
func (m *Mirror) notesOf(name string) subnetNotes {
	notes, ok := m.subnetNotes[name]
	if !ok {
		notes = subnetNotes{map[netip.Prefix]ownership.Owner{}, map[netip.Prefix][]SubnetRefusal{}}
		m.subnetNotes[name] = notes
	}
	return notes
}

// PutSubnetOwner records the ownership marker of a subnet that was just read or written.
func (m *Mirror) PutSubnetOwner(name string, config kea.SubnetConfig) {
	owner, _ := ownership.MarkOf(config.UserContext)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.notesOf(name).owners[config.Prefix.Masked()] = owner
}

// SubnetOwner returns the last known owner of a subnet, which is the zero Owner for an unmarked
// subnet. It returns false if the subnet has not been read since Kea started.
func (m *Mirror) SubnetOwner(name string, prefix netip.Prefix) (ownership.Owner, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	owner, known := m.subnetNotes[name].owners[prefix]
	return owner, known
}

// PruneSubnetOwners drops the owners of the subnets that a server no longer lists.
func (m *Mirror) PruneSubnetOwners(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s, ok := m.servers[name]; ok {
		maps.DeleteFunc(m.subnetNotes[name].owners, func(prefix netip.Prefix, _ ownership.Owner) bool {
			_, listed := s.index.find(kea.SubnetRef{Prefix: prefix})
			return !listed
		})
	}
}

// AddSubnetRefusal records that a server rejected a configuration for the subnet with a prefix.
func (m *Mirror) AddSubnetRefusal(name string, prefix netip.Prefix, r SubnetRefusal) {
	m.mu.Lock()
	defer m.mu.Unlock()
	refusals := m.notesOf(name).refusals
	all := slices.Concat(refusals[prefix], []SubnetRefusal{r})
	refusals[prefix] = all[max(0, len(all)-maxSubnetRefusals):]
}

// SubnetRefusals returns the configurations of a subnet that a server rejected. The caller must not
// modify them.
func (m *Mirror) SubnetRefusals(name string, prefix netip.Prefix) []SubnetRefusal {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.subnetNotes[name].refusals[prefix]
}

// ForgetSubnetRefusals drops the refusals of a subnet on all servers.
func (m *Mirror) ForgetSubnetRefusals(prefix netip.Prefix) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, notes := range m.subnetNotes {
		delete(notes.refusals, prefix)
	}
}

// dropSubnetNotes drops the notes about a server, and adds the refused subnets to the changes so
// that they are retried. The caller must hold the write lock.
func (m *Mirror) dropSubnetNotes(c *Changes, name string) {
	for prefix := range m.subnetNotes[name].refusals {
		c.add(ConfigTopic(prefix), "")
	}
	delete(m.subnetNotes, name)
}
