// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Mirror has the last known content of a set of servers. Its methods may be called by several
// goroutines at once, and do not block on anything but each other.
type Mirror struct {
	// cluster is the UID in the marks of this cluster's resources.
	cluster string

	mu      sync.RWMutex
	servers map[string]*server
	// shared is the hosts-database of all servers whose settings say that they share one; nil if there is none.
	shared *store
	// subnetNotes is indexed by server name.
	subnetNotes map[string]subnetNotes
}

// server is the last known content of a server that has at least one snapshot.
type server struct {
	settings Settings
	subnets  []kea.Subnet
	// index finds them.
	index subnetIndex
	// missing are subnets that the server listed before and does not list now, and since when.
	missing map[kea.Subnet]time.Time
	// putSubnets has the subnets that were put since a snapshot began, by id; nil for one that was
	// removed.
	putSubnets map[uint32]*kea.Subnet
	// options are those of the subnets that were asked for. There are none if the settings have the policies of
	// the subnets.
	options      map[uint32]kea.SubnetOptions
	stores       map[kea.Target]*store
	leases       *leases
	lastSnapshot time.Time
	// maxSize is how many bytes the largest snapshot took.
	maxSize int
	// reservedOutside contains the subnets that have a reservation outside their ClassPools.
	reservedOutside map[uint32]bool
}

// Settings say where a server keeps reservations and how it uses them. They change together with its content, in
// Commit.
type Settings struct {
	// Primary is where the server's reservations are written.
	Primary kea.Target
	// Database reports whether the server has a hosts-database, written to or not.
	Database bool
	// Shared reports whether the database is the one that several servers share.
	Shared bool
	// MayServeDHCPv6 reports whether a host of the database may be one of kea-dhcp6, too.
	MayServeDHCPv6 bool
	// SubnetsKnown and LeasesKnown are false where the server lacks the hook library to list them.
	SubnetsKnown, LeasesKnown bool
	// Policies of the subnets, and Identifiers by which Kea looks for reservations; nil if not
	// known.
	Policies    map[uint32]kea.SubnetPolicy
	Identifiers []string
	// Configuration is nil if it could not be read. It must not be modified.
	Configuration *kea.Configuration
}

// storeAt returns the store that a server has at a place.
func (s Settings) storeAt(name string, place kea.Target) kea.Store {
	if place == kea.TargetDatabase && s.Shared {
		name = ""
	}
	return kea.Store{Server: name, Place: place}
}

// places returns where the server keeps hosts.
func (s Settings) places() []kea.Target {
	if s.Database {
		return []kea.Target{kea.TargetMemory, kea.TargetDatabase}
	}
	return []kea.Target{kea.TargetMemory}
}

// New returns an empty mirror for the resources of a cluster.
func New(cluster string) *Mirror {
	return &Mirror{cluster: cluster, servers: map[string]*server{}, subnetNotes: map[string]subnetNotes{}}
}

// LastSnapshot returns when the last snapshot of a server began; the zero time if the server has no
// snapshot.
func (m *Mirror) LastSnapshot(name string) time.Time {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if s, ok := m.servers[name]; ok {
		return s.lastSnapshot
	}
	return time.Time{}
}

// Settings returns the settings that the last snapshot of a server was committed with.
func (m *Mirror) Settings(name string) Settings {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if s, ok := m.servers[name]; ok {
		return s.settings
	}
	return Settings{}
}

// Missing returns the subnets that a server listed before and does not list now, and that are not
// yet taken for removed.
func (m *Mirror) Missing(name string) []kea.Subnet {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s, ok := m.servers[name]
	if !ok {
		return nil
	}
	return slices.SortedFunc(maps.Keys(s.missing), func(a, b kea.Subnet) int { return a.Prefix.Compare(b.Prefix) })
}

// LostAllSubnets reports whether a server lists none of the subnets that it listed a short while
// ago.
func (m *Mirror) LostAllSubnets(name string) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s, ok := m.servers[name]
	return ok && len(s.subnets) == 0 && len(s.missing) > 0
}

// AgeOfLeases returns how long ago a server was asked for a device's leases.
func (m *Mirror) AgeOfLeases(name string, id kea.Identifier, now time.Time) time.Duration {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s, ok := m.servers[name]
	if !ok {
		return now.Sub(time.Time{})
	}
	return s.leases.age(id, now)
}

// Reservations returns how many host reservations a server has, in memory and in its database.
func (m *Mirror) Reservations(name string) int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	n := 0
	if s, ok := m.servers[name]; ok {
		for _, st := range s.stores {
			n += len(st.byKey)
		}
	}
	return n
}

// Owned returns how many of a server's reservations are marked as this cluster's.
func (m *Mirror) Owned(name string) int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	n := 0
	if s, ok := m.servers[name]; ok {
		for _, st := range s.stores {
			n += st.ours
		}
	}
	return n
}

// OwnedDevices returns the devices that any server has a reservation of which is marked as this
// cluster's, in order. It walks over all hosts: it is for a server that is to be caught up.
func (m *Mirror) OwnedDevices() []Topic {
	devices := map[Topic]struct{}{}
	for _, e := range m.owned() {
		devices[DeviceTopic(e.Identifier)] = struct{}{}
	}
	return slices.Sorted(maps.Keys(devices))
}

// Drop forgets a server.
func (m *Mirror) Drop(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.servers, name)
	delete(m.subnetNotes, name)
	m.dropShared()
}

// dropShared drops the shared database once no server has it. It needs the lock.
func (m *Mirror) dropShared() {
	for _, s := range m.servers {
		if s.settings.Shared {
			return
		}
	}
	m.shared = nil
}

// Forget drops the tombstone, normalized form and refusal of a device for which an owner no longer
// wants a reservation. A tombstone with another owner's mark stays: that owner may restore the
// reservation.
func (m *Mirror) Forget(q Query, owner ownership.Owner) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, s := range m.servers {
		sub, found := s.resolve(q.Subnet(name))
		if !found {
			continue
		}
		for _, st := range s.stores {
			k := Key{sub.ID, q.Device}
			if other, marked := st.tombstones[k].owner(); !marked || other == owner {
				st.forget(k)
			}
		}
	}
}

// store returns a store; nil if the server does not have it. It needs the lock.
func (m *Mirror) store(at kea.Store) *store {
	if at.Server == "" {
		return m.shared
	}
	s, ok := m.servers[at.Server]
	if !ok {
		return nil
	}
	return s.stores[at.Place]
}
