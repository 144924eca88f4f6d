// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// checkAllowed finds that the namespace may not manage the prefix. The message must not depend on
// the content of Kea.
func checkAllowed(s *situation) *finding {
	if _, allowed := s.desired.Grant.Allows(s.desired.Prefix); allowed {
		return nil
	}
	namespace, _, _ := strings.Cut(s.desired.Resource, "/")
	return &finding{NotAllowed, fmt.Sprintf("namespace %s may not manage %s of this provider configuration", namespace, s.desired.Prefix)}
}

// checkReach refuses a setting that would attract the clients of a subnet outside the namespace's
// access. A setting that the subnet already has is reported as a warning instead.
func checkReach(s *situation) *finding {
	for _, v := range s.available {
		before, network, _ := s.before(v)
		existing := s.overreach(v, before, network)
		for _, problem := range s.overreach(v, s.wants[v.Server], s.networkOn(v)) {
			if !slices.Contains(existing, problem) {
				return &finding{NotAllowed, problem}
			}
		}
	}
	return nil
}

// overreach describes each setting by which a subnet could attract the clients of a subnet outside
// the namespace's access. The messages do not name that subnet, which belongs to another tenant.
func (s *situation) overreach(v *View, config kea.SubnetConfig, networkName string) []string {
	grant := s.desired.Grant
	if grant.AllowsEverySubnet() {
		return nil
	}
	var out []string
	report := func(setting, field string) {
		out = append(out, fmt.Sprintf("%s can attract clients of a subnet that this namespace may not manage, and is not listed in spec.access[].%s", setting, field))
	}
	reach := grant.ReachOf(s.desired.Prefix)
	selector := kea.Selector{Relays: config.RelayAddresses, Interface: config.Interface}
	if network := v.Networks[networkName]; networkName != "" && !slices.Contains(reach.SharedNetworks, networkName) {
		// The clients of any member can get an address from any other member.
		if slices.ContainsFunc(network.Members, func(m kea.NetworkMember) bool { return m.ID != s.id && s.isForeign(m.Prefix) }) {
			report(fmt.Sprintf("shared network %q", networkName), "sharedNetworks")
		}
		selector = selector.Or(network.Selector)
	}
	for _, relay := range selector.Relays {
		if !slices.Contains(reach.Relays, relay) && s.isForeignRelay(v, relay) {
			report("relay "+relay.String(), "relays")
		}
	}
	// Kea does not reveal which subnet the directly attached clients of an interface belong to.
	if selector.Interface != "" && !slices.Contains(reach.Interfaces, selector.Interface) {
		report(fmt.Sprintf("interface %q", selector.Interface), "interfaces")
	}
	return out
}

func (s *situation) isForeign(prefix netip.Prefix) bool {
	_, allowed := s.desired.Grant.Allows(prefix)
	return !allowed
}

// name describes another subnet for a message, without disclosing another tenant's prefix.
func (s *situation) name(other kea.Subnet) string {
	if s.isForeign(other.Prefix) {
		return "a subnet outside this namespace's access"
	}
	return other.Prefix.String()
}

// isForeignRelay reports whether a relay address selects a subnet outside the namespace's access,
// or lies in a range that spec.access reserves for other namespaces. If Kea's configuration could
// not be read, every relay outside the namespace's own ranges is treated as foreign.
func (s *situation) isForeignRelay(v *View, relay netip.Addr) bool {
	outside := s.isForeign(netip.PrefixFrom(relay, relay.BitLen()))
	contains := func(p netip.Prefix) bool { return p.Contains(relay) }
	if outside && v.Configuration == nil {
		return true
	}
	if outside && slices.ContainsFunc(s.desired.Grant.Others, contains) {
		return true
	}
	return slices.ContainsFunc(v.All(), func(other kea.Subnet) bool {
		if other.ID == s.id {
			return false
		}
		listsRelay := v.Configuration != nil && slices.Contains(v.Configuration.Subnets[other.ID].Selector.Relays, relay)
		selectedByAddress := contains(other.Prefix) && !contains(s.desired.Prefix)
		if !listsRelay && !selectedByAddress {
			return false
		}
		return s.isForeign(other.Prefix)
	})
}
