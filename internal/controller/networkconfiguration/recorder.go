// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
)

// Reasons of events about a NetworkConfiguration.
const (
	// reasonNetworkGuess means that the namespace has several NetworkNamespaces that may be meant. The
	// message says which one is used. Name one in spec.networkNamespaceName.
	reasonNetworkGuess event.Reason = "SeveralNetworkNamespaces"
	// reasonMisconfigured means that the NetworkConfiguration or its NetworkNamespace has to be corrected. The
	// message says what.
	reasonMisconfigured event.Reason = "Misconfigured"
	// reasonInvalidMAC means that the hardware address of an interface is not six bytes. Correct it.
	reasonInvalidMAC event.Reason = "InvalidHardwareAddress"
	// reasonDuplicate means that another NetworkConfiguration has the hardware address, in the same subnet.
	// Correct one of the two: the one that has the reservation keeps it.
	reasonDuplicate event.Reason = "DuplicateHardwareAddress"
	// reasonForeign means that a KeaReservation which is not this NetworkConfiguration's has the name of the
	// one to be created. Delete it, or create it under another name.
	reasonForeign event.Reason = "ForeignKeaReservation"
	// reasonCannotAct means that KeaReservations cannot be created, changed or deleted. The message has the
	// API server's answer.
	reasonCannotAct event.Reason = "CannotChangeKeaReservations"
	// reasonUnserved means that the NetworkNamespace names a DHCP server that the provider does not know, so
	// that the machine gets no reservation. If Kea serves the network, correct spec.ipAllocation.provider.
	reasonUnserved event.Reason = "UnknownDHCPServer"
	// reasonRemovalsHeld means that more KeaReservations than --max-removal-percent would have been removed
	// at once. Confirm it with the annotation kea.crossplane.io/confirm-removals, or take the change back.
	reasonRemovalsHeld event.Reason = "RemovalsHeld"
)

// eventsOf returns the warnings about the current state of a NetworkConfiguration. held is the message about removals
// that are held, if any are. There are no events about success: that is in the status, and an event for each machine
// would be a write for each.
func eventsOf(s *situation, p plan, held string, failed error) []event.Event {
	var out []event.Event
	warn := func(reason event.Reason, message string) {
		out = append(out, event.Warning(reason, errors.New(message)))
	}
	if held != "" {
		warn(reasonRemovalsHeld, held)
	}
	if p.assignment.unserved != "" {
		warn(reasonUnserved, p.assignment.unserved)
	}
	if !p.assignment.ours {
		return out
	}
	if p.assignment.guess != "" {
		warn(reasonNetworkGuess, p.assignment.guess)
	}
	if p.assignment.wrong != "" {
		warn(reasonMisconfigured, p.assignment.wrong)
	}
	for _, d := range devicesOf(s.nc) {
		if d.err != nil {
			warn(reasonInvalidMAC, d.err.Error())
		}
	}
	for _, mac := range macsOf(s.nc) {
		if b, ok := p.blocked[mac]; ok {
			warn(b.reason, b.message)
		}
	}
	if failed != nil {
		warn(reasonCannotAct, failed.Error())
	}
	return out
}
