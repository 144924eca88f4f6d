// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// State is the state of a reservation, on all servers or on one.
type State string

// States of a reservation.
const (
	// Reserved means that Kea has the desired reservation and honors it.
	Reserved State = "Reserved"
	// Unknown means that the server cannot be queried at the moment.
	Unknown State = "Unknown"
	// Pending means that the plan has steps that lead to Reserved.
	Pending State = "Pending"
	// AwaitingLease means that the spec has no address and the device has no lease yet.
	AwaitingLease State = "AwaitingLease"
	// NoLeaseToPin is AwaitingLease for a device that cannot get a lease which shows its identifier.
	NoLeaseToPin State = "NoLeaseToPin"
	// OtherReservation means that another reservation matches the device, and that the desired one must
	// not or cannot replace it.
	OtherReservation State = "OtherReservation"
	// WouldLoseAddress means that the reservation would take the device's address away.
	WouldLoseAddress State = "WouldLoseAddress"
	// NoFreeAddress means that the allocation selects no free address.
	NoFreeAddress State = "NoFreeAddress"
	// AwaitingServer means that an allocation waits for a server that may have given addresses away.
	AwaitingServer State = "AwaitingServer"
	// IgnoredByKea means that Kea has the reservation, but all or part of it has no effect.
	IgnoredByKea State = "IgnoredByKea"
	// HookMissing means that Kea lacks a hook library that the reservation needs.
	HookMissing State = "HookMissing"
	// SubnetNotFound means that no server has the subnet.
	SubnetNotFound State = "SubnetNotFound"
	// AddressNotInSubnet means that the address is not a host address of the subnet.
	AddressNotInSubnet State = "AddressNotInSubnet"
	// AddressConflict means that the address is reserved for another host.
	AddressConflict State = "AddressConflict"
	// OpaqueOption means that an update would erase an option whose content Kea does not return.
	OpaqueOption State = "OpaqueOption"
	// Refused means that Kea did not accept the change when it was last sent.
	Refused State = "Refused"
	// InvalidOption means that Kea would accept an option, but send it to the device empty or cut, that
	// the options make the reservation too large, or that a machine would lose its router.
	InvalidOption State = "InvalidOption"
	// ConfigurationTooLarge means that no address is allocated, because Kea's global options cannot be read.
	ConfigurationTooLarge State = "ConfigurationTooLarge"
	// OwnedByAnother means that the reservation is marked as owned by another resource.
	OwnedByAnother State = "OwnedByAnother"
	// OwnedBySibling is OwnedByAnother for an owner in the same namespace. This resource inherits
	// the reservation when that owner is deleted.
	OwnedBySibling State = "OwnedBySibling"
	// HeldForAnother is OwnedByAnother for the held reservation of a deleted resource.
	HeldForAnother State = "HeldForAnother"
	// Orphaned is OwnedByAnother for the reservation that a deleted resource has left in Kea.
	Orphaned State = "Orphaned"
	// KeptByAnother is OwnedByAnother for a resource that may not take over the reservation.
	KeptByAnother State = "KeptByAnother"
	// NotAllowed means that the resource may not use the subnet.
	NotAllowed State = "NotAllowed"
	// AdoptionNotAllowed means that a reservation already exists and the resource may not adopt
	// existing reservations.
	AdoptionNotAllowed State = "AdoptionNotAllowed"
	// MayServeDHCPv6 means that an update of an unmarked reservation in a database could erase its
	// DHCPv6 data.
	MayServeDHCPv6 State = "MayServeDHCPv6"
	// MayServeDHCPv4 is MayServeDHCPv6 for a DHCPv6 reservation.
	MayServeDHCPv4 State = "MayServeDHCPv4"
	// OwnedByOtherKind is OwnedByAnother for a database row that serves both daemons and belongs to a
	// resource of the other family.
	OwnedByOtherKind State = "OwnedByOtherKind"
	// AddressDiffers means that Kea has an unmarked reservation with a different address.
	AddressDiffers State = "AddressDiffers"
	// AlreadyExists means that Kea has an unmarked reservation that the resource has not asked to adopt.
	AlreadyExists State = "AlreadyExists"
)

// LacksLease reports whether the reservation is made as soon as the device has a lease.
func (s State) LacksLease() bool { return s == AwaitingLease || s == NoLeaseToPin }

// Info is the meaning of a State outside this package.
type Info struct {
	// Blocked means that the reservation cannot be written until something changes.
	Blocked bool
	// UpToDate means that Kea has the desired reservation.
	UpToDate bool
	// Foreign means that the device's reservation in Kea does not belong to the resource.
	Foreign bool
	// Reason is the reason of the Ready condition (apis/v1alpha1), which is True only for Reserved.
	// It is empty if the state alone does not determine the condition.
	Reason string
	// Remedy is appended to the message. It is empty if the message already contains a remedy.
	Remedy string
	// Server is the ServerState (apis/v1alpha1). It is empty if the ServerState depends on whether
	// the server has a reservation of the device.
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
const accessRemedy = "ask the administrator of the provider configuration to allow this in spec.access"

// dhcpv6Remedy is the remedy for a row that may also contain DHCPv6 data.
const dhcpv6Remedy = "set hosts.dhcp4Only in the provider configuration if only kea-dhcp4 uses the database, or set the annotation kea.crossplane.io/adopt: \"true\" to replace the row"

// dhcpv4Remedy is the remedy for a row that may also contain DHCPv4 data.
const dhcpv4Remedy = "if the row's dhcp4_subnet_id is not set, set the annotation kea.crossplane.io/adopt: \"true\" to replace the row; otherwise first " + splitRow

const splitRow = "split the row in the table hosts into one row for each daemon"

// states contains the table of each family. The tables differ only in their remedies.
var states = [...]map[State]Info{kea.DHCPv4: statesOf(kea.DHCPv4), kea.DHCPv6: statesOf(kea.DHCPv6)}

func statesOf(f kea.Family) map[State]Info {
	n := NamesOf(f)
	reserveNow := n.AddressField + " or spec.forProvider.allocate"
	if f == kea.DHCPv6 { // Kea may never see the MAC address.
		reserveNow = n.AddressField + " in a " + n.Kind + " that names the device's DUID"
	}
	return map[State]Info{
		Reserved: {UpToDate: true, Reason: string(Reserved), Server: serverReserved},
		Unknown:  {Server: "Unknown"},
		Pending:  {},
		AwaitingLease: {
			Blocked: true,
			Reason:  "AwaitingLease",
			Remedy:  "the address is reserved as soon as the device gets a lease; to reserve an address now, set " + reserveNow,
		},
		NoLeaseToPin:     {Blocked: true, Reason: string(NoLeaseToPin)},
		OtherReservation: {Blocked: true, Reason: string(OtherReservation), Server: serverBlocked},
		WouldLoseAddress: {Blocked: true, Reason: string(WouldLoseAddress), Server: serverBlocked},
		NoFreeAddress:    {Blocked: true, Reason: string(NoFreeAddress), Server: serverBlocked},
		AwaitingServer: {
			Blocked: true,
			Reason:  string(AwaitingServer),
			Server:  serverBlocked,
			Remedy:  "the address is allocated when the server returns or its partner reaches partner-down; to reserve an address now, set " + n.AddressField,
		},
		IgnoredByKea: {UpToDate: true, Reason: "IgnoredByKea", Server: serverReserved},
		HookMissing:  {Blocked: true, Reason: "HookMissing", Server: serverBlocked},
		SubnetNotFound: {
			Blocked: true,
			Reason:  "SubnetNotFound",
			Server:  serverBlocked,
			Remedy: "add the subnet to Kea, or recreate this " + n.Kind + " with an existing subnet; " +
				"if the prefix in spec.forProvider.subnet was only resized and still contains the reserved address, update that field instead",
		},
		AddressNotInSubnet: {
			Blocked: true,
			Reason:  "AddressNotInSubnet",
			Server:  serverBlocked,
			Remedy:  "set " + n.AddressField + " to a host address of the subnet",
		},
		AddressConflict: {Blocked: true, Reason: "AddressConflict", Server: serverBlocked},
		OpaqueOption:    {Blocked: true, Reason: "OpaqueOption", Server: serverBlocked},
		InvalidOption:   {Blocked: true, Reason: string(Refused), Server: serverBlocked},
		ConfigurationTooLarge: {
			Blocked: true,
			Reason:  string(Refused),
			Server:  serverBlocked,
			Remedy:  "follow the Healthy condition of the provider configuration, or set " + n.AddressField,
		},
		Refused: {
			Blocked: true,
			Reason:  string(Refused),
			Server:  serverBlocked,
			Remedy:  "correct spec.forProvider or Kea's configuration; the provider retries when the spec changes or the provider restarts",
		},
		OwnedByAnother: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonOwned,
			Server:  serverBlocked,
			Remedy:  "to take over the reservation and its address, set the annotation kea.crossplane.io/adopt: \"true\" on this resource and remove it from the other one; deleting the other resource first releases the address; in a rebuilt cluster, set formerClusterUIDs in the ClusterProviderConfig instead",
		},
		OwnedBySibling: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonOwned,
			Server:  serverBlocked,
			Remedy:  "to replace that " + n.Kind + ", delete it; this resource then inherits the reservation and its address",
		},
		HeldForAnother: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonOwned,
			Server:  serverBlocked,
			Remedy:  "wait until then; to take over the reservation and its address now, set the annotation kea.crossplane.io/adopt: \"true\" on this resource",
		},
		KeptByAnother: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonOwned,
			Server:  serverBlocked,
			Remedy:  "ask the administrator of the provider configuration for adopt: Any in spec.access; deleting the other resource releases the address",
		},
		Orphaned:   {Blocked: true, Foreign: true, Reason: reasonOwned, Server: serverBlocked},
		NotAllowed: {Blocked: true, Foreign: true, Reason: reasonNotAllowed, Server: serverBlocked, Remedy: accessRemedy},
		AdoptionNotAllowed: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonNotAllowed,
			Server:  serverBlocked,
			Remedy:  accessRemedy + ", or remove that reservation from Kea if it is obsolete",
		},
		MayServeDHCPv6: {
			Blocked: true,
			Reason:  string(MayServeDHCPv6),
			Server:  serverBlocked,
			Remedy:  "an update would erase any DHCPv6 data in the same database row: " + dhcpv6Remedy,
		},
		MayServeDHCPv4: {
			Blocked: true,
			Reason:  string(MayServeDHCPv4),
			Server:  serverBlocked,
			Remedy:  "an update would erase any DHCPv4 data in the same database row: " + dhcpv4Remedy,
		},
		OwnedByOtherKind: {
			Blocked: true,
			Foreign: true,
			Reason:  reasonOwned,
			Server:  serverBlocked,
			Remedy:  "its row in the hosts-database serves both kea-dhcp4 and kea-dhcp6: " + splitRow + ", and keep the user_context only in the owner's row",
		},
		AddressDiffers: {
			Blocked: true,
			Reason:  "AddressDiffers",
			Server:  serverBlocked,
			Remedy:  "set " + n.AddressField + " to the address in Kea, or set the annotation kea.crossplane.io/adopt: \"true\" to change the address in Kea",
		},
		AlreadyExists: {Blocked: true, Foreign: true, Reason: string(AlreadyExists), Server: serverBlocked},
	}
}

// InfoOf returns the meaning of a state, with the remedy for DHCPv4; the zero Info for an unknown state.
func InfoOf(s State) Info { return states[kea.DHCPv4][s] }

// Remedy returns Info.Remedy for a family.
func Remedy(s State, f kea.Family) string { return states[f][s].Remedy }

// States returns all states, for tests of the tables that must cover them.
func States() []State {
	out := make([]State, 0, len(states[kea.DHCPv4]))
	for s := range states[kea.DHCPv4] {
		out = append(out, s)
	}
	return out
}

// Evidence is what a reason of the Ready condition implies.
type Evidence struct {
	Obstacle Obstacle
	Service  Service
	// PrecedesWrite means that the resource has written nothing to Kea, unless its status has a reservation.
	PrecedesWrite bool
	// InDoctor means that doctor lists an existing reservation with this reason as a problem. It is false if the
	// reason concerns only a write, or if package findings has a check for it.
	InDoctor bool
}

// Values of the boolean columns.
const (
	beforeWrite, anyTime  = true, false
	inDoctor, notInDoctor = true, false
)

// An Obstacle keeps the provider from writing a reservation.
type Obstacle int

// Obstacles that other code reacts to. OtherObstacle stands for all the others.
const (
	NoObstacle Obstacle = iota
	NoAccess
	NoLease
	NoSubnet
	NoAddress
	NoServer
	OtherOwner
	Unadopted
	OtherAddress
	AddressTaken
	OtherObstacle
)

// Service states whether Kea gives the device the addresses in the status.
type Service int

// Values of Service.
const (
	MayBeServed Service = iota
	Served
	NotServed
)

// reasons has a row for each reason of the Ready condition. The rows have no keys, so that the compiler
// requires a decision for each column. Stored resources keep their reasons, so a row is never removed.
var reasons = map[string]Evidence{
	"":                   {NoObstacle, MayBeServed, beforeWrite, notInDoctor},
	"Creating":           {NoObstacle, MayBeServed, beforeWrite, notInDoctor},
	"Unavailable":        {NoObstacle, MayBeServed, anyTime, notInDoctor},
	"Deleting":           {NoObstacle, MayBeServed, anyTime, notInDoctor},
	"Reserved":           {NoObstacle, Served, anyTime, notInDoctor},
	"IgnoredByKea":       {NoObstacle, MayBeServed, anyTime, notInDoctor},
	"NotAllowed":         {NoAccess, MayBeServed, anyTime, notInDoctor},
	"AwaitingLease":      {NoLease, MayBeServed, beforeWrite, notInDoctor},
	"NoLeaseToPin":       {NoLease, NotServed, beforeWrite, notInDoctor},
	"SubnetNotFound":     {NoSubnet, MayBeServed, anyTime, notInDoctor},
	"OwnedByAnother":     {OtherOwner, MayBeServed, anyTime, notInDoctor},
	"AlreadyExists":      {Unadopted, MayBeServed, anyTime, notInDoctor},
	"AddressConflict":    {AddressTaken, NotServed, anyTime, notInDoctor},
	"AddressDiffers":     {OtherAddress, MayBeServed, anyTime, notInDoctor},
	"AddressNotInSubnet": {OtherObstacle, NotServed, anyTime, inDoctor},
	"AwaitingServer":     {NoServer, MayBeServed, beforeWrite, notInDoctor},
	"HookMissing":        {OtherObstacle, MayBeServed, anyTime, notInDoctor},
	"MayServeDHCPv4":     {OtherObstacle, MayBeServed, anyTime, notInDoctor},
	"MayServeDHCPv6":     {OtherObstacle, MayBeServed, anyTime, notInDoctor},
	"NoFreeAddress":      {NoAddress, MayBeServed, beforeWrite, notInDoctor},
	"OpaqueOption":       {OtherObstacle, Served, anyTime, notInDoctor},
	"OtherReservation":   {OtherObstacle, NotServed, beforeWrite, notInDoctor},
	"Refused":            {OtherObstacle, Served, anyTime, inDoctor},
	"WouldLoseAddress":   {OtherObstacle, MayBeServed, beforeWrite, inDoctor},
}

// EvidenceOf returns the row of a reason, and whether there is one. After a rollback, a resource can have a
// reason of a newer version.
func EvidenceOf(reason string) (_ Evidence, known bool) {
	e, known := reasons[reason]
	return e, known
}

// Reasons returns all reasons of the Ready condition, for the tests that must cover them.
func Reasons() []string { return slices.Sorted(maps.Keys(reasons)) }
