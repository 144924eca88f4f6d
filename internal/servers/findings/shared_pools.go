// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// ServerPools contains one server's pools in one subnet.
type ServerPools struct {
	Server string
	HA     []kea.HAStatus
	// Configuration is nil if it is unknown.
	Configuration *kea.Configuration
	// Unavailable means that HA and Configuration describe the server as it was last read.
	Unavailable bool

	Pools       []kea.PoolWithClasses
	PrefixPools []netip.Prefix
}

// IsUnread reports whether nothing is known about the server, because it has not answered yet.
func (s ServerPools) IsUnread() bool {
	return s.Unavailable && s.Configuration == nil && len(s.HA) == 0
}

// A SharedPool is a range from which two servers lease without knowing each other's leases.
type SharedPool struct {
	Servers [2]string
	Range   kea.Pool
	// MayBeReplicated means that the servers' lease databases may be nodes or proxies of one database.
	MayBeReplicated bool
}

// Describe returns the problem and its remedy. pools names the pools concerned.
func (p SharedPool) Describe(pools string) string {
	if p.MayBeReplicated {
		return fmt.Sprintf("servers %s and %s reach their lease database at different hosts or ports: unless these are nodes or proxies of one database, "+
			"the servers can give one address of %s to two clients, and need one database or high availability", p.Servers[0], p.Servers[1], pools)
	}
	return fmt.Sprintf("servers %s and %s do not share their leases, so they can give one address of %s to two clients: "+
		"configure the servers as high-availability partners, and until then let only one of them answer these clients",
		p.Servers[0], p.Servers[1], pools)
}

// FindSharedPool returns the first shared pool of a subnet, and prefers a pool whose leases cannot be replicated. all
// contains every server of the provider configuration, even if a server lacks the subnet.
func FindSharedPool(all []ServerPools) (first SharedPool, found bool) {
	for i, a := range all {
		for _, b := range all[i+1:] {
			if !areIndependent(a, b, all) {
				continue
			}
			both, overlaps := commonRange(a, b)
			if !overlaps {
				continue
			}
			shared := sharedPoolOf(a, b, both)
			if !shared.MayBeReplicated {
				return shared, true
			}
			if !found {
				first = shared
				found = true
			}
		}
	}
	return first, found
}

func sharedPoolOf(a, b ServerPools, both kea.Pool) SharedPool {
	out := SharedPool{Servers: [2]string{a.Server, b.Server}, Range: both}
	if a.Configuration != nil && b.Configuration != nil {
		out.MayBeReplicated = a.Configuration.Globals.LeaseDatabase.MayReplicate(b.Configuration.Globals.LeaseDatabase)
	}
	return out
}

// SharedPoolWarnings returns the warning about a server's subnets that share a pool with an earlier
// server. It has the same restrictions as Problems.
func SharedPoolWarnings(s *Server, servers []*Server) (out []string) {
	all := make([]ServerPools, len(servers))
	for i, one := range servers {
		all[i] = poolsOf(one)
	}
	own := slices.Index(servers, s)
	for i, other := range servers[:max(own, 0)] {
		if s.Configuration == nil || other.Configuration == nil || !areIndependent(all[i], all[own], all) {
			continue
		}
		var prefixes []netip.Prefix
		for _, sub := range (pair{a: other, b: s}).commonSubnets() {
			if _, found := commonRange(all[i].WithSubnet(sub.a), all[own].WithSubnet(sub.b)); found {
				prefixes = append(prefixes, sub.prefix)
			}
		}
		if len(prefixes) > 0 {
			shared := sharedPoolOf(all[i], all[own], kea.Pool{})
			out = append(out, shared.Describe("the pools in "+FirstFew(SortedPrefixes(prefixes))))
		}
	}
	return out
}

// poolsOf returns a server without any pools.
func poolsOf(s *Server) ServerPools {
	return ServerPools{Server: s.Name, HA: s.HA, Configuration: s.Configuration, Unavailable: s.Err != nil}
}

// WithSubnet returns the server with the pools that a subnet has in the server's configuration.
func (s ServerPools) WithSubnet(id uint32) ServerPools {
	if s.Configuration != nil {
		s.Pools = s.Configuration.Subnets[id].Pools
		s.PrefixPools = s.Configuration.Subnets[id].PrefixPools
	}
	return s
}

// areIndependent reports whether two servers are known to answer clients without regard to each other's leases.
func areIndependent(a, b ServerPools, all []ServerPools) bool {
	if a.IsUnread() {
		a, b = b, a
	}
	switch {
	case !a.hasLeaseFile() && !b.hasLeaseFile() && mayShareDatabase(a, b):
		return false
	case b.IsUnread():
		return len(a.HA) == 0
	case a.isBackup() || b.isBackup() || a.isPartnerOf(b):
		return false
	case len(a.HA) == 0 || len(b.HA) == 0:
		return true
	}
	return !mayShareHub(a, b, all)
}

// mayShareHub reports whether two servers are branches of one hub. Both branches get a subnet, but only
// the branch that the subnet names serves its clients.
func mayShareHub(a, b ServerPools, all []ServerPools) bool {
	partnersUnknown := !slices.ContainsFunc(all, a.isPartnerOf) && !slices.ContainsFunc(all, b.isPartnerOf)
	return slices.ContainsFunc(all, func(hub ServerPools) bool {
		if hub.IsUnread() {
			return partnersUnknown
		}
		return len(hub.HA) > 1 && hub.isPartnerOf(a) && hub.isPartnerOf(b)
	})
}

func (s ServerPools) hasLeaseFile() bool {
	return s.Configuration != nil && s.Configuration.Globals.LeaseDatabase == kea.LeaseDatabase{}
}

func mayShareDatabase(a, b ServerPools) bool {
	if a.Configuration == nil || b.Configuration == nil {
		return true
	}
	return a.Configuration.Globals.LeaseDatabase.IsSharedWith(b.Configuration.Globals.LeaseDatabase)
}

// isBackup reports whether the server only receives leases, and answers no client.
func (s ServerPools) isBackup() bool {
	return len(s.HA) > 0 && !slices.ContainsFunc(s.HA, func(r kea.HAStatus) bool { return r.Role != "backup" })
}

func (s ServerPools) isPartnerOf(other ServerPools) bool {
	return slices.ContainsFunc(s.HA, func(own kea.HAStatus) bool {
		return slices.ContainsFunc(other.HA, func(r kea.HAStatus) bool { return r.ServerName == own.PeerName })
	})
}

// commonRange returns the first range from which both servers lease addresses or delegate prefixes.
func commonRange(a, b ServerPools) (kea.Pool, bool) {
	others := b.ranges()
	for _, own := range a.ranges() {
		for _, other := range others {
			if both, overlaps := own.Intersect(other); overlaps {
				return both, true
			}
		}
	}
	return kea.Pool{}, false
}

// ranges returns the pools from which the server can lease.
func (s ServerPools) ranges() (out []kea.Pool) {
	for _, p := range s.Pools {
		if len(p.Admitted) == 0 || slices.ContainsFunc(p.Admitted, s.mayAssign) {
			out = append(out, p.Range)
		}
	}
	for _, prefix := range s.PrefixPools {
		out = append(out, kea.Pool{First: prefix.Addr(), Last: kea.LastAddress(prefix)})
	}
	return out
}

// mayAssign reports whether a client of the server can be in a class. The high-availability hook assigns only
// the classes of the server and its partners.
func (s ServerPools) mayAssign(class string) bool {
	name, isHAClass := strings.CutPrefix(class, kea.HAClassPrefix)
	if !isHAClass {
		return true
	}
	return slices.ContainsFunc(s.HA, func(r kea.HAStatus) bool { return name == r.ServerName || name == r.PeerName })
}
