// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// subnetRouting returns the subnet's own routing options and the known options that it inherits. A pool cannot
// override them for the reservations outside that pool.
func (f form) subnetRouting() kea.Routing {
	own := kea.RoutingOf(f.OptionData)
	if f.on.Configuration == nil || !f.Prefix.Addr().Is4() {
		return own
	}
	return own.Over(f.on.Configuration.InheritedRouting(f.network))
}

func (f form) poolRouting() (out kea.Routing) {
	for _, p := range f.Pools {
		out = append(out, kea.RoutingOf(p.OptionData)...)
	}
	return out
}

// nextHops returns every known router that a client of the subnet can get.
func (f form) nextHops() []netip.Addr {
	routing := slices.Concat(f.subnetRouting(), f.poolRouting())
	for _, r := range f.on.Reservations {
		routing = append(routing, kea.RoutingOf(r.OptionData)...)
	}
	return routing.NextHops()
}

// routerWarnings reports routers that clients cannot reach or do not get, or whose address Kea may lease.
func routerWarnings(f form) []Warning {
	return slices.Concat(routersInPools(f), routersOutside(f), routersOnlyInPools(f), missingDefaultRoutes(f))
}

func routersInPools(f form) (out []Warning) {
	for _, router := range slices.Concat(f.subnetRouting(), f.poolRouting()).NextHops() {
		if pool, found := f.poolOf(router); found {
			out = append(out, Warning{
				Reason:  reasonRouterAddress,
				Message: fmt.Sprintf("router %s is inside pool %s, so Kea can lease its address to a client: exclude the address from the pool", router, pool),
				Router:  router,
				harm:    harm{kind: leasesUnusableAddress, address: router},
			})
		}
	}
	return out
}

// poolOf returns the pool that contains an address.
func (f form) poolOf(a netip.Addr) (_ kea.Pool, found bool) {
	for _, p := range f.Pools {
		if p.Range.Contains(a) {
			return p.Range, true
		}
	}
	return kea.Pool{}, false
}

// routersOutside omits the inherited routers of client classes, which may be meant for other subnets. Any inherited
// router may be meant for other subnets too, and the link of a shared network has other prefixes.
func routersOutside(f form) (out []Warning) {
	entries := slices.Concat(kea.RoutingOf(f.OptionData), f.poolRouting())
	isInherited := len(entries.Gateways()) == 0
	if isInherited {
		entries = f.subnetRouting().WithoutClasses()
	}
	received := slices.Concat(f.subnetRouting(), f.poolRouting())
	unreachable := option.UnreachableRouter(entries, received, f.Prefix)
	for _, router := range entries.Gateways() {
		if received.Reaches(f.Prefix, router) {
			continue
		}
		w := Warning{Reason: reasonRouterAddress, Message: option.RouterOutside(router, f.Prefix), Router: router}
		if router == unreachable && !isInherited {
			w.harm = harm{kind: namesUnreachableRouter}
			w.mayBeIntended = f.network != ""
		}
		out = append(out, w)
	}
	return out
}

func routersOnlyInPools(f form) []Warning {
	if f.on.Configuration == nil || len(f.poolRouting().Routers()) == 0 {
		return nil
	}
	if slices.ContainsFunc(f.subnetRouting().Routers(), f.Prefix.Contains) {
		return nil
	}
	return []Warning{{
		Reason:  reasonRouterAddress,
		Message: "only pools have a router in this subnet, so a reservation outside those pools gets none: set the routers option in the subnet too",
	}}
}

// missingDefaultRoutes reports classless static routes that keep clients from using the router. Inherited routes may be
// intended, and so may an inherited router outside the prefix, which is meant for other subnets.
func missingDefaultRoutes(f form) (out []Warning) {
	f.Pools = slices.DeleteFunc(slices.Clone(f.Pools), needsNoDefaultRoute)
	own := kea.RoutingOf(f.OptionData)
	inPools := f.poolRouting()
	forAll := f.subnetRouting().WithoutClasses()
	report := func(place string, routes kea.Routing, routers []netip.Addr, w Warning) {
		if message := option.MissingDefaultRoute(routes, routers); message != "" {
			w.Reason = reasonOptionProblem
			w.Message = place + message
			out = append(out, w)
		}
	}
	inPrefix := slices.DeleteFunc(forAll.Routers(), func(a netip.Addr) bool { return !f.Prefix.Contains(a) })
	report("", own, slices.Concat(own.Routers(), inPools.Routers(), inPrefix), Warning{harm: harm{kind: dropsDefaultRoute}})
	for _, p := range f.Pools {
		routes := kea.RoutingOf(p.OptionData)
		routers := slices.Concat(routes.Over(own).Routers(), inPrefix)
		report(fmt.Sprintf("in pool %s, ", p.Range), routes, routers, Warning{harm: harm{kind: dropsDefaultRouteInPool}})
	}
	if len(out) == 0 {
		all := slices.Concat(inPools, forAll)
		report("", slices.Concat(own, all), all.Routers(), Warning{harm: harm{kind: dropsDefaultRoute}, mayBeIntended: true})
	}
	return out
}

// needsNoDefaultRoute reports whether a pool overrides the subnet's router with 0.0.0.0.
func needsNoDefaultRoute(p kea.PoolConfig) bool {
	return slices.Equal(kea.RoutingOf(p.OptionData).Routers(), []netip.Addr{netip.IPv4Unspecified()})
}
