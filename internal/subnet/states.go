// SPDX-License-Identifier: Apache-2.0

package subnet

// State is how a subnet stands, over all servers.
type State string

// States of a subnet.
const (
	// Served means that every server that can be asked has it as wanted.
	Served State = "Served"
	// Pending means that the plan has steps that lead to Served.
	Pending State = "Pending"
	// AwaitingServer means that it would have steps, and that a server which works with its partner cannot be asked.
	AwaitingServer State = "AwaitingServer"
	// HookMissing means that a server cannot change its subnets.
	HookMissing State = "HookMissing"
	// NotAllowed means that the resource may not make the subnet, or not take over the one that is there.
	NotAllowed State = "NotAllowed"
	// OwnedByAnother means that the subnet is marked as another resource's.
	OwnedByAnother State = "OwnedByAnother"
	// IDsDiffer means that servers have it under different ids, or under another one than is asked for.
	IDsDiffer State = "IDsDiffer"
	// IDInUse means that its id is that of another subnet, or that there is something left of a former one.
	IDInUse State = "IDInUse"
	// Overlaps means that another subnet has some of its addresses.
	Overlaps State = "Overlaps"
	// NetworkNotFound means that a server does not have the shared network.
	NetworkNotFound State = "NetworkNotFound"
	// OpaqueOption means that it has an option whose content Kea does not return, and which a change would erase.
	OpaqueOption State = "OpaqueOption"
	// Refused means that Kea refused to write the subnet, or would refuse to start with it.
	Refused State = "Refused"
)

// Info is the meaning of a State outside this package.
type Info struct {
	// Reason of the Ready condition (apis/v1alpha1).
	Reason string
	// Remedy for the user, to follow the message; empty if the message has it.
	Remedy string
	// Retried means that no change in Kea that the provider hears of ends the state: it must look again.
	Retried bool
}

var states = map[State]Info{
	Served:         {Reason: "Available"},
	Pending:        {Reason: "Unavailable"},
	AwaitingServer: {Reason: "AwaitingServer", Retried: true},
	HookMissing:    {Reason: "HookMissing"},
	NotAllowed:     {Reason: "NotAllowed", Remedy: "ask the administrator of the provider configuration to allow it in spec.access"},
	OwnedByAnother: {Reason: "OwnedByAnother"},
	Refused:        {Reason: "Refused"},
	IDsDiffer:      {Reason: "SubnetIDsDiffer"},
	IDInUse:        {Reason: "SubnetIDInUse", Retried: true},
	Overlaps:       {Reason: "SubnetOverlaps", Remedy: "Kea would serve the clients of both by one of them: choose another prefix, or remove that subnet"},
	NetworkNotFound: {
		Reason: "SharedNetworkNotFound", Remedy: "add it to the configuration of the server, or correct spec.forProvider.sharedNetworkName", Retried: true,
	},
	OpaqueOption: {Reason: "OpaqueOption", Remedy: "a change would erase it: set its data in spec.forProvider.optionData, or remove it in Kea"},
}

// InfoOf returns the meaning of a state; the zero Info for one that does not exist.
func InfoOf(s State) Info { return states[s] }

// Blocks reports whether a resource with this reason of the Ready condition stays so until a user does something.
func Blocks(reason string) bool {
	for s, info := range states {
		if info.Reason == reason && s != Served && s != Pending && s != AwaitingServer {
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
