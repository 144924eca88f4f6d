// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"slices"
)

// ClosedClass is a client class that Kea does not define. The provider restricts a subnet to this
// class while the subnet must not serve clients yet.
const ClosedClass = "provider-kea-closed"

// LeaseRules contains the settings of a subnet that decide which clients get which addresses.
type LeaseRules struct {
	ClassLists
	// SharedNetwork is the name of the subnet's shared network, or empty.
	SharedNetwork string
	// MatchClientID is match-client-id, the subnet's own or the inherited value.
	MatchClientID bool
	LeaseCache    LeaseCache
	Pools         []PoolWithClasses
}

// A PoolWithClasses is a pool with its client classes.
type PoolWithClasses struct {
	ClassLists
	Range Pool
}

// ClassLists contains the client classes that a shared network, a subnet or a pool names.
type ClassLists struct {
	// Admitted is client-classes. An empty list admits all clients.
	Admitted []string
	// Additional is evaluate-additional-classes.
	Additional []string
}

// LeaseRules returns the subnet's pools and client classes. It sets no inherited value.
func (s SubnetConfig) LeaseRules() LeaseRules {
	out := LeaseRules{ClassLists: ClassLists{s.ClientClasses, s.AdditionalClasses}}
	for _, p := range s.Pools {
		out.Pools = append(out.Pools, PoolWithClasses{ClassLists{p.ClientClasses, p.AdditionalClasses}, p.Range})
	}
	return out
}

// className is a separate type so that configLimits can count class names.
type className string

// wireClassLists is ClassLists as Kea writes it.
type wireClassLists struct {
	Admitted   []className `json:"client-classes"`
	Additional []className `json:"evaluate-additional-classes"`
}

func (w *wireClassLists) lists() ClassLists {
	convert := func(names []className) (out []string) {
		for _, name := range names {
			out = append(out, string(name))
		}
		return out
	}
	return ClassLists{convert(w.Admitted), convert(w.Additional)}
}

// NetworkOf returns the sorted IDs of a subnet and of the other subnets in its shared network. The caller
// must not modify them.
func (c *Configuration) NetworkOf(subnetID uint32) []uint32 {
	if members := c.NetworkMembers[c.Subnets[subnetID].SharedNetwork]; slices.Contains(members, subnetID) {
		return members
	}
	return []uint32{subnetID}
}

// SubnetList returns the subnets as subnet4-list would, sorted by ID.
func (c *Configuration) SubnetList() []Subnet {
	out := make([]Subnet, 0, len(c.Subnets))
	for id, p := range c.Subnets {
		out = append(out, Subnet{ID: id, Prefix: p.Prefix, SharedNetwork: p.SharedNetwork})
	}
	slices.SortFunc(out, func(a, b Subnet) int { return cmp.Compare(a.ID, b.ID) })
	return out
}
