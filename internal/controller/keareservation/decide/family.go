// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// dhcpv6Names replaces the names of the DHCPv4 API with their DHCPv6 counterparts.
var dhcpv6Names = strings.NewReplacer(
	"another spec.forProvider.ipAddress", "another address in spec.forProvider.ipAddresses",
	"KeaReservation", "KeaReservation6", "ipAddress", "ipAddresses", "ipv4Prefix", "ipv6Prefix",
	"spec.servers", "spec.dhcp6.servers", "spec.hosts", "spec.dhcp6.hosts", "domain-name-servers", "dns-servers",
)

// InFamily adapts the names of kinds, fields and options in a text about DHCPv4 to a family. The
// text must be a constant, because it would also change the values in a formatted message.
func InFamily(f kea.Family, text string) string {
	if f == kea.DHCPv6 {
		return dhcpv6Names.Replace(text)
	}
	return text
}

// ServerLabel qualifies the name of a server in a message. The two daemons of a machine usually have
// the same name, so a DHCPv6 server is named with its daemon.
func ServerLabel(f kea.Family, name string) string {
	if f == kea.DHCPv6 {
		return name + " (" + f.Daemon() + ")"
	}
	return name
}

// dhcpv6Remedies contains the remedies that differ in more than names.
var dhcpv6Remedies = map[State]string{
	AwaitingLease: "the address is reserved as soon as the device gets a lease; to reserve an address now, set spec.forProvider.ipAddresses",
}

// Remedy returns Info.Remedy for a family.
func Remedy(s State, f kea.Family) string {
	if remedy, ok := dhcpv6Remedies[s]; ok && f == kea.DHCPv6 {
		return remedy
	}
	return InFamily(f, states[s].Remedy)
}

// sparedState returns the state of a reservation whose database row may also serve the other family.
func sparedState(f kea.Family) (_ State, remedy string) {
	if f == kea.DHCPv6 {
		return MayServeDHCPv4, dhcpv4Remedy
	}
	return MayServeDHCPv6, dhcpv6Remedy
}

// NoLeaseShowsMAC explains why a DHCPv6 client may have a lease that Kea cannot attribute to its
// hardware address (Kea ARM, "MAC/Hardware Addresses in DHCPv6").
const NoLeaseShowsMAC = " (a DHCPv6 lease shows the MAC address only if the client uses a link-layer DUID or the relay adds option 79; " +
	"for any other client, create a KeaReservation6 with spec.forProvider.identifier instead of hwAddress)"
