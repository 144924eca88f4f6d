// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Takeover is the adoption policy for existing objects in Kea. A greater value allows more.
type Takeover int

// Values of Takeover.
const (
	// TakeNothing adopts no object.
	TakeNothing Takeover = iota
	// TakeUnmarked adopts objects that have no ownership marker.
	TakeUnmarked
	// TakeAny also takes over the objects of other resources, if the resource asks for it.
	TakeAny
)

// Rule allows the subnets inside some prefixes.
type Rule struct {
	// Prefixes contain the allowed subnets. Nil allows every subnet.
	Prefixes []netip.Prefix
	Takeover Takeover
	Reach    Reach
}

// Reach lists settings that a resource may use even if they attract the clients of other tenants.
type Reach struct {
	Relays         []netip.Addr
	Interfaces     []string
	SharedNetworks []string
	// Identifiers contains Kea's names of identifier types.
	Identifiers []string
}

// Grant contains the rights of a resource on the servers. The zero value allows everything.
type Grant struct {
	// Limited means that only the subnets that a rule covers may be used.
	Limited bool
	Rules   []Rule
	// Others contains the prefixes of the spec.access entries that do not apply to the resource.
	// OthersUnlimited means that one of those entries has no prefixes, and so allows every subnet.
	Others          []netip.Prefix
	OthersUnlimited bool
	// FormerClusters contains earlier UIDs of this cluster. A marker with one of them counts as a
	// marker of this cluster.
	FormerClusters []string
	// Inherits lists deleted resources of this cluster, as "namespace/name", whose object passes to
	// this resource. Each server can have another predecessor.
	Inherits []string
}

// AllowsEverySubnet reports whether no subnet is outside the grant.
func (g Grant) AllowsEverySubnet() bool {
	_, allowed := g.Allows(netip.Prefix{})
	return allowed
}

// ReachOf combines the Reach of all rules that cover a subnet.
func (g Grant) ReachOf(subnet netip.Prefix) Reach {
	var out Reach
	for _, r := range g.Rules {
		if r.covers(subnet) {
			out.Relays = append(out.Relays, r.Reach.Relays...)
			out.Interfaces = append(out.Interfaces, r.Reach.Interfaces...)
			out.SharedNetworks = append(out.SharedNetworks, r.Reach.SharedNetworks...)
			out.Identifiers = append(out.Identifiers, r.Reach.Identifiers...)
		}
	}
	return out
}

// Shares reports whether an entry that does not apply to the resource covers any part of a subnet. An
// unknown (zero) prefix may be covered by any entry.
func (g Grant) Shares(subnet netip.Prefix) bool {
	mayOverlap := func(p netip.Prefix) bool { return !subnet.IsValid() || p.Overlaps(subnet) }
	return g.OthersUnlimited || slices.ContainsFunc(g.Others, mayOverlap)
}

// SameCluster reports whether an ownership marker names the resource's cluster, under its current
// or an earlier UID.
func (g Grant) SameCluster(marked, me Owner) bool {
	return marked.Cluster == me.Cluster || slices.Contains(g.FormerClusters, marked.Cluster)
}

// SameNamespace reports whether an ownership marker names the resource's cluster and namespace.
func (g Grant) SameNamespace(marked, me Owner) bool {
	namespace, _, _ := strings.Cut(me.Resource, "/")
	return g.SameCluster(marked, me) && strings.HasPrefix(marked.Resource, namespace+"/")
}

// IsOwn reports whether an ownership marker names the resource, or a resource that it inherits from.
func (g Grant) IsOwn(marked, me Owner) bool {
	if marked.Kind != me.Kind || !g.SameCluster(marked, me) {
		return false
	}
	return marked.Resource == me.Resource || slices.Contains(g.Inherits, marked.Resource)
}

// Allows returns the adoption policy for a subnet, and whether the subnet may be used at all. If
// several rules cover the subnet, the most permissive one applies.
func (g Grant) Allows(subnet netip.Prefix) (Takeover, bool) {
	if !g.Limited {
		return TakeAny, true
	}
	best := TakeNothing
	allowed := false
	for _, r := range g.Rules {
		if r.covers(subnet) {
			best = max(best, r.Takeover)
			allowed = true
		}
	}
	return best, allowed
}

// AllowsOn is Allows for a subnet that may be named by ID. The ID can have another prefix on each
// server: all prefixes must be allowed, and the least permissive policy applies.
func (g Grant) AllowsOn(subnet kea.SubnetRef, prefixes []netip.Prefix) (Takeover, bool) {
	if subnet.Prefix.IsValid() || !g.Limited || len(prefixes) == 0 {
		return g.Allows(subnet.Prefix) // A rule for every subnet allows one that no server has.
	}
	least := TakeAny
	for _, p := range prefixes {
		t, allowed := g.Allows(p)
		if !allowed {
			return TakeNothing, false
		}
		least = min(least, t)
	}
	return least, true
}

// covers reports whether a subnet is inside one of the prefixes. An unknown (zero) prefix is
// covered only by a rule that allows every subnet.
func (r Rule) covers(subnet netip.Prefix) bool {
	if r.Prefixes == nil {
		return true
	}
	if !subnet.IsValid() {
		return false
	}
	return slices.ContainsFunc(r.Prefixes, func(p netip.Prefix) bool {
		return p.Bits() <= subnet.Bits() && p.Contains(subnet.Addr())
	})
}

// Denies reports whether a subnet is forbidden regardless of the content of Kea. It returns false
// if the answer depends on the prefix of a subnet ID; see NeedsPrefix.
func (g Grant) Denies(subnet kea.SubnetRef) bool {
	if !subnet.Prefix.IsValid() {
		return g.Limited && len(g.Rules) == 0
	}
	_, allowed := g.Allows(subnet.Prefix)
	return !allowed
}

// NeedsPrefix reports whether a subnet ID must be resolved to a prefix before access is known.
func (g Grant) NeedsPrefix(subnet kea.SubnetRef) bool {
	if subnet.Prefix.IsValid() {
		return false
	}
	return !g.Denies(subnet) && !g.AllowsEverySubnet()
}
