// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// listOf returns a list of one address, or nil for the zero Addr.
func listOf(a netip.Addr) []netip.Addr {
	if !a.IsValid() {
		return nil
	}
	return []netip.Addr{a}
}

// firstOf returns the first address, or the zero Addr.
func firstOf(all []netip.Addr) netip.Addr {
	if len(all) == 0 {
		return netip.Addr{}
	}
	return all[0]
}

// hasExactly reports whether a reservation has these addresses in this order. The order determines
// which address a DHCPv6 client gets first.
func hasExactly(r *kea.Reservation, addresses []netip.Addr) bool {
	return slices.Equal(r.Addresses(), addresses)
}

// describe identifies the holder of an address in a message.
func (s *situation) describe(r *kea.Reservation) string {
	id := cmp.Or(r.Identifier.String(), "another host")
	if r.Hostname != "" {
		id += fmt.Sprintf(" (hostname %s)", r.Hostname)
	}
	if r.SubnetID == 0 {
		id += " as a global reservation"
	}
	if !unmarked(r) {
		id += ", which " + s.belongsTo(r)
	}
	return id
}

// maxPrefixes bounds how many subnets a message names.
const maxPrefixes = 10

// prefixes lists those subnets of a server that the grant allows.
func prefixes(subnets []kea.Subnet, g ownership.Grant) string {
	subnets = slices.DeleteFunc(slices.Clone(subnets), func(s kea.Subnet) bool {
		_, allowed := g.Allows(s.Prefix)
		return !allowed
	})
	switch {
	case len(subnets) == 0 && g.Limited:
		return "none that this namespace may use"
	case len(subnets) == 0:
		return "none"
	}
	names := make([]string, 0, maxPrefixes)
	for _, s := range subnets[:min(len(subnets), maxPrefixes)] {
		names = append(names, fmt.Sprintf("%s (subnet-id %d)", s.Prefix, s.ID))
	}
	return findings.JoinFirst(names, len(subnets))
}
