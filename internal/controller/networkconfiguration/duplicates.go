// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// A rival is another NetworkConfiguration that lists one of the same hardware addresses.
type rival struct {
	nc         *vitistack.NetworkConfiguration
	assignment assignment
}

// An otherChild is a KeaReservation that another NetworkConfiguration controls. The owner has been
// verified to exist in the same namespace, because anyone who can create KeaReservations can forge
// ownerReferences.
type otherChild struct {
	*v1alpha1.KeaReservation

	owner *vitistack.NetworkConfiguration
}

// otherUser returns a message if another NetworkConfiguration takes precedence for a hardware
// address, and "" otherwise. Kea stores only one reservation per hardware address and subnet.
// keeper is this NetworkConfiguration's KeaReservation for the device, or nil. yield reports
// whether keeper must be deleted in favour of the other NetworkConfiguration.
//
// Precedence goes first to the NetworkConfiguration that holds the address, then to one that has a
// KeaReservation, then to the oldest. A running machine therefore never loses its address, and the
// outcome is predictable.
func otherUser(s *situation, mac kea.Identifier, at *target, keeper *v1alpha1.KeaReservation) (text string, yield bool) {
	if keeper != nil && holds(keeper) {
		return "", false
	}
	first := s.firstOther(at, mac)
	if first != nil && (keeper == nil || holds(first.KeaReservation)) {
		wanted := s.wants(first.owner, at, mac)
		return first.text(mac, wanted), wanted && keeper != nil
	}
	if oldest := s.oldestRival(at, mac); keeper == nil && oldest != nil && lifecycle.Older(oldest, s.nc) {
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which is older: give each machine a unique MAC address", mac, oldest.Namespace, oldest.Name), false
	}
	return "", false
}

// firstOther returns another NetworkConfiguration's KeaReservation for a device in a target, or
// nil. It prefers a KeaReservation that holds the address.
func (s *situation) firstOther(at *target, mac kea.Identifier) *otherChild {
	var first *otherChild
	for i, r := range s.others {
		if hwAddressOf(r.KeaReservation) == mac && inTarget(r.KeaReservation, at) && (first == nil || holds(r.KeaReservation) && !holds(first.KeaReservation)) {
			first = &s.others[i]
		}
	}
	return first
}

// text returns the message for a device that c blocks. wanted reports whether c's owner still needs
// the reservation.
func (c *otherChild) text(mac kea.Identifier, wanted bool) string {
	switch {
	case !wanted:
		return fmt.Sprintf("%s is still used by KeaReservation %s/%s of NetworkConfiguration %s: waiting for that KeaReservation to be deleted", mac, c.Namespace, c.Name, c.owner.Name)
	case holds(c.KeaReservation):
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has it reserved: give each machine a unique MAC address", mac, c.Namespace, c.owner.Name)
	}
	return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has a KeaReservation for it: give each machine a unique MAC address", mac, c.Namespace, c.owner.Name)
}

// wants reports whether a NetworkConfiguration is a rival for a device in a target.
func (s *situation) wants(nc *vitistack.NetworkConfiguration, at *target, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.rivals, func(r rival) bool { return r.nc.UID == nc.UID && r.wants(at, mac) })
}

// oldestRival returns the oldest rival for a device in a target, or nil.
func (s *situation) oldestRival(at *target, mac kea.Identifier) *vitistack.NetworkConfiguration {
	var first *vitistack.NetworkConfiguration
	for _, r := range s.rivals {
		if r.wants(at, mac) && (first == nil || lifecycle.Older(r.nc, first)) {
			first = r.nc
		}
	}
	return first
}

// wants reports whether a rival needs a reservation for the same device in the same target.
func (r rival) wants(at *target, mac kea.Identifier) bool {
	p := r.assignment.target
	return r.assignment.ours && p != nil && !meta.WasDeleted(r.nc) &&
		p.subnet == at.subnet && p.config == at.config && slices.Contains(macsOf(r.nc), mac)
}

// isContested reports whether another NetworkConfiguration wants the same device in a
// KeaReservation's subnet. It ignores provider configurations, because two of them may point to the
// same Kea server.
func (s *situation) isContested(r *v1alpha1.KeaReservation, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.rivals, func(other rival) bool {
		at := other.assignment.target
		return at != nil && at.subnet == r.Spec.ForProvider.Subnet && other.wants(at, mac)
	})
}
