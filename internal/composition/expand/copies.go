// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Controls reports whether a NetworkConfiguration controls a KeaReservation. It compares UIDs
// because names can be reused. Owners are always in the same namespace, so a reference from another
// namespace is forged.
func Controls(nc *vitistack.NetworkConfiguration, r Child) bool {
	c := metav1.GetControllerOf(r)
	return c != nil && c.UID == nc.UID && r.GetNamespace() == nc.Namespace
}

// OrphanOf reports whether a KeaReservation was created for a NetworkConfiguration of this name but
// no longer has a controller. This happens after a deletion with --cascade=orphan, or a restore
// from a backup without owner references.
func OrphanOf(nc *vitistack.NetworkConfiguration, r Child) bool {
	return metav1.GetControllerOf(r) == nil &&
		r.GetNamespace() == nc.Namespace &&
		r.GetLabels()[LabelNetworkConfiguration] == LabelValue(nc.Name)
}

// ControllerOf returns the name of the NetworkConfiguration in a KeaReservation's controller
// reference. That NetworkConfiguration may not exist.
func ControllerOf(r Child) (string, bool) {
	c := metav1.GetControllerOf(r)
	if c == nil || c.Kind != vitistack.NetworkConfigurationKind {
		return "", false
	}
	gv, err := schema.ParseGroupVersion(c.APIVersion)
	return c.Name, err == nil && gv.Group == vitistack.GroupVersion.Group
}

// IsNamesake reports whether a KeaReservation belongs to an earlier NetworkConfiguration of the
// same name, for example after a restore from a backup.
func IsNamesake(nc *vitistack.NetworkConfiguration, r Child) bool {
	name, ok := ControllerOf(r)
	if !ok {
		return false
	}
	namesMachine := name == nc.Name && r.GetNamespace() == nc.Namespace
	return namesMachine && !Controls(nc, r)
}

// upToDate reports whether a KeaReservation has the desired subnet and metadata.
func upToDate(r Child, nc *vitistack.NetworkConfiguration, at *Target) bool {
	for k, v := range LabelsOf(nc, at) {
		if r.GetLabels()[k] != v {
			return false
		}
	}
	c := metav1.GetControllerOf(r)
	if c == nil || c.UID != nc.UID {
		return false
	}
	if ptr.Deref(c.BlockOwnerDeletion, true) {
		return false // See ControllerRef.
	}
	return keareservation.Parse(r).HasExternalName() && AddressesOf(r).Subnet == at.Subnet
}

// Copies are a NetworkConfiguration's KeaReservations for one device. There is normally one. While
// a machine moves to another network or provider configuration, there is one in each target,
// because the machine keeps its old address until it gets a new one.
type Copies struct {
	// Current is the KeaReservation in the desired target, or nil. It may still need to be adopted
	// or to have its subnet updated.
	Current Child

	// Duplicates are further KeaReservations in the desired target that do not have the address.
	Duplicates []Child

	// Old are the KeaReservations in other targets, or with another identifier, that are not being
	// deleted.
	Old []Child
}

// copiesOf returns the KeaReservations of a device. It identifies them by controller, hardware
// address and target, not by name.
func copiesOf(s *Situation, mac kea.Identifier, at *Target) Copies {
	var out Copies
	var here []Child
	for _, r := range slices.Concat(s.Owned, s.Orphans) {
		if HWAddressOf(r) != mac || meta.WasDeleted(r) {
			continue
		}
		owned := Controls(s.Machine, r)
		if !owned && !OrphanOf(s.Machine, r) {
			continue
		}
		switch {
		case s.IsWanted(r, at):
			here = append(here, r)
		case owned:
			out.Old = append(out.Old, r)
		}
	}
	ByPrecedence(here)
	for i, r := range here {
		switch {
		case i == 0:
			out.Current = r
		case Controls(s.Machine, r) && !PastOf(r).HasAddress:
			out.Duplicates = append(out.Duplicates, r)
		}
	}
	return out
}

// IsWanted reports whether a KeaReservation is in a target and has the identifier that its device
// needs there.
func (s *Situation) IsWanted(r Child, at *Target) bool {
	if !InTarget(r, at) {
		return false
	}
	return s.IPv6 == nil || IdentifierOf(r) == s.identifierFor(HWAddressOf(r), at)
}

// predecessors returns a device's KeaReservations in a target that are being deleted or await
// garbage collection. They hand their reservation over to the device's next KeaReservation.
func (s *Situation) predecessors(mac kea.Identifier, at *Target) []Child {
	var out []Child
	for _, r := range slices.Concat(s.Owned, s.Orphans, s.Namesakes) {
		if HWAddressOf(r) == mac && InTarget(r, at) && s.isLeaving(r) {
			out = append(out, r)
		}
	}
	return out
}

// isLeaving reports whether a KeaReservation is being deleted or awaits garbage collection.
func (s *Situation) isLeaving(r Child) bool {
	return meta.WasDeleted(r) || IsNamesake(s.Machine, r)
}

// ByPrecedence sorts the KeaReservations of one device: those that have the address first, then
// from oldest to newest.
func ByPrecedence(rs []Child) {
	slices.SortFunc(rs, func(a, b Child) int {
		switch {
		case PastOf(a).HasAddress != PastOf(b).HasAddress:
			if PastOf(a).HasAddress {
				return -1
			}
			return 1
		case lifecycle.Older(a, b):
			return -1
		}
		return 1
	})
}

// InTarget reports whether a KeaReservation uses a target's provider configuration and either is in
// the target's subnet or can be updated to it.
func InTarget(r Child, at *Target) bool {
	if connection.RefOf(r) != at.Config {
		return false
	}
	return AddressesOf(r).Subnet == at.Subnet || fits(r, at)
}

// fits reports whether validation allows a KeaReservation's subnet to change to a target's subnet.
// The new prefix must contain the pinned address or, if there is none, the old prefix.
func fits(r Child, at *Target) bool {
	addresses := AddressesOf(r)
	from, errFrom := netip.ParsePrefix(addresses.Subnet)
	to, err := netip.ParsePrefix(at.Subnet)
	if errFrom != nil || err != nil {
		return false
	}
	if len(addresses.Pinned) == 0 {
		return to.Bits() <= from.Bits() && to.Contains(from.Addr())
	}
	return !slices.ContainsFunc(addresses.Pinned, func(text string) bool { return !isHostAddress(text, to) })
}

// isHostAddress reports whether a device in a subnet can have an address.
func isHostAddress(text string, subnet netip.Prefix) bool {
	address, err := netip.ParseAddr(text)
	if err != nil || !subnet.Contains(address) {
		return false
	}
	// Only an IPv4 subnet that is larger than a /31 has a network and a broadcast address.
	if address.Is6() || subnet.Bits() > 30 {
		return true
	}
	return address != subnet.Addr() && address != kea.LastAddress(subnet)
}

// PastOf returns the past of a KeaReservation.
func PastOf(r Child) keareservation.Past { return keareservation.Parse(r).Past() }

// IsReady reports whether the device has its address reserved.
func IsReady(r Child) bool {
	return r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// MayHaveAddress reports whether a KeaReservation shows any address for its device: pinned,
// reserved or leased.
func MayHaveAddress(r Child) bool {
	a := AddressesOf(r)
	return len(a.Pinned) > 0 || len(a.Reserved) > 0 || a.Lease != ""
}

// isInUse reports whether a KeaReservation may have an address, or a reservation with only other settings, such as
// a hostname. The status may not show such a reservation while Kea lacks the prefix in the spec.
func isInUse(r Child) bool { return MayHaveAddress(r) || PastOf(r).MayExist }

// targetOf returns the subnet and the provider configuration of a KeaReservation, for messages.
func targetOf(r Child) *Target {
	return &Target{Subnet: AddressesOf(r).Subnet, Config: connection.RefOf(r)}
}
