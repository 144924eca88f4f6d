// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"slices"
	"strings"
)

// A Layout shows which addresses of a subnet can be given to clients.
type Layout struct {
	Pools []PoolWithClasses
	// Infrastructure contains the addresses of routers, relays and servers that the configuration
	// names. They need not be in the subnet.
	Infrastructure []netip.Addr
	// OutOfPool is reservations-out-of-pool, or nil if the subnet inherits the value.
	OutOfPool *bool
	// ExcludesFirstLast is the result of [Configuration.ExcludesFirstLastIn]. Only the mirror sets it.
	ExcludesFirstLast bool
}

// ExcludesFirstLastIn reports whether exclude-first-last-24 applies to a subnet. Kea ignores the flag in a subnet that is
// narrower than a /24 (TestExcludesFirstLast).
func (c *Configuration) ExcludesFirstLastIn(subnet netip.Prefix) bool {
	return c.ExcludesFirstLast && subnet.Bits() <= 24
}

// IsFirstOrLast reports whether an address ends in .0 or .255, so that exclude-first-last-24 applies to it.
func IsFirstOrLast(a netip.Addr) bool {
	if !a.Is4() {
		return false
	}
	lastByte := a.As4()[3]
	return lastByte == 0 || lastByte == 255
}

// infrastructureCodes are the options that name routers and servers: routers, domain-name-servers,
// ntp-servers and dhcp-server-identifier (RFC 2132).
var infrastructureCodes = []uint16{codeRouters, codeDNSServers, 42, 54}

// infrastructure returns the routers or servers that an option names.
func (o OptionData) infrastructure() []netip.Addr {
	var out Layout
	if o.Space == DefaultSpace && slices.Contains(infrastructureCodes, o.Code) {
		out.add(o.addresses())
	}
	return out.Infrastructure
}

// Layout returns the subnet's layout, without the values that it inherits.
func (s SubnetConfig) Layout() Layout {
	out := Layout{Pools: s.LeaseRules().Pools, Infrastructure: slices.Clone(s.RelayAddresses), OutOfPool: s.ReservationsOutOfPool}
	options := slices.Clone(s.OptionData)
	for _, p := range s.Pools {
		options = append(options, p.OptionData...)
	}
	for _, o := range options {
		out.Infrastructure = append(out.Infrastructure, o.infrastructure()...)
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
	var out Layout
	sub, ok := c.Subnets[subnetID]
	if !ok {
		out.Infrastructure = slices.Clone(c.ServerAddresses)
		return out, false
	}
	out.Infrastructure = slices.Clone(Within(sub.Prefix, c.ServerAddresses))
	out.Pools = sub.Pools
	out.OutOfPool = new(sub.ReservationsOutOfPool)
	out.Infrastructure = append(out.Infrastructure, sub.Selector.Relays...)
	out.add(sub.Options.Routers)
	out.add(sub.Options.DNSServers)
	return out, true
}

// Within returns the part of a sorted list that lies in a subnet.
func Within(subnet netip.Prefix, sorted []netip.Addr) []netip.Addr {
	from, _ := slices.BinarySearchFunc(sorted, subnet.Masked().Addr(), netip.Addr.Compare)
	to := from
	for to < len(sorted) && subnet.Contains(sorted[to]) {
		to++
	}
	return sorted[from:to]
}

// serverAddresses returns Configuration.ServerAddresses. An interface has the form "eth0/10.0.0.1".
// A server occupies its address even if only the clients of another subnet or of one class use it.
func (w *wireConfiguration) serverAddresses() []netip.Addr {
	out := slices.Clone(w.Options.servers)
	texts := append(slices.Clone(w.Listens.Interfaces), w.NextServer)
	for i := range w.Networks {
		out = append(out, w.Networks[i].Options.servers...)
		texts = append(texts, w.Networks[i].NextServer)
	}
	for i := range w.Classes {
		out = append(out, w.Classes[i].Options.servers...)
		texts = append(texts, w.Classes[i].NextServer)
	}
	for _, text := range texts {
		withoutInterface := text[strings.LastIndexByte(text, '/')+1:]
		if a, err := netip.ParseAddr(withoutInterface); err == nil && !a.IsUnspecified() {
			out = append(out, a)
		}
	}
	slices.SortFunc(out, netip.Addr.Compare)
	return slices.Compact(out)
}
