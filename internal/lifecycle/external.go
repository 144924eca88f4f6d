// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// An ExternalClient manages one object in Kea during one reconcile.
type ExternalClient = managed.TypedExternalClient[Resource]

// An Env gives a kind's external clients access to the rest of the provider.
type Env struct {
	// Sets contains the servers of the kind's family.
	Sets *connection.Sets
	// All finds the other resources of the kind.
	All       Finder
	OpenScope ScopeOpener
	Access    AccessCheck
	Recorder  event.Recorder
	// Composer is nil if no controller of this provider creates resources of the kind.
	Composer Composer
	// Reservations is nil in a dry run, which judges a subnet by its content in Kea.
	Reservations ReservationFinder
}

// A Composer is a controller that creates resources. Its methods read only caches.
type Composer interface {
	// Starting reports whether the caches are still being filled, so that the other methods can only guess.
	Starting() bool
	// Recreates reports whether a successor of a deleted resource is about to be created.
	Recreates(deleted Resource) bool
	// Lists reports whether the machine of a deleted resource still exists.
	Lists(deleted Resource) bool
	// HasNamesake reports whether the machine of a deleted resource has the name of the resource's owner, but is
	// another object, as after a restore from a backup.
	HasNamesake(deleted Resource) bool
	// GeneratesSubnet reports whether the provider generates the subnet of a resource.
	GeneratesSubnet(Resource) bool
}

// A Finder looks up resources by their external key. The results must not be modified.
type Finder interface {
	With(externalKey mirror.Topic) []Resource
}

// NothingToDelete returns the external client of a deleted resource that has no object in Kea. The
// client observes nothing, so the runtime removes the finalizer.
func NothingToDelete() ExternalClient {
	return managed.TypedExternalClientFns[Resource]{
		ObserveFn: func(context.Context, Resource) (managed.ExternalObservation, error) {
			return managed.ExternalObservation{}, nil
		},
		DisconnectFn: func(context.Context) error { return nil },
	}
}

// WaitError marks an error that needs no retry: the resource is enqueued when Kea changes.
type WaitError struct{ Err error }

// Error returns the text of the error.
func (e *WaitError) Error() string { return e.Err.Error() }

// Unwrap returns the error.
func (e *WaitError) Unwrap() error { return e.Err }
