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

// routersOutside omits the inherited routers of client classes, which may be meant for other subnets.
func routersOutside(f form) (out []Warning) {
	routers := slices.Concat(kea.RoutingOf(f.OptionData), f.poolRouting()).Routers()
	if len(routers) == 0 {
		routers = f.subnetRouting().WithoutClasses().Routers()
	}
	for _, router := range routers {
		if !f.Prefix.Contains(router) {
			out = append(out, Warning{
				Reason: reasonRouterAddress,
				Message: fmt.Sprintf("router %s is outside %s, so clients cannot reach it: set the routers option to an address in the subnet",
					router, f.Prefix.Masked()),
				Router: router,
			})
		}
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

// missingDefaultRoutes reports classless static routes that keep clients from using the router. That is a harm only if
// the subnet sets both options, because an inherited option may be meant for other subnets.
func missingDefaultRoutes(f form) (out []Warning) {
	own := kea.RoutingOf(f.OptionData)
	inPools := f.poolRouting()
	report := func(place string, routes, routers kea.Routing, h harm) {
		if message := option.MissingDefaultRoute(routes, routers.Routers()); message != "" {
			out = append(out, Warning{Reason: reasonOptionProblem, Message: place + message, harm: h})
		}
	}
	report("", own, slices.Concat(own, inPools), harm{kind: dropsDefaultRoute})
	for _, p := range f.Pools {
		routes := kea.RoutingOf(p.OptionData)
		report(fmt.Sprintf("in pool %s, ", p.Range), routes, routes.Over(own), harm{kind: dropsDefaultRouteInPool})
	}
	if len(out) == 0 {
		forAll := slices.Concat(inPools, f.subnetRouting().WithoutClasses())
		report("", slices.Concat(own, forAll), forAll, harm{})
	}
	return out
}
