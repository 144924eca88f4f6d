// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
)

// work is what one reconcile does about one KeaReservation.
type work struct {
	*shared

	scope   lifecycle.Scope
	mg      *v1alpha1.KeaReservation
	desired reservation.Desired
	// last is how the KeaReservation stood before, with its conditions.
	last       lastKnown
	conditions []xpv2.Condition
	// expected means that the address in the spec was only that of a lease, pinned that this reconcile has put it there, and
	// creates that a reservation is made.
	expected, pinned, creates bool
}

// open is for lifecycle.Kind.
func (s *shared) open(mg *v1alpha1.KeaReservation, scope lifecycle.Scope) (lifecycle.Work, error) {
	w := &work{shared: s, scope: scope, mg: mg, expected: hasExpectedAddress(mg)}
	if w.expected {
		mg.Spec.ForProvider.IPAddress = "" // The device may have another lease by now.
	}
	var err error
	if w.desired, err = s.desiredWithPrecedence(mg, scope); err != nil {
		return nil, err
	}
	w.desired.Grant.Inherits, w.last = s.inherited(scope.Servers, w.desired), lastKnownOf(mg)
	if meta.WasDeleted(mg) {
		return w, nil // A wrong name must not keep the resource from going.
	}
	missing, err := checkExternalName(mg, w.desired.Device)
	if missing {
		meta.SetExternalName(mg, w.desired.Device.Value)
	}
	return w, err
}

// Reasons of events about a KeaReservation, beside those of crossplane-runtime.
const (
	// reasonContentLost means that Kea had lost the reservation, which was restored without an option whose
	// content Kea does not return. Set the option's data in spec.forProvider.optionData.
	reasonContentLost event.Reason = "ContentLost"
)

// Observe implements lifecycle.Work.
func (w *work) Observe(ctx context.Context) (lifecycle.Observation, error) {
	o, err := w.look(ctx, lifecycle.Allows(w.mg, xpv2.ManagementActionCreate))
	if err != nil {
		return lifecycle.Observation{}, err
	}
	if o.State == reservation.NotAllowed {
		w.stopWaiting()
	}
	there := exists(w.mg, o, w.last)
	if !there && !lifecycle.ObserveOnly(w.mg) {
		if err := w.scope.CheckNew(); err != nil {
			return lifecycle.Observation{}, err
		}
	}
	o.Servers = lastSeen(w.mg, o.Servers)
	w.conditions = slices.Clone(w.mg.Status.Conditions)
	setStatus(w.mg, o, time.Now(), beforeWrite)
	w.pinned, w.creates = pin(w.mg, o), !there
	out := lifecycle.Observation{Absent: !there, Denied: o.State == reservation.NotAllowed, SpecChanged: w.pinned || w.expected, Difference: o.Difference()}
	switch {
	case !there:
		out.Step = lifecycle.Create
	case !upToDate(w.mg, o):
		out.Step = lifecycle.Update
	}
	return out, nil
}

// look returns how the reservation stands, without a look at Kea if it may not use its subnet. With adds, a missing
// reservation is added next. While the rights depend on the servers, their errors are not shown to the resource.
func (w *work) look(ctx context.Context, adds bool) (apply.Observation, error) {
	if w.desired.Grant.Denies(w.desired.Subnet) {
		return apply.Observation{Observation: reservation.Observe(nil, w.desired, ownership.Owner{})}, nil
	}
	err := apply.Refresh(ctx, w.scope.Servers, w.desired, adds)
	var o apply.Observation
	if err == nil {
		o, err = apply.Observe(w.scope.Servers, w.desired)
	}
	if err != nil && w.desired.Grant.NeedsPrefix(w.desired.Subnet) && !w.scope.Servers.Allows(w.desired.Subnet, w.desired.Grant) {
		err = fmt.Errorf("cannot tell the prefix of %s now, and whether this namespace may use it: name the subnet by prefix", w.desired.Subnet)
	}
	return o, err
}

// stopWaiting has Kea no longer asked for the lease of a resource that may not use its subnet any
// more. One that never could does not end the waiting of another resource of the device.
func (w *work) stopWaiting() {
	if w.scope.Servers != nil && w.mg.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonAwaitingLease {
		apply.StopWaiting(w.scope.Servers, w.desired)
	}
}

// exists reports whether there is something to observe, update or leave alone. A reservation that
// waits or is blocked is no reason to create one.
func exists(mg *v1alpha1.KeaReservation, o apply.Observation, last lastKnown) bool {
	switch {
	case o.State == reservation.NotAllowed:
		return true
	case lifecycle.ObserveOnly(mg):
		return o.Observed != nil
	case o.State != reservation.Pending && o.State != reservation.AwaitingLease, len(o.Steps) == 0:
		return true
	case o.State == reservation.AwaitingLease && !lifecycle.Allows(mg, xpv2.ManagementActionUpdate):
		// It would never get its address.
		return true
	case o.Observed != nil:
		return true
	case (last.reserved || last.noAddress) && lifecycle.Allows(mg, xpv2.ManagementActionUpdate):
		// A lost reservation is restored like any other difference: the resource was created long
		// ago, and stays Ready meanwhile.
		return true
	default:
		return !lifecycle.Allows(mg, xpv2.ManagementActionCreate)
	}
}

// upToDate reports whether there is nothing to update. Without a reservation in Kea, an update would be a
// create.
func upToDate(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	return len(o.Steps) == 0 || lifecycle.ObserveOnly(mg) || (o.Observed == nil && !lifecycle.Allows(mg, xpv2.ManagementActionCreate))
}

// Apply implements lifecycle.Work.
func (w *work) Apply(ctx context.Context) (lifecycle.Applied, error) {
	desired := w.desired
	desired.Address, _ = netip.ParseAddr(w.mg.Spec.ForProvider.IPAddress)
	desired.LateInitialized = w.pinned
	warnings, err := apply.Reserve(ctx, w.scope.Servers, desired)
	out := lifecycle.Applied{SpecChanged: w.unpins(err)}
	if out.SpecChanged {
		w.mg.Spec.ForProvider.IPAddress, desired.Address = "", netip.Addr{}
	}
	for _, text := range warnings {
		out.Warnings = append(out.Warnings, lifecycle.Warning{Reason: reasonContentLost, Message: text})
	}
	desired.LateInitialized, desired.Begun = false, hasBegun(w.mg)
	if o, oerr := apply.Observe(w.scope.Servers, desired); oerr == nil {
		o.Servers = lastSeen(w.mg, o.Servers)
		setStatus(w.mg, o, time.Now(), afterWrite)
		keepTransitions(w.mg, w.conditions)
		out.SpecChanged = err == nil && pin(w.mg, o) || out.SpecChanged
	}
	return out, err
}

// pin late-initializes the address: the one that Kea has reserved, or the one of the device's lease
// that is about to be reserved. The API server has it then before Kea does, with the write that
// precedes a create. The address of a lease that the management policies keep from being reserved
// is not filled in: the device may get another one tomorrow. Nor is it before a create that is tried
// again, but after that: filled in and taken out each time, it would enqueue the resource each time,
// whatever its backoff.
func pin(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	if mg.Spec.ForProvider.IPAddress != "" || !lifecycle.Allows(mg, xpv2.ManagementActionLateInitialize) {
		return false
	}
	reserved := o.Observed != nil && o.Observed.IPAddress.IsValid() && o.Observed.IPAddress == o.Address
	switch {
	case reservation.InfoOf(o.State).UpToDate:
	case o.State == reservation.Pending && (reserved || toBeReserved(mg, o)):
	default:
		return false
	}
	if !o.Address.IsValid() {
		return false
	}
	mg.Spec.ForProvider.IPAddress = o.Address.String()
	return true
}

// toBeReserved reports whether the management policies let the address be reserved now.
func toBeReserved(mg *v1alpha1.KeaReservation, o apply.Observation) bool {
	if o.Observed == nil {
		return lifecycle.Allows(mg, xpv2.ManagementActionCreate) && !lastKnownOf(mg).createFailed
	}
	return lifecycle.Allows(mg, xpv2.ManagementActionUpdate)
}

// unpins reports whether the address that this reconcile has put into the spec is to be taken out again, as it was not
// reserved: another host may have it by now, or the device a reservation with another one, or
// another lease. Kea may have reserved it all the same, if it did not answer; that is found by the
// next reconcile. Before an update all that was read, and the address stays unless something is in the way.
func (w *work) unpins(err error) bool {
	if err == nil || !w.pinned {
		return false
	}
	if blocked, ok := errors.AsType[*apply.BlockedError](err); ok {
		return blocked.State != reservation.Refused
	}
	return w.creates
}

// Release implements lifecycle.Work. The reservation is removed, wherever it is, unless it is left to another resource.
func (w *work) Release(ctx context.Context) (lifecycle.Released, error) {
	if !w.desired.Grant.Denies(w.desired.Subnet) && w.hasSuccessor() {
		err := w.leave(ctx)
		if err == nil || len(w.desired.Abandon) == 0 {
			return lifecycle.Absent, err
		}
	} else if len(w.desired.Abandon) == 0 && w.awaitsSuccessor() {
		return lifecycle.Pending, waitError(w.mg)
	}
	removed, err := apply.Release(ctx, w.scope.Servers, w.desired, w.last.reserved)
	if _, waits := errors.AsType[*apply.WaitingError](err); waits {
		err = &lifecycle.WaitError{Err: err}
	}
	if removed {
		return lifecycle.Removed, err
	}
	return lifecycle.Absent, err
}
