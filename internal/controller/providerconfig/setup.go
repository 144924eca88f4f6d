// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"fmt"
	"sync"
	"time"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	xpconfig "github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/providerconfig"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// bySecret is an index of provider configurations by their Secrets.
const bySecret = "secret"

// Setup adds the controllers of both kinds of provider configuration to the manager once their kind
// is served. They stay there if the CRD is deleted. Provider configurations outside the shard are
// neither opened nor written to. The sets run until ctx ends.
func Setup(ctx context.Context, mgr ctrl.Manager, g *gate.Gate, log logging.Logger, sets *connection.Sets, shard connection.Shard, network connection.Network, usage *lifecycle.UsageTracker) {
	cluster := &cluster{reader: mgr.GetAPIReader()}
	for _, k := range []kind{namespaced, clusterWide} {
		c := newConfigs(mgr.GetClient(), k)
		r := &reconciler{
			configs: c, reader: mgr.GetAPIReader(), sets: sets, shard: shard, network: network, usage: usage, running: ctx, cluster: cluster,
			log: log, health: healthLog{log: log},
			recorder: event.NewAPIRecorder(mgr.GetEventRecorderFor("connection/" + k.name)), //nolint:staticcheck // The roles that Crossplane makes lack events.k8s.io.
		}
		g.AddOnce(gate.Part{
			Name: k.name + "s",
			Need: gate.ToConnect(k.crd),
			Run: func(ctx context.Context, _ gate.CRDs) error {
				if err := fillCaches(ctx, mgr, k.newConfig(), network.Environment); err != nil {
					return err
				}
				if err := setupConnection(mgr, r); err != nil {
					return fmt.Errorf("cannot set up the controller of %s: %w", k.name, err)
				}
				if err := setupUsage(mgr, c, shard, usage); err != nil {
					return fmt.Errorf("cannot set up the user counter of %s: %w", k.name, err)
				}
				if err := setupOrphans(mgr, c, sets, usage); err != nil {
					return fmt.Errorf("cannot set up the counter of orphans of %s: %w", k.name, err)
				}
				return nil
			},
		})
	}
	// Nothing waits for this permission, since the reconcilers retry by themselves.
	g.AlsoReport(gate.Need{Permissions: []gate.Permission{gate.May("get", schema.GroupResource{Resource: "namespaces"})}})
}

// openers is the number of provider configurations of a kind that are opened at the same time. Each waits for the API
// server several times, and KeaReservations that are created together with it wait for two seconds only.
const openers = 4

// setupConnection adds the controller that opens sets and reports their status.
func setupConnection(mgr ctrl.Manager, r *reconciler) error {
	k := r.configs.kind
	changed := &queueSource{kind: k.name}
	r.sets.Listen(changed.addServers)
	r.usage.Listen(func(ref connection.Ref) {
		if n, _ := r.usage.Count(ref); n == 0 { // See open.
			changed.add(ref)
		}
	})
	return ctrl.NewControllerManagedBy(mgr).
		Named("connection/"+k.name).
		Watches(k.newConfig(), &shardEvents{shard: r.shard}, specOrLabels).
		// The metadata is enough to notice a changed Secret. Its data is read when it is needed, and is not cached.
		WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.configs.withSecret)).
		WatchesRawSource(source.Func(changed.start)).
		WatchesRawSource(certificateFiles{env: r.network.Environment, configs: r.configs}).
		WithOptions(controller.Options{RateLimiter: rateLimiter(), MaxConcurrentReconciles: openers}).
		Complete(xperrors.WithSilentRequeueOnConflict(r))
}

// setupUsage adds the controller that reports the number of users, and keeps a configuration while it has any.
func setupUsage(mgr ctrl.Manager, c configs, shard connection.Shard, usage *lifecycle.UsageTracker) error {
	name := xpconfig.ControllerName(c.kind.name)
	changed := &queueSource{kind: c.kind.name, delay: usageDelay}
	usage.Listen(changed.add)
	r := &usageReconciler{
		configs: c, reader: mgr.GetAPIReader(), usage: usage, shard: shard,
		recorder: event.NewAPIRecorder(mgr.GetEventRecorderFor(name)), //nolint:staticcheck // The roles that Crossplane makes lack events.k8s.io.
	}
	return ctrl.NewControllerManagedBy(mgr).
		Named(name).
		For(c.kind.newConfig(), specOrLabels).
		WatchesRawSource(source.Func(changed.start)).
		WithOptions(controller.Options{RateLimiter: rateLimiter()}).
		Complete(xperrors.WithSilentRequeueOnConflict(r))
}

// secretsOf returns an index function that lists the Secrets of a provider configuration.
func secretsOf(env connection.Environment) client.IndexerFunc {
	return func(o client.Object) []string {
		pc, ok := o.(config)
		if !ok {
			return nil
		}
		var out []string
		for _, n := range env.SecretNames(pc.GetSpec(), pc.GetNamespace()) {
			out = append(out, n.String())
		}
		return out
	}
}

// withSecret returns the provider configurations that read a Secret.
func (c configs) withSecret(ctx context.Context, secret client.Object) []reconcile.Request {
	l := c.kind.newList()
	if err := c.List(ctx, l, client.MatchingFields{bySecret: client.ObjectKeyFromObject(secret).String()}); err != nil {
		return nil
	}
	var out []reconcile.Request
	_ = apimeta.EachListItem(l, func(o runtime.Object) error { // The function returns no error.
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o.(config))})
		return nil
	})
	return out
}

// rateLimiter returns a rate limiter that retries at least once in a minute. That of controller-runtime waits for up to a
// quarter of an hour.
func rateLimiter() workqueue.TypedRateLimiter[reconcile.Request] {
	return workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](10*time.Millisecond, time.Minute)
}

// queueSource enqueues provider configurations of one kind when something about them has changed. Its methods may be
// called by several goroutines at once, and do not block.
type queueSource struct {
	kind string
	// delay lets many changes cause one reconcile.
	delay time.Duration

	mu    sync.Mutex // guards queue
	queue workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// add enqueues a provider configuration of the kind. Before the controller starts that is not needed, since it begins with
// all of them.
func (s *queueSource) add(ref connection.Ref) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ref.Kind == s.kind && s.queue != nil {
		s.queue.AddAfter(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}}, s.delay)
	}
}

// addServers is a listener of connection.Sets. It enqueues provider configurations whose servers have changed.
func (s *queueSource) addServers(ref connection.Ref, c mirror.Changes) {
	if c.Servers {
		s.add(ref)
	}
}

// start is a source of controller-runtime.
func (s *queueSource) start(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = q
	return nil
}

// StripSecret is a transform for the cache of all Secrets' metadata. It keeps only the name and the version of a Secret,
// since annotations may contain its data (kubectl.kubernetes.io/last-applied-configuration).
func StripSecret(o any) (any, error) {
	secret, ok := o.(*metav1.PartialObjectMetadata)
	if !ok {
		return nil, fmt.Errorf("cannot cache a Secret as %T: it is to be read with the API reader", o)
	}
	return &metav1.PartialObjectMetadata{
		TypeMeta: secret.TypeMeta,
		ObjectMeta: metav1.ObjectMeta{
			Namespace: secret.Namespace, Name: secret.Name, UID: secret.UID, ResourceVersion: secret.ResourceVersion,
		},
	}, nil
}

// syncLimit is the time in which a cache must be filled. After that the gate tries again.
const syncLimit = 2 * time.Minute

// fillCaches fills the caches of a kind's controllers before these are added to the manager. A controller whose cache is
// not filled in time ends the process. It may be called again after an error.
func fillCaches(ctx context.Context, mgr ctrl.Manager, config client.Object, env connection.Environment) error {
	secret := &metav1.PartialObjectMetadata{}
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	ctx, cancel := context.WithTimeout(ctx, syncLimit)
	defer cancel()
	if _, err := mgr.GetCache().GetInformer(ctx, secret); err != nil {
		return fmt.Errorf("cannot fill the cache of Secrets: %w", err)
	}
	// The index comes last, because it cannot be added twice. This waits for the cache, too.
	if err := mgr.GetFieldIndexer().IndexField(ctx, config, bySecret, secretsOf(env)); err != nil {
		return fmt.Errorf("cannot index provider configurations by Secret: %w", err)
	}
	return nil
}
