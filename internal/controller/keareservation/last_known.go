// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// lastKnown is the state of a KeaReservation at its last observation, according to its status and
// annotations.
type lastKnown struct {
	// allowed means that the resource was allowed to use its subnet.
	allowed bool
	// reserved means that Kea held the reservation for this resource, so a deletion removes it even
	// without a marker. It is false if the resource was never Ready or observed another owner's
	// reservation.
	reserved bool
	// drifts means that a difference in Kea is drift and is repaired, even after a failed repair, a
	// refusal or an address conflict. Otherwise, changing the address of an existing reservation requires
	// the adopt annotation.
	drifts bool
	// noAddress means that Kea held a reservation without an address for the resource.
	noAddress bool
	// createFailed means that the last create failed.
	createFailed bool
}

func lastKnownOf(mg *Reservation) lastKnown {
	p, ready := &mg.Status, mg.GetCondition(xpv2.TypeReady)
	// A server with the subnet had a conflicting reservation, which was left unchanged.
	blocked := slices.ContainsFunc(p.Servers, func(s v1alpha1.ServerObservation) bool {
		return s.State == v1alpha1.ServerStateBlocked && s.SubnetID != nil
	})
	out := lastKnown{
		allowed:      ready.Reason != v1alpha1.ReasonNotAllowed,
		reserved:     len(p.Addresses) > 0 && (ready.Status == corev1.ConditionTrue || ready.Reason == xpv2.ReasonDeleting) && !blocked,
		noAddress:    lacksLease(mg) && wasInKea(mg),
		createFailed: mg.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse && !meta.GetExternalCreatePending(mg).IsZero(),
	}
	switch ready.Reason {
	case xpv2.ReasonUnavailable, v1alpha1.ReasonAddressConflict, v1alpha1.ReasonRefused, v1alpha1.ReasonIgnoredByKea, v1alpha1.ReasonWouldLoseAddress:
		out.drifts = len(p.Addresses) > 0
	default:
		out.drifts = out.reserved
	}
	return out
}

// lacksLease reports whether the resource waited for a lease at its last observation.
func lacksLease(mg *Reservation) bool {
	return decide.State(mg.GetCondition(xpv2.TypeReady).Reason).LacksLease()
}

// creationStateOf returns how far the creation has progressed. The finalizer is no evidence, because
// the KeaReservations of a NetworkConfiguration are created with it.
func creationStateOf(mg *Reservation) lifecycle.CreationState {
	switch {
	case wasInKea(mg):
		return lifecycle.Created
	case hasBegun(mg):
		return lifecycle.CreationStarted
	case len(mg.Addresses) > 0, !meta.GetExternalCreatePending(mg).IsZero():
		return lifecycle.MaybeCreated
	default:
		return lifecycle.NotCreated
	}
}

// wasInKea reports whether Kea had the reservation, with or without an address, when it was last observed.
func wasInKea(mg *Reservation) bool {
	p := &mg.Status
	return len(p.Addresses) > 0 || p.HWAddress != "" || p.Identifier != nil
}

// hasBegun reports whether a create is known to have started. The external-create-pending annotation
// is evidence of that, unless the KeaReservation was created with the annotation.
func hasBegun(mg *Reservation) bool {
	return !meta.GetExternalCreatePending(mg).IsZero() && (!isFromLease(mg) || !neverReserved(mg))
}

// isFromLease reports whether the provider created a KeaReservation with the address of the device's
// lease. A KeaReservation that was restored from a backup has the reserved address instead.
func isFromLease(mg *Reservation) bool {
	return mg.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress] != "" && !lifecycle.IsRestored(mg)
}

// hasExpectedAddress reports whether the provider copied the address in the spec from a lease and has
// not reserved it yet. Such an address is not user input.
func hasExpectedAddress(mg *Reservation) bool {
	return isFromLease(mg) && neverReserved(mg) && len(mg.Addresses) == 1 && firstText(mg.Addresses) == mg.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress]
}

// neverReserved reports whether nothing has been reserved yet, according to the status.
func neverReserved(mg *Reservation) bool {
	switch mg.GetCondition(xpv2.TypeReady).Reason {
	case "", xpv2.ReasonCreating, v1alpha1.ReasonAwaitingLease, v1alpha1.ReasonNoFreeAddress, v1alpha1.ReasonAwaitingServer,
		v1alpha1.ReasonNoLeaseToPin, v1alpha1.ReasonOtherReservation, v1alpha1.ReasonWouldLoseAddress:
		return !wasInKea(mg)
	default:
		return false
	}
}
