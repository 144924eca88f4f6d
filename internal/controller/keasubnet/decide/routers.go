// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// routersOf returns the known routers that a server gives to clients if the subnet has a configuration, and is in
// a shared network ("" for none).
func (s *situation) routersOf(v *View, config kea.SubnetConfig, network string) []netip.Addr {
	routers := kea.Routers(config.OptionData)
	if routers == nil && !slices.ContainsFunc(config.Pools, hasRouters) {
		routers = s.inheritedRouters(v, network)
	}
	for _, p := range config.Pools {
		routers = append(routers, kea.Routers(p.OptionData)...)
	}
	return routers
}

func hasRouters(p kea.PoolConfig) bool { return kea.Routers(p.OptionData) != nil }

// inheritedRouters returns the routers of a shared network or the global level. They are known only while the
// server's subnet inherits them, because the snapshot contains only the routers that are in effect.
func (s *situation) inheritedRouters(v *View, network string) (out []netip.Addr) {
	if v.Config == nil || v.Configuration == nil {
		return nil
	}
	hasOwnRouters := kea.Routers(v.Config.OptionData) != nil
	if hasOwnRouters || network != v.network(s.desired) {
		return nil
	}
	for _, router := range v.Configuration.Subnets[v.Config.ID].Options.Routers {
		out = append(out, netip.AddrFrom4(router))
	}
	return out
}
