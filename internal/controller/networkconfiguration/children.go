// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// controls reports whether a NetworkConfiguration controls a KeaReservation. It
// compares UIDs: there may have been another one of the same name. An owner is in
// the same namespace; a reference from another one is forged.
func controls(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	c := metav1.GetControllerOf(r)
	return c != nil && c.UID == nc.UID && r.Namespace == nc.Namespace
}

// orphanOf reports whether a KeaReservation was made for a NetworkConfiguration of
// this name and has no controller any more: that was deleted with
// --cascade=orphan, or the KeaReservation was restored from a backup without owners.
func orphanOf(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	return metav1.GetControllerOf(r) == nil && r.Namespace == nc.Namespace && r.Labels[labelNetworkConfiguration] == labelValue(nc.Name)
}

// controllerOf returns the name of the NetworkConfiguration that controls a
// KeaReservation, by its owner reference. There may be no such object.
func controllerOf(r *v1alpha1.KeaReservation) (string, bool) {
	c := metav1.GetControllerOf(r)
	if c == nil || c.Kind != vitistack.NetworkConfigurationKind {
		return "", false
	}
	gv, err := schema.ParseGroupVersion(c.APIVersion)
	return c.Name, err == nil && gv.Group == vitistack.GroupVersion.Group
}

// isNamesake reports whether a KeaReservation was made for an earlier NetworkConfiguration of the same name,
// such as that of a backup.
func isNamesake(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	name, ok := controllerOf(r)
	return ok && name == nc.Name && r.Namespace == nc.Namespace && !controls(nc, r)
}

// upToDate reports whether a KeaReservation has the wanted subnet and metadata.
func upToDate(r *v1alpha1.KeaReservation, nc *vitistack.NetworkConfiguration, at *target, mac kea.Identifier) bool {
	for k, v := range labelsOf(nc, at) {
		if r.Labels[k] != v {
			return false
		}
	}
	c := metav1.GetControllerOf(r)
	return c != nil && c.UID == nc.UID && !ptr.Deref(c.BlockOwnerDeletion, true) &&
		meta.GetExternalName(r) == mac.String() && r.Spec.ForProvider.Subnet == at.subnet
}

// hwAddressOf returns a KeaReservation's hardware address in canonical form, or ""
// if it is invalid.
func hwAddressOf(r *v1alpha1.KeaReservation) kea.Identifier {
	mac, err := kea.ParseHWAddress(r.Spec.ForProvider.HWAddress)
	if err != nil {
		return kea.Identifier{}
	}
	return mac
}

// copies are the KeaReservations that a NetworkConfiguration has for one device: one as a rule. While a
// machine moves to another network or provider configuration there is one in each place, as it has its
// address in the old one until it has one in the new one.
type copies struct {
	// current is the one in the wanted target; nil if there is none. It may be an orphan that is to be
	// adopted, and its subnet one that is to be changed to the wanted one.
	current *v1alpha1.KeaReservation

	// duplicates are others in the same place, which do not hold the address.
	duplicates []*v1alpha1.KeaReservation

	// old are those in other places that are not being deleted.
	old []*v1alpha1.KeaReservation
}

// copiesOf returns the KeaReservations of a device. They are known by their
// controller, hardware address and target, and not by their names.
func copiesOf(s *situation, mac kea.Identifier, at *target) copies {
	var out copies
	var here []*v1alpha1.KeaReservation
	for _, r := range slices.Concat(s.owned, s.orphans) {
		owned := controls(s.nc, r)
		switch {
		case hwAddressOf(r) != mac || !owned && !orphanOf(s.nc, r):
		case !inTarget(r, at):
			if owned && !meta.WasDeleted(r) {
				out.old = append(out.old, r)
			}
		case !meta.WasDeleted(r):
			here = append(here, r)
		}
	}
	byPrecedence(here)
	for i, r := range here {
		switch {
		case i == 0:
			out.current = r
		case controls(s.nc, r) && !holds(r):
			out.duplicates = append(out.duplicates, r)
		}
	}
	return out
}

// byPrecedence sorts KeaReservations of one device: first those that hold its
// address, then the older ones.
func byPrecedence(rs []*v1alpha1.KeaReservation) {
	slices.SortFunc(rs, func(a, b *v1alpha1.KeaReservation) int {
		switch {
		case holds(a) != holds(b):
			if holds(a) {
				return -1
			}
			return 1
		case lifecycle.Older(a, b):
			return -1
		}
		return 1
	})
}

// inTarget reports whether a KeaReservation is in the subnet and the Kea of a target, or can be: the API lets
// its subnet be changed to a prefix that contains its address, or the former prefix where it has none.
func inTarget(r *v1alpha1.KeaReservation, at *target) bool {
	if connection.RefOf(r) != at.config {
		return false
	}
	return r.Spec.ForProvider.Subnet == at.subnet || fits(r, at)
}

// fits reports whether a KeaReservation's subnet can be changed to that of a target.
func fits(r *v1alpha1.KeaReservation, at *target) bool {
	from, errFrom := netip.ParsePrefix(r.Spec.ForProvider.Subnet)
	to, err := netip.ParsePrefix(at.subnet)
	if errFrom != nil || err != nil {
		return false
	}
	address, err := netip.ParseAddr(r.Spec.ForProvider.IPAddress)
	if err != nil {
		return to.Bits() <= from.Bits() && to.Contains(from.Addr())
	}
	// In a /31 and a /32 each address is a host's.
	return to.Contains(address) && (to.Bits() > 30 || address != to.Addr() && address != kea.LastAddress(to))
}

// holds reports whether Kea has a device's address reserved for a KeaReservation,
// as far as is known: while Kea cannot be reached, its status stays.
func holds(r *v1alpha1.KeaReservation) bool {
	return isReady(r) || r.Status.AtProvider.IPAddress != "" && r.GetCondition(xpv2.TypeReady).Reason != v1alpha1.ReasonOwnedByAnother
}

// isReady reports whether the device has its address reserved.
func isReady(r *v1alpha1.KeaReservation) bool {
	return r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// mayHaveAddress reports whether a device may have an address that a KeaReservation knows of.
func mayHaveAddress(r *v1alpha1.KeaReservation) bool {
	return r.Spec.ForProvider.IPAddress != "" || r.Status.AtProvider.IPAddress != "" || r.Status.AtProvider.Lease != nil
}
