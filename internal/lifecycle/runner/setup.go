// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/fairqueue"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Options configure the controllers of all kinds.
type Options struct {
	Logger logging.Logger
	// Poll is the time between two reconciles without a change.
	Poll time.Duration
	// Workers limits the concurrent reconciles of a kind, and PerSecond the number of its
	// reconciles per second that write or fail.
	Workers, PerSecond int
	// ManagementPolicies enables spec.managementPolicies.
	ManagementPolicies bool
	// ChangeLogger receives each change in Kea. It may be nil.
	ChangeLogger managed.ChangeLogger
	Metrics      *Metrics
	// CountInterval is how often the resources are counted for the metrics.
	CountInterval time.Duration

	Families   connection.Families
	Usage      Usage
	Namespaces *Namespaces
	// Shard selects the provider configurations whose resources are reconciled.
	Shard connection.Shard
}

// A Controller reconciles the resources of one kind.
type Controller struct {
	Kind   lifecycle.Kind
	Lister *Lister
	// Composer may be set until the manager starts.
	Composer lifecycle.Composer

	// LinkSubnets sets findReservations for a kind of subnets, and subnets and lacks for a kind of reservations.
	findReservations lifecycle.ReservationFinder
	subnets          *Controller
	lacks            func(gate.CRD) bool

	running atomic.Pointer[kindController]
}

// ScopeNow returns the scope that a new resource would get, without waiting. It returns false if
// the resource may not use its subnet, or if the controller or the servers are not running.
func (c *Controller) ScopeNow(ctx context.Context, r lifecycle.Resource) (s lifecycle.Scope, ok bool) {
	if running := c.running.Load(); running != nil {
		return running.scopeNow(ctx, r)
	}
	return lifecycle.Scope{}, false
}

// Setup registers the controller of a kind with the gate, which adds it to the manager once the CRD
// is served. If the CRD is deleted later, the controller stays and is idle until the CRD returns.
// Call Setup before the manager starts.
func Setup(mgr ctrl.Manager, g *gate.Gate, o Options, k lifecycle.Kind) *Controller {
	out := &Controller{Kind: k, Lister: NewLister(mgr.GetCache(), k)}
	trackUsage := o.Usage.Register(k)
	g.AddOnce(gate.Part{
		Name: k.Info().Name + "s",
		Need: gate.ToManage(k.Info().CRD),
		Run: func(ctx context.Context, _ gate.CRDs) error {
			// The steps that can fail come first and are retried, because the API server takes a moment
			// to serve a new kind.
			if err := o.Namespaces.fillIfAllowed(ctx); err != nil {
				return err
			}
			if err := trackUsage(ctx, mgr.GetCache()); err != nil {
				return err
			}
			if err := out.Lister.Fill(ctx); err != nil {
				return err
			}
			c := newKindController(mgr.GetClient(), o, out.Lister, k)
			c.composer = out.Composer
			c.findReservations = out.findReservations
			c.subnets = out.subnets
			c.crds = g
			c.apiServer = mgr.GetAPIReader()
			out.running.Store(c)
			return add(mgr, o, c) // The queue outlives this context, and its cache does not block.
		},
	})
	return out
}

// add adds a controller to the running manager.
func add(mgr ctrl.Manager, o Options, c *kindController) error {
	o.Namespaces.listen(c.namespaceChanged)
	states := &stateRecorder{kindController: c, metrics: o.Metrics, interval: o.CountInterval}
	if err := mgr.Add(states); err != nil {
		return fmt.Errorf("cannot count %ss: %w", c.kind.Info().Name, err)
	}
	name := managed.ControllerName(c.kind.Info().Name)
	oneTime, err := kube.NewOneTimeRecorder(mgr, name)
	if err != nil {
		return err
	}
	if k, ok := c.kind.(lifecycle.Maintainer); ok {
		maintain := func(ctx context.Context) error {
			k.Maintain(ctx, c.env(oneTime), o.Logger)
			return nil
		}
		if err := mgr.Add(manager.RunnableFunc(maintain)); err != nil {
			return fmt.Errorf("cannot start the maintenance of %ss: %w", c.kind.Info().Name, err)
		}
	}
	recorder := event.NewAPIRecorder(mgr.GetEventRecorderFor(name)) //nolint:staticcheck // The roles that Crossplane makes lack events.k8s.io.
	restores := newRestoreLoop(c, o, c.env(oneTime))
	return c.addController(mgr, o.Workers, newReconciler(mgr.GetClient(), o, c, recorder, oneTime), states, restores)
}

// addController connects the sources, the queue and the reconciler, and adds them to the manager.
func (c *kindController) addController(mgr ctrl.Manager, workers int, r reconcile.Reconciler, states *stateRecorder, restores *restoreLoop) error {
	o := controller.Options{
		Reconciler:              r,
		MaxConcurrentReconciles: workers,
		RateLimiter:             ratelimiter.NewController(),
		NewQueue:                fairqueue.Options{Limit: c.limit.Limiter, BackendOf: c.backendOf, Workers: workers}.New,
	}
	shared := cached.SharedCache{Cache: mgr.GetCache()}
	events := &eventHandler{kindController: c}
	runnable, err := kube.NewController(mgr, managed.ControllerName(c.kind.Info().Name), o,
		source.Kind[client.Object](shared, c.kind.Info().New(), events, states.observeEvents(), c.observeDepartures(), events.concerns()),
		source.Kind[client.Object](shared, &v1alpha1.ClusterProviderConfig{}, enqueueOnAccess(c.enqueuer)),
		source.Kind[client.Object](shared, &v1alpha1.ClusterProviderConfig{}, c.enqueueOnConfirmation(v1alpha1.ClusterProviderConfigKind)),
		source.Kind[client.Object](shared, &v1alpha1.ProviderConfig{}, c.enqueueOnConfirmation(v1alpha1.ProviderConfigKind)),
		source.Func(c.startDeletions),
		source.Func(c.enqueuer.start),
		source.Func(restores.start),
	)
	if err != nil {
		return err
	}
	if err := mgr.Add(runnable); err != nil {
		return fmt.Errorf("cannot start the controller of %ss: %w", c.kind.Info().Name, err)
	}
	return nil
}

// Usage keeps a provider configuration from being deleted while resources use it.
type Usage interface {
	// Register adds a kind before the manager starts. The returned function starts counting the kind's users.
	Register(lifecycle.Kind) (count func(context.Context, cache.Informers) error)
	// Begin protects a configuration until end is called, or returns an error if it is being deleted.
	Begin(connection.Ref, resource.ProviderConfig) (end func(), err error)
}
