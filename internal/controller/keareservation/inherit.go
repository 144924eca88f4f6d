// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
	"github.com/vitistack/provider-kea/internal/servers"
)

// A KeaReservation that is renamed, or restored and then collected, is deleted while another one is there, or
// will be, for the same device. The address of a machine that is off is in Kea alone. So the reservation
// stays there, still marked as that of the one that goes, and the other one inherits it. One that is yet to be
// made is waited for: without it no one would remove the reservation.

// hasSuccessor reports whether another KeaReservation of the same namespace gets the reservation of one that
// is being deleted.
func (e *external) hasSuccessor(mg *v1alpha1.KeaReservation) bool {
	if e.desired.Grant.Denies(e.desired.Subnet) {
		return false
	}
	subnet := e.subnetID(mg)
	return subnet != 0 && slices.ContainsFunc(e.all.With(mirror.DeviceTopic(e.desired.Device)), func(other *v1alpha1.KeaReservation) bool {
		return other.Namespace == mg.Namespace && mayWrite(other) && lifecycle.Allows(other, xpv2.ManagementActionUpdate) && lastKnownOf(other).allowed &&
			e.reaches(other) && e.subnetID(other) == subnet && e.scope.Admits(other)
	})
}

const (
	// quietWait is how long a deletion may wait for another KeaReservation without a word: that is made at once.
	quietWait = 10 * time.Second
	// longestWait is how long it waits at most: the other one may be refused, by a quota for example.
	longestWait = 10 * time.Minute
)

// awaitsSuccessor reports whether the deletion waits for another KeaReservation that is about to be made.
func (e *external) awaitsSuccessor(mg *v1alpha1.KeaReservation) bool {
	remade := e.remade.Load()
	return remade != nil && len(e.desired.Abandon) == 0 && time.Since(mg.GetDeletionTimestamp().Time) < longestWait && (*remade)(mg)
}

// errAwaitingSuccessor explains why a deleted resource stays.
var errAwaitingSuccessor = errors.New("cannot free the address yet: a NetworkConfiguration has the device, or is being restored, and is about to get another KeaReservation, which keeps the address. " +
	"It is freed after ten minutes if none is made; to free it before, remove the device there")

// reaches reports whether a resource is on all servers of this one.
func (e *external) reaches(other *v1alpha1.KeaReservation) bool {
	set, ok := e.sets.Running(connection.RefOf(other))
	return ok && e.scope.Servers != nil && set.Covers(e.scope.Servers)
}

// subnetID returns the id that the subnet of a resource has on the first server that has it, also where the
// resource has not been observed yet; 0 if none has it.
func (e *external) subnetID(mg *v1alpha1.KeaReservation) uint32 {
	desired, err := desiredOf(mg)
	if err != nil || e.scope.Servers == nil {
		return 0
	}
	return apply.SubnetID(e.scope.Servers, desired)
}

// missingForSuccessor reports whether Kea lacks the reservation that the successor is to inherit. A
// resource that was restored from a backup can be garbage-collected before it has written to Kea.
func (e *external) missingForSuccessor(ctx context.Context) (bool, error) {
	o, err := e.read(ctx, false)
	if err != nil {
		return false, fmt.Errorf("cannot tell whether the reservation is there for the KeaReservation that replaces this one: %w", err)
	}
	return e.desired.Address.IsValid() && o.Observed == nil && o.State == reservation.Pending, nil
}

// handOver leaves the reservation to the successor, and creates it first if it is missing.
func (e *external) handOver(ctx context.Context) error {
	missing, err := e.missingForSuccessor(ctx)
	if missing {
		_, err = apply.Reserve(ctx, e.scope.Servers, e.desired)
	}
	return err
}

// inherits reports whether a predecessor left a reservation to the resource.
func (s *shared) inherits(mg *v1alpha1.KeaReservation) bool {
	set, _ := s.sets.Running(connection.RefOf(mg))
	desired, err := desiredOf(mg)
	return err == nil && len(s.inherited(set, desired)) > 0
}

// inherited returns the resources, as namespace/name, from which a desired reservation inherits.
// They are in the same namespace, are deleted or being deleted, and own the device's reservation on
// a server.
func (s *shared) inherited(set *servers.Set, desired reservation.Desired) []string {
	if set == nil {
		return nil
	}
	namespace, _, _ := strings.Cut(desired.Resource, "/")
	return slices.DeleteFunc(apply.Owners(set, desired), func(owner string) bool {
		return owner == desired.Resource || !strings.HasPrefix(owner, namespace+"/") ||
			slices.ContainsFunc(s.all.With(mirror.DeviceTopic(desired.Device)), func(other *v1alpha1.KeaReservation) bool {
				return lifecycle.Name(other) == owner && !meta.WasDeleted(other)
			})
	})
}
