// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/servers"
)

// hasSuccessor reports whether another KeaReservation inherits the reservation of a deleted resource.
// The address of a machine that is powered off is recorded only in Kea, so the reservation must stay.
func (e *external[T]) hasSuccessor(mg T) bool {
	if e.desired.Grant.Denies(e.desired.Subnet) {
		return false
	}
	return e.subnetID(mg) != 0 && e.rivals(mg).HasSuccessor(e.scope, e.sameSubnet(mg))
}

// deletesUnmarked reports whether deleting the resource deletes a reservation that has no marker.
func (e *external[T]) deletesUnmarked(mg T) bool {
	return e.last.reserved && !e.rivals(mg).HeldByAnother(e.sameSubnet(mg))
}

// sameSubnet returns a function that reports whether another KeaReservation names the subnet of mg.
func (e *external[T]) sameSubnet(mg T) func(T) bool {
	subnet := e.subnetID(mg)
	return func(other T) bool { return e.subnetID(other) == subnet }
}

// longestWait limits the wait for a successor, because a quota or an admission policy may refuse it.
const longestWait = 10 * time.Minute

// awaitsSuccessor reports whether the deletion waits for a successor that is about to be created.
// Leaving the reservation before the successor exists could orphan it.
func (e *external[T]) awaitsSuccessor(mg T) bool {
	machines := e.machines.Load()
	return machines != nil && len(e.desired.Abandon) == 0 && time.Since(mg.GetDeletionTimestamp().Time) < longestWait && machines.remade(mg)
}

// errAwaitingSuccessor explains why a deleted resource stays.
func (e *external[T]) errAwaitingSuccessor() error {
	return errors.New(decide.InFamily(e.desired.Family, "cannot free the address yet: a NetworkConfiguration lists the device, or is being restored, and its new KeaReservation will keep the address. "+
		"The address is freed after ten minutes if no KeaReservation is created; to free it sooner, remove the device from the NetworkConfiguration"))
}

// subnetID returns the ID of a resource's subnet on the first server that has the subnet, or 0 if no
// server has it. The resource need not have been observed yet.
func (e *external[T]) subnetID(mg T) uint32 {
	desired, err := desiredOf(mg)
	if err != nil || e.scope.Servers == nil {
		return 0
	}
	return apply.SubnetID(e.scope.Servers, desired)
}

// missingForSuccessor reports whether Kea lacks the reservation that the successor is to inherit. A
// resource that was restored from a backup can be garbage-collected before it has written to Kea.
func (e *external[T]) missingForSuccessor(ctx context.Context) (bool, error) {
	o, err := e.read(ctx, false)
	if err != nil {
		return false, fmt.Errorf("cannot tell whether the reservation is there for the %s that replaces this one: %w",
			decide.InFamily(e.desired.Family, v1alpha1.KeaReservationKind), err)
	}
	return e.desired.Address.IsValid() && o.Observed == nil && o.State == decide.Pending, nil
}

// handOver leaves the reservation to the successor, and creates it first if it is missing.
func (e *external[T]) handOver(ctx context.Context, mg T) error {
	missing, err := e.missingForSuccessor(ctx)
	if missing {
		_, err = apply.Reserve(ctx, e.scope.Servers, e.desired)
	}
	if err != nil {
		return err
	}
	return e.rivals(mg).CheckHandOver(e.scope, e.sameSubnet(mg))
}

// inherits reports whether a predecessor left a reservation to the resource.
func (s *shared[T]) inherits(mg T) bool {
	set, _ := s.sets.Running(connection.RefOf(mg))
	desired, err := desiredOf(mg)
	return err == nil && len(s.inherited(mg, set, desired)) > 0
}

// inherited returns the resources, as namespace/name, from which a desired reservation inherits.
// They are in the same namespace, are deleted or being deleted, and own the device's reservation on
// a server.
func (s *shared[T]) inherited(mg T, set *servers.Set, desired decide.Desired) []string {
	if set == nil {
		return nil
	}
	return slices.DeleteFunc(apply.Owners(set, desired), func(owner string) bool {
		return owner == desired.Resource || !s.rivals(mg).InheritsFrom(owner)
	})
}
