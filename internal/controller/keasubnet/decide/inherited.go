// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Kea copies lifetimes and a few other settings into a subnet, and then returns them as the
// subnet's own (see kea.Defaults). Writing them back unchanged would freeze them, so the plan
// works out which values are inherited and keeps those in step with their source.

// parentOf returns the values that a subnet in the given shared network ("" for none) inherits on
// the server, or nil if they are unknown.
func (v *View) parentOf(network string) kea.Defaults {
	switch {
	case network != "":
		return v.Networks[network].Defaults
	case v.Configuration != nil:
		return v.Configuration.Globals.Defaults
	default:
		return nil
	}
}

// inherited returns the sorted names of the settings that the subnet inherits on a server. If the
// server lacks the subnet, they are those of the subnet that it is about to be copied from.
//
// A value is inherited if it equals the parent's, or if it was inherited and has not changed
// since. The second rule applies only to a subnet that the provider added. An adopted subnet may
// come from a hand-written file, where a value that happened to equal the parent's is its own.
func (s *situation) inherited(v *View) []string {
	v = s.source(v)
	last := s.desired.Past.Config.Defaults()
	values := last
	network := s.desired.Past.Subnet.SharedNetwork
	created := true
	if v.Config != nil {
		values = v.Config.Defaults()
		network = v.network(s.desired)
		created = ownership.IsCreated(v.Config.UserContext)
	}
	parent := v.parentOf(network)
	var names []string
	for name, value := range values {
		if slices.Contains(s.desired.Manages, name) {
			continue
		}
		stillInherited := created && value == last[name] && slices.Contains(s.desired.Past.Inherited, name)
		if value == parent[name] || stillInherited {
			names = append(names, name)
		}
	}
	if s.inheritsRelays(v) {
		names = append(names, FieldRelay)
	}
	slices.Sort(names)
	return withoutOwnBounds(names)
}

// inheritsRelays reports whether the subnet's relays are those of its shared network. Kea copies them
// into the members in its file, but not the interface. Outside the network, the relays would attract
// the network's clients, and a member does not need them. Once no server has the subnet, the network
// may be gone or changed too, so the last observation also applies.
func (s *situation) inheritsRelays(v *View) bool {
	if slices.Contains(s.desired.Manages, FieldRelay) {
		return false
	}
	v = s.source(v)
	if v.Config == nil && slices.Contains(s.desired.Past.Inherited, FieldRelay) {
		return true
	}
	config, network, _ := s.before(v)
	return v.hasRelaysOf(network, config)
}

// hasRelaysOf reports whether a subnet lists the same relays as a shared network.
func (v *View) hasRelaysOf(network string, config kea.SubnetConfig) bool {
	return len(config.RelayAddresses) > 0 && slices.Equal(config.RelayAddresses, v.Networks[network].Selector.Relays)
}

// withoutOwnBounds removes the bounds of a lifetime unless the lifetime itself is listed. Kea
// refuses a lifetime outside its bounds, so a subnet with its own lifetime keeps them too.
func withoutOwnBounds(names []string) []string {
	for lifetime, bounds := range kea.LifetimeBounds {
		if !slices.Contains(names, lifetime) {
			names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(bounds, name) })
		}
	}
	return names
}

// inherit updates the inherited values in the desired configuration of a server. It returns the
// configuration to write now, and the configuration to restore after a restart of Kea, which may
// have other global values by then.
func (s *situation) inherit(v *View, want kea.SubnetConfig) (now, restored kea.SubnetConfig) {
	if v.Config == nil && v.Unavailable == nil {
		want.UserContext = ownership.AsCreated(want.UserContext)
	}
	network := s.networkOn(v)
	_, formerNetwork, _ := s.before(v)
	isAddedOrMoved := v.Config == nil || network != formerNetwork
	if isAddedOrMoved && s.inheritsRelays(v) {
		want.RelayAddresses = nil
	}
	values := want.Defaults()
	parent := v.parentOf(network)
	names := s.inherited(v)
	for name := range parent {
		// A setting that the server does not return stays unset until the subnet moves.
		staysUnset := !isAddedOrMoved && v.Config.Defaults()[name] == ""
		if staysUnset {
			continue
		}
		if values[name] == "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	names = withoutOwnBounds(names)

	own := maps.Clone(values)
	for _, name := range names {
		delete(own, name)
	}
	current := maps.Clone(own)
	for _, name := range names {
		if value, set := parent[name]; set {
			current[name] = value
		}
	}
	switch {
	case parent == nil && network != "":
		return want, want
	case network != "":
		// The subnet commands would copy the global values, not the shared network's.
		now = want.WithDefaults(current)
		return now, now
	case v.Config == nil, parent == nil && v.network(s.desired) != "":
		now = want.WithDefaults(own)
		return now, now
	case parent == nil:
		return want, want.WithDefaults(own)
	default:
		return want.WithDefaults(current), want.WithDefaults(own)
	}
}
