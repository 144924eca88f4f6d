// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
)

// desiredInScope returns the desired state of a KeaReservation with the rights that a scope gives it.
func desiredInScope(mg *v1alpha1.KeaReservation, scope lifecycle.Scope) (reservation.Desired, error) {
	desired, err := desiredOf(mg)
	desired.Grant = scope.Grant
	return desired, err
}

// desiredWithPrecedence returns the desired state of a KeaReservation, with its right to take the
// reservation over. Of several that have the adopt annotation the oldest may, whatever
// configuration it reaches the servers by: otherwise each would take it from the others forever.
// One that is blocked does not hold up the others, but keeps the reservations that have its mark.
func (s *shared) desiredWithPrecedence(mg *v1alpha1.KeaReservation, scope lifecycle.Scope) (reservation.Desired, error) {
	desired, err := desiredInScope(mg, scope)
	if err != nil {
		return desired, err
	}
	desired.WasReserved = lastKnownOf(mg).drifts
	if !desired.Adopt || desired.Grant.Denies(desired.Subnet) {
		return desired, nil
	}
	sharing := s.sets.Sharing(connection.RefOf(mg))
	for _, rival := range s.all.With(mirror.DeviceTopic(desired.Device)) {
		ref := connection.RefOf(rival)
		if !slices.Contains(sharing, ref) || !sameSubnet(rival, mg) || !lifecycle.Older(rival, mg) {
			continue
		}
		switch c := precedenceOf(rival); {
		case c == noPrecedence:
		case c == blocked, ref != connection.RefOf(mg) && !s.sets.Usable(ref):
			// Without credentials for its servers it takes nothing over, whatever its status says.
			desired.Spare = append(desired.Spare, lifecycle.Name(rival))
		default:
			desired.Adopt = false
		}
	}
	return desired, nil
}

// precedence is a KeaReservation's precedence over younger ones that have the adopt annotation.
type precedence int

const (
	// noPrecedence is that of one that takes nothing over, or may not.
	noPrecedence precedence = iota
	// blocked is that of one that cannot take the reservation over now.
	blocked
	// takesOver is that of one that has taken the reservation over, or will.
	takesOver
)

// precedenceOf returns the precedence of a KeaReservation.
func precedenceOf(mg *v1alpha1.KeaReservation) precedence {
	ready, synced := mg.GetCondition(xpv2.TypeReady), mg.GetCondition(xpv2.TypeSynced)
	switch {
	case !adopts(mg) || !mayWrite(mg) || ready.Reason == v1alpha1.ReasonNotAllowed:
		return noPrecedence
	case synced.Status == corev1.ConditionFalse, ready.Status == corev1.ConditionFalse && reservation.Blocks(string(ready.Reason)):
		return blocked
	default:
		return takesOver
	}
}

func adopts(mg *v1alpha1.KeaReservation) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(mg.GetAnnotations()[v1alpha1.AnnotationKeyAdopt])) // People write True, too.
	return yes
}

// mayWrite reports whether a KeaReservation may change anything in Kea.
func mayWrite(mg *v1alpha1.KeaReservation) bool {
	return !meta.WasDeleted(mg) && !meta.IsPaused(mg) && !lifecycle.ObserveOnly(mg)
}

// sameSubnet reports whether two KeaReservations are in the same subnet, which one
// may name by its prefix and the other by its id.
func sameSubnet(a, b *v1alpha1.KeaReservation) bool {
	if x, y := a.Status.AtProvider.SubnetID, b.Status.AtProvider.SubnetID; x != nil && y != nil {
		return *x == *y
	}
	x, errX := subnetOf(a.Spec.ForProvider)
	y, errY := subnetOf(b.Spec.ForProvider)
	return errX == nil && errY == nil && x == y
}

// reportUnmarkedAdoption reports the adoption of a reservation that gets no ownership marker, because
// the write would erase an option or the management policies forbid updates. Deleting the resource
// still deletes the reservation. The adoption is reported once per generation.
func (e *external) reportUnmarkedAdoption(mg *v1alpha1.KeaReservation, o apply.Observation) {
	previous := xpv2.ConditionedStatus{Conditions: e.conditions}
	reported := e.last.reserved && previous.GetCondition(xpv2.TypeReady).ObservedGeneration == mg.Generation
	updates := len(o.Steps) > 0 && lifecycle.Allows(mg, xpv2.ManagementActionUpdate)
	if reported || updates || !lastKnownOf(mg).reserved || !lifecycle.Allows(mg, xpv2.ManagementActionDelete) {
		return
	}
	if apply.LogUnmarkedAdoption(e.scope.Servers, e.desired) {
		e.recorder.Event(mg, lifecycle.Adopted(mg, "reservation"))
	}
}
