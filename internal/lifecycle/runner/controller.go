// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// kindController contains the state that the parts of a kind's controller share.
type kindController struct {
	kind   lifecycle.ControllerKind
	lister *Lister
	// reader reads from caches.
	reader     client.Reader
	sets       *connection.Sets
	usage      Usage
	labels     labeler
	namespaces *Namespaces
	shard      connection.Shard
	enqueuer   *enqueuer
	limit      reconcileLimit
	started    time.Time
	composer   lifecycle.Composer
	locks      resourceLocks
	statuses   *ownStatuses
	written    *cached.Writes
	expiries   *expiryTurns
	// policiesEnabled is Options.ManagementPolicies.
	policiesEnabled bool
	crds            crdSource
	// apiServer reads without a cache.
	apiServer client.Reader
	// lostOwners maps the name of a deleted resource to its UID, if the CRD of its owner was deleted.
	lostOwners sync.Map
	// subnetSizes maps a subnetKey to the last number of recorded reservations, unless that number is 0.
	subnetSizes sync.Map
	// waiting enqueues the resources whose deletion or narrowing waits.
	waiting kube.QueueSource
	// findReservations and subnets are described in Controller.
	findReservations lifecycle.ReservationFinder
	subnets          *Controller
	// restoreLoop is nil until the controller starts.
	restoreLoop atomic.Pointer[restoreLoop]
}

func newKindController(reader client.Reader, o Options, lister *Lister, k lifecycle.ControllerKind) *kindController {
	return &kindController{
		kind:            k,
		lister:          lister,
		reader:          reader,
		sets:            o.Families.Of(k.Info().Family),
		usage:           o.Usage,
		labels:          o.Namespaces.labelsOf,
		namespaces:      o.Namespaces,
		shard:           o.Shard,
		enqueuer:        newEnqueuer(k.Info().Name, lister),
		limit:           newReconcileLimit(o.PerSecond),
		started:         time.Now(),
		statuses:        newOwnStatuses(),
		written:         cached.NewWrites(),
		expiries:        newExpiryTurns(o.Poll),
		policiesEnabled: o.ManagementPolicies,
		crds:            permanentCRDs{},
		apiServer:       reader,
	}
}

// env returns the environment of the kind's external clients.
func (c *kindController) env(recorder event.Recorder) lifecycle.Env {
	return lifecycle.Env{
		Sets:         c.sets,
		All:          c.lister,
		OpenScope:    c.openScope,
		Access:       accessCheck(c.reader, c.labels),
		Recorder:     recorder,
		Composer:     c.composer,
		Reservations: c.findReservations,
	}
}

// serves reports whether a resource's provider configuration is in this process's shard. Other
// resources are ignored, even during deletion. The check runs in each reconcile, because the
// provider configuration may have moved to another shard after the resource was enqueued.
func (c *kindController) serves(ctx context.Context, r lifecycle.Resource) (bool, error) {
	return c.shard.Serves(ctx, c.reader, connection.RefOf(r))
}

// mayServe reports whether a provider configuration is in this process's shard. It returns true
// after an error.
func (c *kindController) mayServe(ctx context.Context, ref connection.Ref) bool {
	serves, err := c.shard.Serves(ctx, c.reader, ref)
	return serves || err != nil
}

// backendOf implements fairqueue.Options.BackendOf.
func (c *kindController) backendOf(req reconcile.Request) string {
	r := c.kind.Info().New()
	if err := c.reader.Get(context.Background(), req.NamespacedName, r, client.UnsafeDisableDeepCopy); err != nil {
		return ""
	}
	return tenant(connection.RefOf(r)).Key()
}

// tenant merges the ProviderConfigs of a namespace, so that more of them do not gain a larger share of a limit.
func tenant(ref connection.Ref) connection.Ref {
	if ref.Namespace != "" {
		ref.Name = ""
	}
	return ref
}
