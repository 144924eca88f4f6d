// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// VitiStack contains VitiStack's objects in a cluster.
type VitiStack interface {
	Machines() []*vitistack.NetworkConfiguration
	Networks(namespace string) []vitistack.NetworkNamespace
}

// IsManaged reports whether Kea uses a reservation of an existing resource for the machine.
func (r *Report) IsManaged() bool {
	isManaged := func(h Reservation) bool { return h.Used && h.Owner != nil && h.Owner.HeldUntil.IsZero() }
	for _, d := range r.Devices {
		for _, a := range d.Answers {
			if slices.ContainsFunc(a.Reservations, isManaged) {
				return true
			}
		}
	}
	return false
}

// NoteMachines notes why the provider skips the NetworkConfigurations that a question concerns. If the question
// names a NetworkConfiguration, it also notes the MAC addresses.
func (r *Report) NoteMachines(q Question, stack VitiStack, policy expand.Policy) {
	isExplained := func(mac kea.Identifier) bool {
		return mac == q.Device || slices.ContainsFunc(r.Devices, func(d Device) bool { return d.Identifier == mac.String() })
	}
	for _, nc := range stack.Machines() {
		if lifecycle.Name(nc) != q.Owner && !slices.ContainsFunc(expand.MACsOf(nc), isExplained) {
			continue
		}
		if cause := policy.SkipCause(nc, stack.Networks(nc.Namespace)); cause != "" {
			r.note("The provider skips NetworkConfiguration %s: %s.", lifecycle.Name(nc), cause)
		}
		if lifecycle.Name(nc) == q.Owner {
			for _, mac := range expand.MACsOf(nc) {
				r.note("NetworkConfiguration %s has the MAC address %s.", q.Owner, mac)
			}
		}
	}
}

// NoteUnreadMachines notes that the NetworkConfigurations could not be read. Kea's answer is still complete.
func (r *Report) NoteUnreadMachines(err error) {
	r.note("Cannot check whether the provider skips a NetworkConfiguration of this machine: %v", err)
}
