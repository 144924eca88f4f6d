// SPDX-License-Identifier: Apache-2.0

package option

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// MissingDefaultRoute explains that classless static routes keep clients from using their routers, or returns "".
func MissingDefaultRoute(routes kea.Routing, routers []netip.Addr) string {
	incomplete := routes.WithoutDefaultRoute()
	routers = slices.DeleteFunc(slices.Clone(routers), netip.Addr.IsUnspecified)
	if len(incomplete) == 0 || len(routers) == 0 {
		return ""
	}
	return fmt.Sprintf("%s has no default route, and clients that get this option ignore the option routers: "+
		"add the route 0.0.0.0/0 - %s, or set the option routers to 0.0.0.0 if the interface needs no default route",
		kea.OptionName(incomplete[0]), routers[0])
}

// UnreachableRouter returns a router of the first entry whose gateways a client in a prefix cannot reach, or the zero
// Addr. received contains all routing options that the client can get.
func UnreachableRouter(entries, received kea.Routing, prefix netip.Prefix) netip.Addr {
	isReachable := func(router netip.Addr) bool { return received.Reaches(prefix, router) }
	for _, o := range entries {
		gateways := kea.Routing{o}.Gateways()
		if len(gateways) > 0 && !slices.ContainsFunc(gateways, isReachable) {
			return gateways[0]
		}
	}
	return netip.Addr{}
}

// RouterOutside explains that clients cannot reach a router.
func RouterOutside(router netip.Addr, prefix netip.Prefix) string {
	return fmt.Sprintf("router %s is outside %s, so clients cannot reach it: set the router to an address in the subnet", router, prefix.Masked())
}

// WrongBroadcastAddress explains that an option broadcast-address names a host address of a prefix, or returns "".
func WrongBroadcastAddress(options []kea.OptionData, prefix netip.Prefix) string {
	if !prefix.Addr().Is4() {
		return ""
	}
	last := kea.LastAddress(prefix.Masked())
	for _, o := range options {
		a := o.BroadcastAddress()
		if a.IsValid() && a != last && kea.WhyUnusable(prefix, a) == "" {
			return fmt.Sprintf("broadcast-address is %s, a host address of %s, so clients cannot reach that host and can lose their connection: "+
				"set the option to %s, or remove it", a, prefix.Masked(), last)
		}
	}
	return ""
}
