// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Publisher is a kind whose status has values that other resources must not take.
type Publisher interface {
	// Published returns the topics of those values. The resources that depend on a topic are enqueued when
	// the value is released.
	Published(Resource) []mirror.Topic
}

// An Expecter is a kind that prepares the first reconcile of a new resource.
type Expecter interface {
	// Expect reports whether it started a lookup in Kea whose result enqueues the resource.
	Expect(Resource, Scope) bool
}

// An Expirer is a kind whose status shows the expiry of a lease. A renewal enqueues no resource.
type Expirer interface {
	// Expiry returns a pointer to that time in the status, or nil.
	Expiry(Resource) *metav1.Time
	// RefreshExpiry reads the lease into the mirror, if the mirror's copy is older than readAfter or has expired.
	RefreshExpiry(ctx context.Context, r Resource, set *servers.Set, readAfter time.Time)
}

// A Pauser is a kind for which the servers work in the background.
type Pauser interface {
	// Pause stops that work for a paused resource.
	Pause(Resource, *servers.Set)
}

// A Restorer is a kind that restores its lost objects from the caches after a restart of Kea.
type Restorer interface {
	// Restore creates the object of a resource again on the servers that have lost it, if a reconcile
	// would do nothing else first. It reports whether it has sent a write. The management policies allow
	// Create and Update, and no method of the resource's external client is running.
	Restore(context.Context, Env, Resource) (bool, error)
}

// A Reserver is a kind whose resources keep their subnet from being deleted or narrowed. Its topics include the
// mirror.SubnetIDTopic of the recorded reservation.
type Reserver interface {
	// RecordedReservation returns false if the resource would not restore a lost reservation.
	RecordedReservation(Resource) (RecordedReservation, bool)
}

// A Maintainer is a kind with work that belongs to no resource.
type Maintainer interface {
	// Maintain runs until the context ends. The leader calls it once the cache is filled.
	Maintain(context.Context, Env, logging.Logger)
}
