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

// controls reports whether a NetworkConfiguration controls a KeaReservation. It compares UIDs
// because names can be reused. Owners are always in the same namespace, so a reference from another
// namespace is forged.
func controls(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	c := metav1.GetControllerOf(r)
	return c != nil && c.UID == nc.UID && r.Namespace == nc.Namespace
}

// orphanOf reports whether a KeaReservation was created for a NetworkConfiguration of this name but
// no longer has a controller. This happens after a deletion with --cascade=orphan, or a restore
// from a backup without owner references.
func orphanOf(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	return metav1.GetControllerOf(r) == nil && r.Namespace == nc.Namespace && r.Labels[labelNetworkConfiguration] == labelValue(nc.Name)
}

// controllerOf returns the name of the NetworkConfiguration in a KeaReservation's controller
// reference. That NetworkConfiguration may not exist.
func controllerOf(r *v1alpha1.KeaReservation) (string, bool) {
	c := metav1.GetControllerOf(r)
	if c == nil || c.Kind != vitistack.NetworkConfigurationKind {
		return "", false
	}
	gv, err := schema.ParseGroupVersion(c.APIVersion)
	return c.Name, err == nil && gv.Group == vitistack.GroupVersion.Group
}

// isNamesake reports whether a KeaReservation belongs to an earlier NetworkConfiguration of the
// same name, for example after a restore from a backup.
func isNamesake(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation) bool {
	name, ok := controllerOf(r)
	return ok && name == nc.Name && r.Namespace == nc.Namespace && !controls(nc, r)
}

// upToDate reports whether a KeaReservation has the desired subnet and metadata.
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

// hwAddressOf returns a KeaReservation's hardware address in canonical form, or the zero value if
// it is invalid.
func hwAddressOf(r *v1alpha1.KeaReservation) kea.Identifier {
	mac, err := kea.ParseHWAddress(r.Spec.ForProvider.HWAddress)
	if err != nil {
		return kea.Identifier{}
	}
	return mac
}

// copies are a NetworkConfiguration's KeaReservations for one device. There is normally one. While
// a machine moves to another network or provider configuration, there is one in each target,
// because the machine keeps its old address until it gets a new one.
type copies struct {
	// current is the KeaReservation in the desired target, or nil. It may still need to be adopted
	// or to have its subnet updated.
	current *v1alpha1.KeaReservation

	// duplicates are further KeaReservations in the desired target that do not hold the address.
	duplicates []*v1alpha1.KeaReservation

	// old are the KeaReservations in other targets that are not being deleted.
	old []*v1alpha1.KeaReservation
}

// copiesOf returns the KeaReservations of a device. It identifies them by controller, hardware
// address and target, not by name.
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

// byPrecedence sorts the KeaReservations of one device: those that hold the address first, then
// from oldest to newest.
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

// inTarget reports whether a KeaReservation uses a target's provider configuration and either is in
// the target's subnet or can be updated to it.
func inTarget(r *v1alpha1.KeaReservation, at *target) bool {
	if connection.RefOf(r) != at.config {
		return false
	}
	return r.Spec.ForProvider.Subnet == at.subnet || fits(r, at)
}

// fits reports whether validation allows a KeaReservation's subnet to change to a target's subnet.
// The new prefix must contain the pinned address or, if there is none, the old prefix.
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
	// A /31 or /32 has no network or broadcast address.
	return to.Contains(address) && (to.Bits() > 30 || address != to.Addr() && address != kea.LastAddress(to))
}

// holds reports whether Kea has reserved an address for a KeaReservation, according to its status.
// The status is kept while Kea is unreachable. While the subnet is missing, an address in the status
// is only a record for a later restore.
func holds(r *v1alpha1.KeaReservation) bool {
	reason := r.GetCondition(xpv2.TypeReady).Reason
	return isReady(r) || r.Status.AtProvider.IPAddress != "" && reason != v1alpha1.ReasonOwnedByAnother && reason != v1alpha1.ReasonSubnetNotFound
}

// isReady reports whether the device has its address reserved.
func isReady(r *v1alpha1.KeaReservation) bool {
	return r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
}

// mayHaveAddress reports whether a KeaReservation shows any address for its device: pinned,
// reserved or leased.
func mayHaveAddress(r *v1alpha1.KeaReservation) bool {
	return r.Spec.ForProvider.IPAddress != "" || r.Status.AtProvider.IPAddress != "" || r.Status.AtProvider.Lease != nil
}
