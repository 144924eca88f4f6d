// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A Rival is another NetworkConfiguration that lists one of the same hardware addresses.
type Rival struct {
	Machine    *vitistack.NetworkConfiguration
	Assignment Assignment
	// Elsewhere lists the hardware addresses of Machine to which Assignment does not apply.
	Elsewhere []kea.Identifier
}

// An OtherChild is a KeaReservation that another NetworkConfiguration controls. The owner has been
// verified to exist in the same namespace, because anyone who can create KeaReservations can forge
// ownerReferences.
type OtherChild struct {
	Child

	Owner *vitistack.NetworkConfiguration
}

// OtherUser returns a message if another NetworkConfiguration takes precedence for a hardware
// address, and "" otherwise. Kea stores only one reservation per hardware address and subnet.
// keeper is this NetworkConfiguration's KeaReservation for the device, or nil. yield reports
// whether keeper must be deleted in favour of the other NetworkConfiguration.
//
// Precedence goes first to the NetworkConfiguration that has the address, then to one that has a
// KeaReservation, then to the oldest. A running machine therefore never loses its address, and the
// outcome is predictable.
func OtherUser(s *Situation, mac kea.Identifier, at *Target, keeper Child) (text string, yield bool) {
	if keeper != nil && PastOf(keeper).HasAddress {
		return "", false
	}
	first := s.FirstOther(at, mac)
	if first != nil && (keeper == nil || PastOf(first.Child).HasAddress) {
		wanted := s.wants(first.Owner, at, mac)
		return first.text(mac, wanted), wanted && keeper != nil
	}
	if keeper != nil {
		return "", false
	}
	if text, decided := s.ipv4Precedence(mac); decided {
		return text, false
	}
	if oldest := s.oldestRival(at, mac); oldest != nil && lifecycle.Older(oldest, s.Machine) {
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which is older: give each machine a unique MAC address",
			mac, oldest.Namespace, oldest.Name), false
	}
	return "", false
}

// FirstOther returns another NetworkConfiguration's KeaReservation for a device in a target, or
// nil. It prefers a KeaReservation that has the address.
func (s *Situation) FirstOther(at *Target, mac kea.Identifier) *OtherChild {
	var first *OtherChild
	for i, r := range s.Others {
		if HWAddressOf(r.Child) != mac || !InTarget(r.Child, at) {
			continue
		}
		if PastOf(r.Child).HasAddress {
			return &s.Others[i]
		}
		if first == nil {
			first = &s.Others[i]
		}
	}
	return first
}

// text returns the message for a device that c blocks. wanted reports whether c's owner still needs
// the reservation.
func (c *OtherChild) text(mac kea.Identifier, wanted bool) string {
	kind := KindOf(keareservation.Parse(c.Child).Family)
	switch {
	case !wanted:
		return fmt.Sprintf("%s is still used by %s %s of NetworkConfiguration %s: waiting for that %s to be deleted",
			mac, kind, lifecycle.Name(c), c.Owner.Name, kind)
	case PastOf(c.Child).HasAddress:
		return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has it reserved: give each machine a unique MAC address",
			mac, c.GetNamespace(), c.Owner.Name)
	}
	return fmt.Sprintf("%s belongs to NetworkConfiguration %s/%s, which has a %s for it: give each machine a unique MAC address",
		mac, c.GetNamespace(), c.Owner.Name, kind)
}

// wants reports whether a NetworkConfiguration is a rival for a device in a target.
func (s *Situation) wants(nc *vitistack.NetworkConfiguration, at *Target, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.Rivals, func(r Rival) bool { return r.Machine.UID == nc.UID && r.wants(at, mac) })
}

// oldestRival returns the oldest rival for a device in a target, or nil.
func (s *Situation) oldestRival(at *Target, mac kea.Identifier) *vitistack.NetworkConfiguration {
	var first *vitistack.NetworkConfiguration
	for _, r := range s.Rivals {
		if !r.wants(at, mac) {
			continue
		}
		if first == nil || lifecycle.Older(r.Machine, first) {
			first = r.Machine
		}
	}
	return first
}

// wants reports whether a rival needs a reservation for the same device in the same target.
func (r Rival) wants(at *Target, mac kea.Identifier) bool {
	if !r.Assignment.Ours || meta.WasDeleted(r.Machine) {
		return false
	}
	target := r.Assignment.Target
	sameTarget := target != nil && target.Subnet == at.Subnet && target.Config == at.Config
	if !sameTarget {
		return false
	}
	return slices.Contains(MACsOf(r.Machine), mac) && !slices.Contains(r.Elsewhere, mac)
}

// IsContested reports whether another NetworkConfiguration wants the same device in a
// KeaReservation's subnet. It ignores provider configurations, because two of them may point to the
// same Kea server.
func (s *Situation) IsContested(r Child, mac kea.Identifier) bool {
	return slices.ContainsFunc(s.Rivals, func(other Rival) bool {
		at := other.Assignment.Target
		return at != nil && at.Subnet == AddressesOf(r).Subnet && other.wants(at, mac)
	})
}
