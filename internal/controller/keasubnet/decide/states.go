// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"maps"
	"slices"
)

// State summarizes a subnet across all servers.
type State string

// States of a subnet.
const (
	// Served means that every available server has the subnet as specified.
	Served State = "Served"
	// Pending means that the plan has steps that lead to Served.
	Pending State = "Pending"
	// AwaitingServer means that a change is needed but one server of a working pair is
	// unavailable, that a narrowing cannot reach every server, or that only an unavailable server has the subnet.
	AwaitingServer State = "AwaitingServer"
	// HookMissing means that a server cannot change its subnets.
	HookMissing State = "HookMissing"
	// NotAllowed means that spec.access forbids the prefix, the adoption or one of the settings.
	NotAllowed State = "NotAllowed"
	// OwnedByAnother means that the ownership marker names another resource.
	OwnedByAnother State = "OwnedByAnother"
	// AlreadyExists means that Kea has an unmarked subnet that the resource has not asked to adopt.
	AlreadyExists State = "AlreadyExists"
	// IDsDiffer means that the subnet's ID differs between servers, or from the spec.
	IDsDiffer State = "IDsDiffer"
	// IDInUse means that the ID belongs to another subnet, or to the leftovers of a deleted one.
	IDInUse State = "IDInUse"
	// Overlaps means that the prefix would create a new overlap with another subnet.
	Overlaps State = "Overlaps"
	// NetworkNotFound means that a server does not have the shared network.
	NetworkNotFound State = "NetworkNotFound"
	// OpaqueOption means that a change would erase an option whose content Kea does not return.
	OpaqueOption State = "OpaqueOption"
	// SettingsUnknown means that neither a server nor the status has the settings that the spec omits.
	SettingsUnknown State = "SettingsUnknown"
	// Refused means that Kea rejected the change, or that a check found it invalid.
	Refused State = "Refused"
	// Harmful means that the change would cost clients their service, given the current content of Kea.
	Harmful State = "Harmful"
)

// Info describes how a State appears in the resource's status.
type Info struct {
	// Reason is the reason of the Ready condition (apis/v1alpha1).
	Reason string
	// Remedy is appended to the message. It is empty if the message contains the remedy.
	Remedy string
	// Retried means that the state can end without a notification, so the resource is retried.
	Retried bool
}

var states = map[State]Info{
	Served:         {Reason: "Available"},
	Pending:        {Reason: "Unavailable"},
	AwaitingServer: {Reason: "AwaitingServer", Retried: true},
	HookMissing:    {Reason: "HookMissing"},
	NotAllowed:     {Reason: "NotAllowed", Remedy: "ask the administrator of the provider configuration to allow it in spec.access"},
	OwnedByAnother: {Reason: "OwnedByAnother"},
	AlreadyExists:  {Reason: "AlreadyExists"},
	Refused:        {Reason: "Refused"},
	IDsDiffer:      {Reason: "SubnetIDsDiffer"},
	IDInUse:        {Reason: "SubnetIDInUse", Retried: true},
	Overlaps:       {Reason: "SubnetOverlaps"},
	NetworkNotFound: {
		Reason:  "SharedNetworkNotFound",
		Remedy:  "add the network to the server's configuration, or correct spec.forProvider.sharedNetworkName",
		Retried: true,
	},
	Harmful: {Reason: "Refused", Retried: true},
	SettingsUnknown: {
		Reason:  "SettingsUnknown",
		Retried: true,
		Remedy:  "add the subnet to Kea again, or add the settings to spec.forProvider and then remove the annotation kea.crossplane.io/settings-in-kea",
	},
	OpaqueOption: {
		Reason: "OpaqueOption",
		Remedy: "a change would erase it: set its data in spec.forProvider.optionData, as hexadecimal digits with csvFormat: false, or remove it in Kea if no client needs it",
	},
}

// InfoOf returns the Info of a state, or the zero Info for an unknown state.
func InfoOf(s State) Info { return states[s] }

// States returns all states, for tests of the tables that must cover them.
func States() []State {
	out := make([]State, 0, len(states))
	for s := range states {
		out = append(out, s)
	}
	return out
}

// An Obstacle keeps the provider from writing a subnet until a user acts.
type Obstacle int

// Obstacles that other code reacts to. OtherObstacle stands for all the others.
const (
	NoObstacle Obstacle = iota
	NoAccess
	Unadopted
	OtherSubnet
	OtherObstacle
)

// reasons has a row for each reason of the Ready condition. Stored resources keep their reasons, so a row is
// never removed.
var reasons = map[string]Obstacle{
	"":                      NoObstacle,
	"Creating":              NoObstacle,
	"Unavailable":           NoObstacle,
	"Deleting":              NoObstacle,
	"Available":             NoObstacle,
	"AwaitingServer":        NoObstacle,
	"IgnoredByKea":          NoObstacle,
	"NotAllowed":            NoAccess,
	"AlreadyExists":         Unadopted,
	"SubnetIDInUse":         OtherSubnet,
	"SubnetIDsDiffer":       OtherSubnet,
	"SubnetOverlaps":        OtherSubnet,
	"HookMissing":           OtherObstacle,
	"OpaqueOption":          OtherObstacle,
	"OwnedByAnother":        OtherObstacle,
	"Refused":               OtherObstacle,
	"SettingsUnknown":       OtherObstacle,
	"SharedNetworkNotFound": OtherObstacle,
}

// ObstacleOf returns the obstacle that a stored reason of the Ready condition implies, and whether the reason
// has a row.
func ObstacleOf(reason string) (_ Obstacle, known bool) {
	o, known := reasons[reason]
	return o, known
}

// Reasons returns all reasons of the Ready condition, for the tests that must cover them.
func Reasons() []string { return slices.Sorted(maps.Keys(reasons)) }
