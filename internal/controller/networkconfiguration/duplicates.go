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

// A rival is another NetworkConfiguration that names one of the same hardware addresses, together
// with its assignment.
type rival struct {
	nc         *vitistack.NetworkConfiguration
	assignment assignment
}

// An otherChild is a KeaReservation that another NetworkConfiguration controls.
// That one exists, in the same namespace: anyone who may create KeaReservations
// can write what they like into ownerReferences.
type otherChild struct {
	*v1alpha1.KeaReservation

	owner *vitistack.NetworkConfiguration
}

// otherUser says which other NetworkConfiguration has the hardware address of a device, so that the device gets no
// KeaReservation here; "" if none has it. yield reports whether the keeper, which does not hold the address, is to
// go in favour of that one. Kea keeps one reservation for each hardware address and subnet.
//
// Who holds the address keeps it, then who has a KeaReservation for it, then the
// oldest: nothing is taken from a machine that runs, and for the others the outcome
// can be explained.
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
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which is older: waiting until it is free", mac, oldest.Namespace, oldest.Name), false
	}
	return "", false
}

// firstOther returns another NetworkConfiguration's KeaReservation for a device in a
// place, one that holds the address if there is one; nil if there is none.
func (s *situation) firstOther(at *target, mac kea.Identifier) *otherChild {
	var first *otherChild
	for i, r := range s.others {
		if hwAddressOf(r.KeaReservation) == mac && inTarget(r.KeaReservation, at) && (first == nil || holds(r.KeaReservation) && !holds(first.KeaReservation)) {
			first = &s.others[i]
		}
	}
	return first
}

// text says that the child is in the way of another one for the same device.
func (c *otherChild) text(mac kea.Identifier, wanted bool) string {
	switch {
	case !wanted:
		return fmt.Sprintf("%s still has KeaReservation %s/%s of NetworkConfiguration %s: waiting until that is gone", mac, c.Namespace, c.Name, c.owner.Name)
	case holds(c.KeaReservation):
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has it reserved: waiting until it is free", mac, c.Namespace, c.owner.Name)
	}
	return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has a KeaReservation for it: waiting until it is free", mac, c.Namespace, c.owner.Name)
}

// wants reports whether a NetworkConfiguration is a rival for a device in a target.
func (s *situation) wants(nc *vitistack.NetworkConfiguration, at *target, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.rivals, func(r rival) bool { return r.nc.UID == nc.UID && r.wants(at, mac) })
}

// oldestRival returns the oldest rival for a device in a target; nil if there is none.
func (s *situation) oldestRival(at *target, mac kea.Identifier) *vitistack.NetworkConfiguration {
	var first *vitistack.NetworkConfiguration
	for _, r := range s.rivals {
		if r.wants(at, mac) && (first == nil || lifecycle.Older(r.nc, first)) {
			first = r.nc
		}
	}
	return first
}

// wants reports whether a rival is to have a reservation for the same device in
// the same place.
func (r rival) wants(at *target, mac kea.Identifier) bool {
	p := r.assignment.target
	return r.assignment.ours && p != nil && !meta.WasDeleted(r.nc) &&
		p.subnet == at.subnet && p.config == at.config && slices.Contains(macsOf(r.nc), mac)
}

// isContested reports whether another NetworkConfiguration wants the same device in the subnet of a
// KeaReservation, through whatever provider configuration: two of these may be one Kea.
func (s *situation) isContested(r *v1alpha1.KeaReservation, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.rivals, func(other rival) bool {
		at := other.assignment.target
		return at != nil && at.subnet == r.Spec.ForProvider.Subnet && other.wants(at, mac)
	})
}
