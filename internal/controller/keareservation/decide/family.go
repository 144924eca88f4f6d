// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"github.com/vitistack/provider-kea/internal/kea"
)

// Names contains the names in messages that depend on the family.
type Names struct {
	Kind string
	// Address is the name of the field with the address, and AddressField is its path.
	Address, AddressField string
	// AnotherAddress is the object of "choose".
	AnotherAddress string
	// PrefixField belongs to a NetworkNamespace, and HostsField to a provider configuration.
	PrefixField, HostsField string
}

var names = [...]Names{
	kea.DHCPv4: {
		Kind:           "KeaReservation",
		Address:        "ipAddress",
		AddressField:   "spec.forProvider.ipAddress",
		AnotherAddress: "another spec.forProvider.ipAddress",
		PrefixField:    "status.ipv4Prefix",
		HostsField:     "spec.hosts",
	},
	kea.DHCPv6: {
		Kind:           "KeaReservation6",
		Address:        "ipAddresses",
		AddressField:   "spec.forProvider.ipAddresses",
		AnotherAddress: "another address in spec.forProvider.ipAddresses",
		PrefixField:    "status.ipv6Prefix",
		HostsField:     "spec.dhcp6.hosts",
	},
}

// NamesOf returns the names of a family.
func NamesOf(f kea.Family) *Names { return &names[f] }

// ServerLabel qualifies the name of a server in a message. The two daemons of a machine usually have
// the same name, so a DHCPv6 server is named with its daemon.
func ServerLabel(f kea.Family, name string) string {
	if f == kea.DHCPv6 {
		return name + " (" + f.Daemon() + ")"
	}
	return name
}

// sharedRowState returns the state of a reservation whose database row may also serve the other family.
func sharedRowState(f kea.Family) (_ State, remedy string) {
	if f == kea.DHCPv6 {
		return MayServeDHCPv4, dhcpv4Remedy
	}
	return MayServeDHCPv6, dhcpv6Remedy
}
