// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"slices"
	"strings"
)

// Routing contains the entries of the options routers and classless-static-route. Each entry has its code and space.
type Routing []OptionData

// RoutingOf returns the routing options of a list. The options may come from a spec, which can omit their code and space.
func RoutingOf(options []OptionData) (out Routing) {
	for _, o := range options {
		d, _ := o.Definition(nil)
		o.Code = d.Code
		o.Space = d.Space
		if o.isRouting() {
			out = append(out, o)
		}
	}
	return out
}

func (o OptionData) isRouting() bool {
	return o.Space == DefaultSpace && (o.Code == codeRouters || o.Code == codeClasslessRoutes)
}

// Over returns r and the entries of a less specific level that r does not override.
func (r Routing) Over(inherited Routing) Routing {
	return slices.Concat(r, withoutOverridden(inherited, r))
}

// WithoutClasses returns the entries that are not limited to client classes.
func (r Routing) WithoutClasses() Routing {
	return slices.DeleteFunc(slices.Clone(r), func(o OptionData) bool { return len(o.ClientClasses) > 0 })
}

// Routers returns the addresses in the option routers.
func (r Routing) Routers() (out []netip.Addr) {
	for _, o := range r {
		if o.Code != codeRouters {
			continue
		}
		for _, a := range o.addresses() {
			out = append(out, netip.AddrFrom4(a))
		}
	}
	return out
}

// NextHops returns the addresses in the option routers, and the routers of the classless static routes.
func (r Routing) NextHops() []netip.Addr {
	out := r.Routers()
	for _, o := range r {
		for _, route := range o.routes() {
			if !route.router.IsUnspecified() { // The destination is on the link (RFC 3442, "Local Subnet Routes").
				out = append(out, route.router)
			}
		}
	}
	return out
}

// WithoutDefaultRoute returns the entries of classless-static-route that lack a default route. A client that gets such
// an entry ignores the option routers (RFC 3442, "DHCP Client Behavior").
func (r Routing) WithoutDefaultRoute() (out Routing) {
	for _, o := range r {
		if len(o.routes()) > 0 && len(o.gateways()) == 0 {
			out = append(out, o)
		}
	}
	return out
}

// Gateways returns the addresses in the option routers, and the routers of the default routes.
func (r Routing) Gateways() (out []netip.Addr) {
	for _, o := range r {
		out = append(out, o.gateways()...)
	}
	return out
}

// gateways is Routing.Gateways for one entry. Two routes that each cover half of all addresses count as a default route.
func (o OptionData) gateways() []netip.Addr {
	if o.Code == codeRouters {
		return Routing{o}.Routers()
	}
	var lower, upper []netip.Addr
	for _, r := range o.routes() {
		switch {
		case r.destination.Bits() == 0:
			return []netip.Addr{r.router}
		case r.destination.Bits() > 1:
		case r.destination.Contains(netip.IPv4Unspecified()):
			lower = append(lower, r.router)
		default:
			upper = append(upper, r.router)
		}
	}
	if len(lower) == 0 || len(upper) == 0 {
		return nil
	}
	return slices.Compact(slices.Concat(lower, upper))
}

// Reaches reports whether a client in a prefix can use a router if it gets the options. The unspecified address names no
// router, and a client with a single address treats every router as being on its link.
func (r Routing) Reaches(prefix netip.Prefix, router netip.Addr) bool {
	if prefix.Contains(router) || prefix.IsSingleIP() || router.IsUnspecified() {
		return true
	}
	putsOnLink := func(r route) bool { return r.router.IsUnspecified() && r.destination.Contains(router) }
	return slices.ContainsFunc(r, func(o OptionData) bool { return slices.ContainsFunc(o.routes(), putsOnLink) })
}

// classlessRoutes returns the entries of classless-static-route, or nil.
func (r Routing) classlessRoutes() (out Routing) {
	for _, o := range r {
		if o.Code == codeClasslessRoutes {
			out = append(out, o)
		}
	}
	return out
}

// A route is a classless static route.
type route struct {
	destination netip.Prefix
	router      netip.Addr
}

// routes returns the classless static routes that Kea sends for an option, up to the first invalid route.
func (o OptionData) routes() []route {
	isWithheld := o.NeverSend != nil && *o.NeverSend
	switch {
	case o.Code != codeClasslessRoutes, isWithheld:
		return nil
	case o.inBytes():
		raw, _ := DecodeOptionBytes(o.Data) // Kea rejects invalid digits itself.
		return decodeRoutes(raw)
	default:
		return parseRoutes(o.Data)
	}
}

// decodeRoutes reads the format of RFC 3442: a prefix length, the significant bytes of the prefix, and a router.
func decodeRoutes(raw []byte) (out []route) {
	for len(raw) > 0 {
		bits := int(raw[0])
		start := 1 + (bits+7)/8
		end := start + 4
		if bits > 32 || len(raw) < end {
			break
		}
		var network [4]byte
		copy(network[:], raw[1:start])
		out = append(out, route{
			destination: netip.PrefixFrom(netip.AddrFrom4(network), bits),
			router:      netip.AddrFrom4([4]byte(raw[start:end])),
		})
		raw = raw[end:]
	}
	return out
}

// parseRoutes reads Kea's notation, as in "10.1.0.0/16 - 10.0.0.2, 0.0.0.0/0 - 10.0.0.1".
func parseRoutes(data string) (out []route) {
	for text := range strings.SplitSeq(data, ",") {
		destinationText, routerText, _ := strings.Cut(text, "-")
		destination, destinationErr := netip.ParsePrefix(strings.TrimSpace(destinationText))
		router, routerErr := netip.ParseAddr(strings.TrimSpace(routerText))
		if destinationErr != nil || routerErr != nil {
			break
		}
		out = append(out, route{destination: destination, router: router})
	}
	return out
}

// InheritedRouting returns the routing options that the subnets of a shared network ("" for none) inherit. A shared
// network overrides the client classes and the global level.
func (c *Configuration) InheritedRouting(network string) Routing {
	global := c.Parents[""].Routing
	if network == "" {
		return global
	}
	return c.Parents[network].Routing.Over(global)
}

// routingOfClass returns the routing options of a client class, limited to that class.
func routingOfClass(c *wireClass) Routing {
	out := slices.Clone(c.Options.routing)
	for i := range out {
		out[i].ClientClasses = []string{c.Name}
	}
	return out
}
