// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Site is the state of a server, as far as it concerns the clients of one subnet.
type Site struct {
	Family kea.Family
	// Subnets starts with the subnet that Kea selects for the client. The other subnets of its shared
	// network follow by ascending ID, wrapping round.
	Subnets []Subnet
	// Shared means that the subnets are in a shared network, which can have a single member.
	Shared bool
	// Identifiers is host-reservation-identifiers.
	Identifiers []string
	Globals     *kea.Globals
	// Hosts contains at least the reservations that match the client or have one of its addresses. Of
	// two with the same subnet ID and identifier, Kea uses the first.
	Hosts []kea.Reservation
	// Leases contains at least the leases of the client and of its reserved addresses, in any state.
	Leases []kea.Lease
	// Now is the time of the client's request.
	Now time.Time
}

// A Subnet contains the settings of a subnet, including inherited ones.
type Subnet struct {
	ID     uint32
	Prefix netip.Prefix
	// Global, InSubnet and OutOfPool are reservations-global, reservations-in-subnet and
	// reservations-out-of-pool.
	Global, InSubnet, OutOfPool bool
	MatchClientID               bool
	Pools                       []kea.PoolWithClasses
}

// SiteOf returns the site of a subnet, without hosts and leases. It returns false if the configuration
// is nil or lacks the subnet.
func SiteOf(f kea.Family, c *kea.Configuration, subnetID uint32) (Site, bool) {
	if c == nil || !c.Subnets[subnetID].Prefix.IsValid() {
		return Site{}, false
	}
	members := c.NetworkOf(subnetID)
	site := Site{Family: f, Shared: c.Subnets[subnetID].SharedNetwork != "", Identifiers: c.Identifiers, Globals: &c.Globals}
	for _, id := range rotated(members, slices.Index(members, subnetID)) {
		if p, listed := c.Subnets[id]; listed {
			site.Subnets = append(site.Subnets, Subnet{
				ID:            id,
				Prefix:        p.Prefix,
				Global:        p.ReservationsGlobal,
				InSubnet:      p.ReservationsInSubnet,
				OutOfPool:     p.ReservationsOutOfPool,
				MatchClientID: p.MatchClientID,
				Pools:         p.Pools,
			})
		}
	}
	return site, true
}

// Selections returns the site once for each subnet that Kea may select, starting with the site itself. Of
// the subnets without hosts, it includes only the first with each combination of reservation modes.
func (s Site) Selections() []Site {
	out := []Site{s}
	seen := map[[2]bool]bool{}
	for _, sub := range s.Subnets[1:] {
		modes := [2]bool{sub.Global, sub.InSubnet}
		hasHost := slices.ContainsFunc(s.Hosts, func(h kea.Reservation) bool { return h.SubnetID == sub.ID })
		if !hasHost {
			if seen[modes] {
				continue
			}
			seen[modes] = true
		}
		other := s
		other.Subnets = s.ring(sub.ID)
		out = append(out, other)
	}
	return out
}

// With returns the site after a host has been added or replaced.
func (s Site) With(host kea.Reservation) Site {
	s.Hosts = append([]kea.Reservation{host}, s.Without(host.SubnetID, host.Identifier).Hosts...)
	return s
}

// Without returns the site after a host has been deleted.
func (s Site) Without(subnetID uint32, id kea.Identifier) Site {
	s.Hosts = slices.DeleteFunc(slices.Clone(s.Hosts), func(h kea.Reservation) bool {
		return h.SubnetID == subnetID && h.Identifier == id
	})
	return s
}

// host returns the host of the first identifier that has one in a subnet, or nil.
func (s *Site) host(subnetID uint32, ids []kea.Identifier) *kea.Reservation {
	for _, id := range ids {
		for i := range s.Hosts {
			if h := &s.Hosts[i]; h.SubnetID == subnetID && h.Identifier == id {
				return h
			}
		}
	}
	return nil
}

// leaseOf returns the lease of an address in any state, or nil.
func (s *Site) leaseOf(a netip.Addr) *kea.Lease {
	if i := slices.IndexFunc(s.Leases, func(l kea.Lease) bool { return l.IPAddress == a }); i >= 0 {
		return &s.Leases[i]
	}
	return nil
}

// ring returns the subnets in the order in which Kea searches them from one of them.
func (s *Site) ring(from uint32) []Subnet {
	return rotated(s.Subnets, slices.IndexFunc(s.Subnets, func(sub Subnet) bool { return sub.ID == from }))
}

func rotated[T any](list []T, first int) []T {
	if first <= 0 {
		return list
	}
	return slices.Concat(list[first:], list[:first])
}

// Honors reports whether Kea uses the subnet's reservations of an address.
func (sub Subnet) Honors(a netip.Addr) bool {
	if !sub.InSubnet {
		return false
	}
	if !sub.OutOfPool {
		return true
	}
	inPool := slices.ContainsFunc(sub.Pools, func(p kea.PoolWithClasses) bool { return p.Range.Contains(a) })
	return !inPool
}

// SkipsSubnetHosts reports whether the selected subnet makes Kea disregard the reservations of all subnets
// of the shared network. Without the early lookup, kea-dhcp6 disregards them only for existing leases.
func (s Site) SkipsSubnetHosts() bool {
	selected := s.Subnets[0]
	if selected.InSubnet {
		return false
	}
	return s.Globals.EarlyLookup || !selected.Global
}
