// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"sync"
	"time"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// triedPoll is how often a restore checks whether the servers of a new set have been read.
const triedPoll = 20 * time.Millisecond

// restoreLoop restores the objects that a restart of Kea has lost, before their resources are enqueued. It
// reads only caches, so neither the workers nor the API server limit its speed. Errors are left to the
// reconciles that follow, which repeat the write and report the error.
type restoreLoop struct {
	*kindController

	env          lifecycle.Env
	changeLogger managed.ChangeLogger
	log          logging.Logger

	mu sync.Mutex // guards pending
	// pending contains the changes that wait for a restore. A provider configuration has an entry while
	// its goroutine runs.
	pending map[connection.Ref]mirror.Changes
}

func newRestoreLoop(c *kindController, o Options, env lifecycle.Env) *restoreLoop {
	return &restoreLoop{
		kindController: c,
		env:            env,
		changeLogger:   o.ChangeLogger,
		log:            o.Logger,
		pending:        map[connection.Ref]mirror.Changes{},
	}
}

// start implements source.Func. From then on, the changes in Kea reach the enqueuer through the restoreLoop.
func (r *restoreLoop) start(ctx context.Context, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	r.sets.Listen(func(ref connection.Ref, c mirror.Changes) { r.notify(ctx, ref, c) })
	for ref := range r.sets.AllRunning() { // Kea may have restarted together with the provider.
		r.notify(ctx, ref, mirror.Changes{Restarted: true})
	}
	r.restoreLoop.Store(r)
	return nil
}

// notify does not block.
func (r *restoreLoop) notify(ctx context.Context, ref connection.Ref, c mirror.Changes) {
	if !c.Restarted {
		r.enqueuer.notify(ref, c)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	pending, running := r.pending[ref]
	pending.Merge(c)
	r.pending[ref] = pending
	if !running {
		go func() {
			c := r.take(ref)
			for ; c.Restarted; c = r.take(ref) {
				r.restoreAll(ctx, ref)
				r.enqueuer.notify(ref, c)
			}
			r.enqueuer.notify(ref, c)
		}()
	}
}

// postpones reports whether the reconcile of an unchanged, Ready resource would compete with a restore for the
// CPU. The resource is then enqueued after the restore.
func (c *kindController) postpones(mg lifecycle.Resource) bool {
	r := c.restoreLoop.Load()
	if r == nil || meta.WasDeleted(mg) {
		return false
	}
	ready := mg.GetCondition(xpv2.TypeReady)
	readyAndUnchanged := ready.Status == corev1.ConditionTrue && ready.ObservedGeneration == mg.GetGeneration()
	ref := connection.RefOf(mg)
	r.mu.Lock()
	defer r.mu.Unlock()
	pending, running := r.pending[ref]
	if !running || !readyAndUnchanged || !r.mayRestore(mg) {
		return false
	}
	pending.Merge(mirror.TopicsChanged(r.kind.ExternalKey(mg)))
	r.pending[ref] = pending
	return true
}

// take returns the pending changes of a provider configuration. If there are none, its goroutine must exit.
func (r *restoreLoop) take(ref connection.Ref) mirror.Changes {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.pending[ref]
	r.pending[ref] = mirror.Changes{}
	if !c.Restarted {
		delete(r.pending, ref)
	}
	return c
}

// restoreAll restores the objects of a provider configuration, with as many goroutines as a server
// may admit commands.
func (r *restoreLoop) restoreAll(ctx context.Context, ref connection.Ref) {
	set, running := r.sets.Running(ref)
	if !running {
		return
	}
	// Like a reconcile, a restore waits for the first snapshots, because any server may object.
	tried := func(context.Context) (bool, error) { return set.UntilTried() == 0, nil }
	if err := wait.PollUntilContextCancel(ctx, triedPoll, true, tried); err != nil {
		return
	}
	all := r.lister.Of(ref)
	names := make(chan types.NamespacedName, len(all))
	for _, mg := range all {
		names <- client.ObjectKeyFromObject(mg)
	}
	close(names)
	var restoring sync.WaitGroup
	for range min(len(all), kea.MaxConnections) {
		restoring.Go(func() {
			for name := range names {
				r.restore(ctx, name)
			}
		})
	}
	restoring.Wait()
}

// restore restores the object of one resource. The lock keeps a deletion from finding nothing in Kea
// and removing the finalizer just before the object returns.
func (r *restoreLoop) restore(ctx context.Context, name types.NamespacedName) {
	k, restores := r.kind.(lifecycle.Restorer)
	if !restores {
		return
	}
	defer r.locks.lock(name)()
	mg := r.kind.Info().New()
	if err := r.reader.Get(ctx, name, mg, client.UnsafeDisableDeepCopy); err != nil || !r.mayRestore(mg) {
		return
	}
	if meta.WasDeleted(mg) && !r.stillAwaitsOwner(ctx, mg) {
		return
	}
	if r.hasForeignStatus(ctx, mg) {
		return
	}
	sent, err := k.Restore(ctx, r.env, mg)
	if !sent || r.changeLogger == nil {
		return
	}
	mg.GetObjectKind().SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(r.kind.Info().Name)) // The cache omits it.
	if err := r.changeLogger.Log(ctx, mg, changelogs.OperationType_OPERATION_TYPE_UPDATE, err, nil); err != nil {
		r.log.Info("Cannot record a change log entry", "kind", r.kind.Info().Name, "resource", name.String(), "error", err)
	}
}

// mayRestore reports whether the managed reconciler would call the external client of a cached resource
// with the right to create and update, and without writing the resource first.
func (r *restoreLoop) mayRestore(mg lifecycle.Resource) bool {
	if isPaused(mg, r.policiesEnabled) {
		return false
	}
	if !meta.FinalizerExists(mg, managed.FinalizerName) {
		return false // The reconciler would save the finalizer first.
	}
	policy := policyOf(mg, r.policiesEnabled)
	if policy.Validate() != nil {
		return false
	}
	return policy.ShouldCreate() && policy.ShouldUpdate()
}
