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
		routes := o.routes()
		hasDefault := slices.ContainsFunc(routes, func(r route) bool { return r.bits == 0 })
		if len(routes) > 0 && !hasDefault {
			out = append(out, o)
		}
	}
	return out
}

// A route is a classless static route. bits is the length of the destination prefix.
type route struct {
	bits   int
	router netip.Addr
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
		if len(raw) < end {
			break
		}
		out = append(out, route{bits: bits, router: netip.AddrFrom4([4]byte(raw[start:end]))})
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
		out = append(out, route{bits: destination.Bits(), router: router})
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
