// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// desiredInScope returns the desired state of a KeaReservation with the rights of a scope.
func desiredInScope(mg lifecycle.Resource, scope lifecycle.Scope) (decide.Desired, error) {
	desired, err := desiredOf(mg)
	desired.Grant = scope.Grant
	return desired, err
}

// desiredWithPrecedence is desiredInScope with the resource's precedence among its rivals.
func (s *shared[T]) desiredWithPrecedence(mg T, scope lifecycle.Scope) (decide.Desired, error) {
	desired, err := desiredInScope(mg, scope)
	if err != nil {
		return desired, err
	}
	desired.WasReserved = lastKnownOf(mg).drifts
	if desired.Adopt && !desired.Grant.Denies(desired.Subnet) {
		desired.Adopt, desired.Spare = s.rivals(mg).Adoption(func(rival T) bool { return sameSubnet(rival, mg) })
	}
	return desired, nil
}

// rivals returns the KeaReservations of the same device.
func (s *shared[T]) rivals(mg T) lifecycle.Rivals[T] {
	return lifecycle.Rivals[T]{Self: mg, All: s.all.With(externalKeyOf(mg)), Sets: s.sets, IsBlocked: isBlocked}
}

// sameSubnet reports whether two KeaReservations are in the same subnet. One may name the subnet by
// its prefix and the other by its ID.
func sameSubnet(a, b lifecycle.Resource) bool {
	if x, y := convert.StatusOf(a).SubnetID, convert.StatusOf(b).SubnetID; x != nil && y != nil {
		return *x == *y
	}
	x, errX := convert.SubnetOf(a)
	y, errY := convert.SubnetOf(b)
	return errX == nil && errY == nil && x == y
}

// reportUnmarkedAdoption reports the adoption of a reservation that gets no ownership marker, because
// the write would erase an option or the management policies forbid updates. Deleting the resource
// still deletes the reservation. The adoption is reported once per generation.
func (e *external[T]) reportUnmarkedAdoption(mg T, o apply.Observation) {
	previous := xpv2.ConditionedStatus{Conditions: e.conditions}
	updates := len(o.Steps) > 0 && lifecycle.Allows(mg, xpv2.ManagementActionUpdate)
	if updates || !lastKnownOf(mg).reserved || !lifecycle.AnnouncesAdoption(mg, e.last.reserved, previous.GetCondition(xpv2.TypeReady)) {
		return
	}
	if apply.LogUnmarkedAdoption(e.scope.Servers, e.desired) {
		e.recorder.Event(mg, lifecycle.Adopted(mg, "reservation"))
	}
}
