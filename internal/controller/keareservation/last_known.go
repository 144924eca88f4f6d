// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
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

func lastKnownOf(mg lifecycle.Resource) lastKnown {
	p, ready := convert.StatusOf(mg), mg.GetCondition(xpv2.TypeReady)
	// A server with the subnet had a conflicting reservation, which was left unchanged.
	blocked := slices.ContainsFunc(p.Servers, func(s v1alpha1.ServerObservation) bool {
		return s.State == v1alpha1.ServerStateBlocked && s.SubnetID != nil
	})
	out := lastKnown{
		allowed:      ready.Reason != v1alpha1.ReasonNotAllowed,
		reserved:     p.IPAddress != "" && (ready.Status == corev1.ConditionTrue || ready.Reason == xpv2.ReasonDeleting) && !blocked,
		noAddress:    lacksLease(mg) && wasInKea(mg),
		createFailed: mg.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse && !meta.GetExternalCreatePending(mg).IsZero(),
	}
	switch ready.Reason {
	case xpv2.ReasonUnavailable, v1alpha1.ReasonAddressConflict, v1alpha1.ReasonRefused, v1alpha1.ReasonIgnoredByKea, v1alpha1.ReasonWouldLoseAddress:
		out.drifts = p.IPAddress != ""
	default:
		out.drifts = out.reserved
	}
	return out
}

// lacksLease reports whether the resource waited for a lease at its last observation.
func lacksLease(mg lifecycle.Resource) bool {
	return decide.State(mg.GetCondition(xpv2.TypeReady).Reason).LacksLease()
}
