// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"strings"
)

// Family is the version of DHCP that a server serves.
type Family uint8

// The DHCP versions. The zero value is DHCPv4.
const (
	DHCPv4 Family = iota
	DHCPv6
)

// FamilyOf returns the family of an address. It returns DHCPv4 for the zero Addr.
func FamilyOf(a netip.Addr) Family {
	if a.Is6() {
		return DHCPv6
	}
	return DHCPv4
}

// Name translates the DHCPv4 name of a command, service or member, such as "lease4-get-page" or
// "Dhcp4", to this family.
func (f Family) Name(inDHCPv4 string) string {
	if f == DHCPv6 {
		return strings.Replace(inDHCPv4, "4", "6", 1)
	}
	return inDHCPv4
}

// String returns "DHCPv4" or "DHCPv6".
func (f Family) String() string { return f.Name("DHCPv4") }

// Daemon returns "kea-dhcp4" or "kea-dhcp6".
func (f Family) Daemon() string { return f.Name("kea-dhcp4") }

// Space returns the option space that Kea uses if an option names none: "dhcp4" or "dhcp6".
func (f Family) Space() string { return f.Name(DefaultSpace) }

// Other returns the other family.
func (f Family) Other() Family { return DHCPv6 - f }

// Has reports whether an address is valid and belongs to the family.
func (f Family) Has(a netip.Addr) bool { return a.IsValid() && FamilyOf(a) == f }
