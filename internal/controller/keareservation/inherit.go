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
func (w *work) hasSuccessor() bool {
	subnet := w.subnetID(w.mg)
	return subnet != 0 && slices.ContainsFunc(w.all.With(mirror.DeviceTopic(w.desired.Device)), func(other *v1alpha1.KeaReservation) bool {
		return other.Namespace == w.mg.Namespace && mayWrite(other) && lifecycle.Allows(other, xpv2.ManagementActionUpdate) && lastKnownOf(other).allowed &&
			w.reaches(other) && w.subnetID(other) == subnet && w.scope.Admits(other)
	})
}

const (
	// quietWait is how long a deletion may wait for another KeaReservation without a word: that is made at once.
	quietWait = 10 * time.Second
	// longestWait is how long it waits at most: the other one may be refused, by a quota for example.
	longestWait = 10 * time.Minute
)

// awaitsSuccessor reports whether the deletion waits for another KeaReservation that is about to be made.
func (w *work) awaitsSuccessor() bool {
	remade := w.remade.Load()
	return remade != nil && time.Since(w.mg.GetDeletionTimestamp().Time) < longestWait && (*remade)(w.mg)
}

// waitError returns why a resource that is being deleted stays, if that takes long.
func waitError(mg *v1alpha1.KeaReservation) error {
	if time.Since(mg.GetDeletionTimestamp().Time) < quietWait {
		return nil
	}
	return errors.New("cannot free the address yet: a NetworkConfiguration has the device, or is being restored, and is about to get another KeaReservation, which keeps the address. " +
		"It is freed after ten minutes if none is made; to free it before, remove the device there")
}

// reaches reports whether a resource is on all servers of this one.
func (w *work) reaches(other *v1alpha1.KeaReservation) bool {
	set, ok := w.sets.Running(connection.RefOf(other))
	return ok && w.scope.Servers != nil && set.Covers(w.scope.Servers)
}

// subnetID returns the id that the subnet of a resource has on the first server that has it, also where the
// resource has not been observed yet; 0 if none has it.
func (w *work) subnetID(mg *v1alpha1.KeaReservation) uint32 {
	desired, err := desiredOf(mg)
	if err != nil || w.scope.Servers == nil {
		return 0
	}
	return apply.SubnetID(w.scope.Servers, desired)
}

// leave makes the reservation if Kea does not have it: a restored resource may be collected before it has been in Kea.
func (w *work) leave(ctx context.Context) error {
	o, err := w.look(ctx, false)
	if err != nil {
		return fmt.Errorf("cannot tell whether the reservation is there for the KeaReservation that replaces this one: %w", err)
	}
	if w.desired.Address.IsValid() && o.Observed == nil && o.State == reservation.Pending {
		_, err = apply.Reserve(ctx, w.scope.Servers, w.desired)
	}
	return err
}

// inherited returns the resources, as namespace/name, whose reservation an intent gets: those of the same
// namespace that are gone or being deleted, and have the device's reservation on a server.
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
