// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"slices"
	"strings"
)

// A Layout shows which addresses of a subnet can be given to clients.
type Layout struct {
	Pools []PoolOutline
	// Infrastructure contains the addresses of routers, relays and servers that the configuration
	// names. They need not be in the subnet.
	Infrastructure []netip.Addr
	// OutOfPool is reservations-out-of-pool, or nil if the subnet inherits the value.
	OutOfPool *bool
}

// infrastructureCodes are the options that name routers and servers: routers, domain-name-servers,
// ntp-servers and dhcp-server-identifier (RFC 2132).
var infrastructureCodes = []uint16{codeRouters, codeDNSServers, 42, 54}

// Layout returns the subnet's layout, without the values that it inherits.
func (s SubnetConfig) Layout() Layout {
	out := Layout{Pools: s.Outline().Pools, Infrastructure: slices.Clone(s.RelayAddresses), OutOfPool: s.ReservationsOutOfPool}
	options := slices.Clone(s.OptionData)
	for _, p := range s.Pools {
		options = append(options, p.OptionData...)
	}
	for _, o := range options {
		if o.Space == DefaultSpace && slices.Contains(infrastructureCodes, o.Code) {
			out.add(o.addresses())
		}
	}
	if a, err := netip.ParseAddr(s.NextServer); err == nil {
		out.Infrastructure = append(out.Infrastructure, a)
	}
	return out
}

func (l *Layout) add(addresses [][4]byte) {
	for _, a := range addresses {
		l.Infrastructure = append(l.Infrastructure, netip.AddrFrom4(a))
	}
}

// Layout returns the layout of a subnet with the values that it inherits, and whether the
// configuration contains the subnet.
func (c *Configuration) Layout(subnetID uint32) (Layout, bool) {
	policy, ok := c.Subnets[subnetID]
	out := Layout{Infrastructure: slices.Clone(c.ServerAddresses)}
	if !ok {
		return out, false
	}
	out.Pools, out.OutOfPool = c.Outlines[subnetID].Pools, &policy.ReservationsOutOfPool
	out.Infrastructure = append(out.Infrastructure, c.Selectors[subnetID].Relays...)
	out.add(policy.Options.Routers)
	out.add(policy.Options.DNSServers)
	return out, true
}

// serverAddresses returns the global next-server, and the addresses in interfaces such as
// "eth0/10.0.0.1".
func (w *wireConfiguration) serverAddresses() []netip.Addr {
	var out []netip.Addr
	for _, text := range append(slices.Clone(w.Listens.Interfaces), w.NextServer) {
		if a, err := netip.ParseAddr(text[strings.LastIndexByte(text, '/')+1:]); err == nil && !a.IsUnspecified() {
			out = append(out, a)
		}
	}
	return out
}
