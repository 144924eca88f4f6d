// SPDX-License-Identifier: Apache-2.0

package reservation

// State is how a reservation stands, over all servers or on one of them.
type State string

// States of a reservation.
const (
	// Reserved means that Kea holds it as wanted, and will honor it.
	Reserved State = "Reserved"
	// Unknown means that the server cannot be asked now.
	Unknown State = "Unknown"
	// Pending means that the plan has steps that lead to Reserved.
	Pending State = "Pending"
	// AwaitingLease means that no address is given, and that the device has no lease to take one
	// from.
	AwaitingLease State = "AwaitingLease"
	// IgnoredByKea means that Kea holds it, and that it or a part of it has no effect.
	IgnoredByKea State = "IgnoredByKea"
	// HookMissing means that Kea lacks a hook library that the reservation needs.
	HookMissing State = "HookMissing"
	// SubnetNotFound means that no server has the subnet.
	SubnetNotFound State = "SubnetNotFound"
	// AddressNotInSubnet means that the subnet does not have the address, or that no host can use
	// it.
	AddressNotInSubnet State = "AddressNotInSubnet"
	// AddressConflict means that the address is reserved for another host.
	AddressConflict State = "AddressConflict"
	// OpaqueOption means that Kea holds an option without returning its content, which a change of
	// the reservation would erase.
	OpaqueOption State = "OpaqueOption"
	// Refused means that Kea did not accept the change when it was last sent.
	Refused State = "Refused"
	// InvalidOption means that Kea would accept an option, but send it to the device empty or cut.
	InvalidOption State = "InvalidOption"
	// OwnedByAnother means that the reservation is marked as owned by another resource.
	OwnedByAnother State = "OwnedByAnother"
	// OwnedBySibling is OwnedByAnother where that is a resource of the same namespace, from which the
	// reservation is inherited.
	OwnedBySibling State = "OwnedBySibling"
	// KeptByAnother is OwnedByAnother where the resource may not take it over.
	KeptByAnother State = "KeptByAnother"
	// NotAllowed means that the resource may not use the subnet.
	NotAllowed State = "NotAllowed"
	// AdoptionNotAllowed means that there is a reservation already, and that the resource may take
	// over none.
	AdoptionNotAllowed State = "AdoptionNotAllowed"
	// MayServeDHCPv6 means that there is a reservation without a mark in a database, and that a change of
	// it could take it from kea-dhcp6.
	MayServeDHCPv6 State = "MayServeDHCPv6"
	// AddressDiffers means that there is a reservation without a mark, and with another address.
	AddressDiffers State = "AddressDiffers"
)

// Info is the meaning of a State outside this package.
type Info struct {
	// Blocked reports that the reservation cannot be made until something changes.
	Blocked bool
	// UpToDate reports that Kea holds the reservation as wanted.
	UpToDate bool
	// Foreign reports that Kea's reservation of the device is not the resource's.
	Foreign bool
	// Reason of the Ready condition (apis/v1alpha1), which is True for Reserved alone; empty where
	// the condition depends on more.
	Reason string
	// Remedy for the user, to follow the message; empty if the message has it.
	Remedy string
	// Server is the state of the reservation on a server (apis/v1alpha1, ServerState); empty where
	// it depends on whether the server has a reservation of the device.
	Server string
}

// States of a reservation on a server that several states share.
const (
	serverReserved = string(Reserved)
	serverBlocked  = "Blocked"
)

// Reasons that several states share.
const (
	reasonOwned      = "OwnedByAnother"
	reasonNotAllowed = "NotAllowed"
)

// accessRemedy is the remedy for missing rights.
const accessRemedy = "who manages the provider configuration can allow it in spec.access"

// dhcpv6Remedy is the remedy for a row that may serve DHCPv6, too.
const dhcpv6Remedy = "set hosts.dhcp4Only in the provider configuration if kea-dhcp4 alone uses the database, or kea.crossplane.io/adopt: \"true\" here to have the row replaced"

var states = map[State]Info{
	Reserved: {UpToDate: true, Reason: string(Reserved), Server: serverReserved},
	Unknown:  {Server: "Unknown"},
	Pending:  {},
	AwaitingLease: {
		Blocked: true, Reason: "AwaitingLease",
		Remedy: "its address is reserved as soon as it has one; set spec.forProvider.ipAddress to reserve an address before",
	},
	IgnoredByKea: {UpToDate: true, Reason: "IgnoredByKea", Server: serverReserved},
	HookMissing:  {Blocked: true, Reason: "HookMissing", Server: serverBlocked},
	SubnetNotFound: {
		Blocked: true, Reason: "SubnetNotFound", Server: serverBlocked,
		Remedy: "add the subnet to Kea; or set spec.forProvider.subnet to the prefix that the network has now; or create a KeaReservation in a subnet that Kea has",
	},
	AddressNotInSubnet: {
		Blocked: true, Reason: "AddressNotInSubnet", Server: serverBlocked,
		Remedy: "set spec.forProvider.ipAddress to a host address of the subnet",
	},
	AddressConflict: {Blocked: true, Reason: "AddressConflict", Server: serverBlocked},
	OpaqueOption:    {Blocked: true, Reason: "OpaqueOption", Server: serverBlocked},
	InvalidOption:   {Blocked: true, Reason: string(Refused), Server: serverBlocked},
	Refused: {
		Blocked: true, Reason: string(Refused), Server: serverBlocked,
		Remedy: "correct spec.forProvider, or what Kea refuses; the change is sent again when the spec changes or the provider restarts",
	},
	OwnedByAnother: {
		Blocked: true, Foreign: true, Reason: reasonOwned, Server: serverBlocked,
		Remedy: "set kea.crossplane.io/adopt: \"true\" here to take it over with its address, and remove it from the other resource; its address is free if that is deleted before",
	},
	OwnedBySibling: {
		Blocked: true, Foreign: true, Reason: reasonOwned, Server: serverBlocked,
		Remedy: "delete that one if this one is to replace it: this one gets the reservation then, with its address",
	},
	KeptByAnother: {
		Blocked: true, Foreign: true, Reason: reasonOwned, Server: serverBlocked,
		Remedy: "have it allowed: " + accessRemedy + "; its address is free if that resource is deleted",
	},
	NotAllowed: {Blocked: true, Foreign: true, Reason: reasonNotAllowed, Server: serverBlocked, Remedy: accessRemedy},
	AdoptionNotAllowed: {
		Blocked: true, Foreign: true, Reason: reasonNotAllowed, Server: serverBlocked,
		Remedy: "remove that reservation from Kea, or have it allowed: " + accessRemedy,
	},
	MayServeDHCPv6: {
		Blocked: true, Reason: string(MayServeDHCPv6), Server: serverBlocked,
		Remedy: "its row may serve DHCPv6, too, which a change would erase: " + dhcpv6Remedy,
	},
	AddressDiffers: {
		Blocked: true, Reason: "AddressDiffers", Server: serverBlocked,
		Remedy: "set spec.forProvider.ipAddress to the address in Kea, or kea.crossplane.io/adopt: \"true\" here to have it changed",
	},
}

// InfoOf returns the meaning of a state; the zero Info for one that does not exist.
func InfoOf(s State) Info { return states[s] }

// Blocks reports whether a reservation cannot be made until something changes, where the Ready
// condition has a reason.
func Blocks(reason string) bool {
	for _, info := range states {
		if info.Blocked && info.Reason == reason {
			return true
		}
	}
	return false
}

// States returns all states, for tests of the tables that must cover them.
func States() []State {
	out := make([]State, 0, len(states))
	for s := range states {
		out = append(out, s)
	}
	return out
}
