// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// scheduler decides whether the managed reconciler runs for a request, and when it runs next.
type scheduler struct {
	*kindController

	reconciler *managed.Reconciler
	poll       time.Duration
	failures   failureLog
	log        logging.Logger
	// finalized maps the name of a resource whose finalizer was removed to its UID, until the cache
	// drops the resource. The write that deletes an object yields no new version to wait for.
	finalized sync.Map
}

// Reconcile implements reconcile.Reconciler.
func (s *scheduler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	result, err := s.schedule(ctx, req)
	if kerrors.IsConflict(err) {
		// The cache does not have the provider's last write yet.
		result = withBackoff()
		err = nil
	}
	if err != nil || result.Requeue { //nolint:staticcheck // See withBackoff.
		result.Priority = new(prioritySingle)
	}
	return result, err
}

// schedule reconciles a resource if it belongs to this shard and its servers have been read.
func (s *scheduler) schedule(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	stored := s.kind.Info().New()
	err := s.written.Get(ctx, s.reader, req.NamespacedName, stored, client.UnsafeDisableDeepCopy)
	if kerrors.IsNotFound(err) {
		s.finalized.Delete(req.NamespacedName)
		s.lostOwners.Delete(req.NamespacedName)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get %s: %w", s.kind.Info().Name, err)
	}
	serves, err := s.serves(ctx, stored)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !serves {
		s.written.Forget(req.NamespacedName) // Another process writes the resource from now on.
		return reconcile.Result{}, nil
	}
	if s.isFinalized(stored) {
		return reconcile.Result{}, nil
	}
	delay := max(s.untilTried(ctx, stored), s.untilComposerRuns(stored))
	if delay > 0 || s.postpones(stored) {
		s.limit.refund()
		return reconcile.Result{RequeueAfter: delay}, nil // The request keeps its priority.
	}
	s.stopWorkIfPaused(stored)
	result, err := s.run(ctx, req, stored)
	if result.RequeueAfter >= minPoll {
		result.Priority = new(priorityMany)
	}
	return result, err
}

// isFinalized reports whether a deleted resource no longer has the provider's finalizer. The runtime
// only counts finalizers, and would call Delete if another controller's finalizer is the last one.
func (s *scheduler) isFinalized(r lifecycle.Resource) bool {
	if !meta.WasDeleted(r) {
		return false
	}
	uid, _ := s.finalized.Load(client.ObjectKeyFromObject(r))
	return uid == r.GetUID() || !meta.FinalizerExists(r, managed.FinalizerName)
}

// stopWorkIfPaused stops the servers' background work for a paused resource, before the reconcile reports
// the pause. An event handler could not do this, because a running reconcile would undo it.
func (s *scheduler) stopWorkIfPaused(r lifecycle.Resource) {
	k, worksInBackground := s.kind.(lifecycle.Pauser)
	if !worksInBackground || !isPaused(r, s.policiesEnabled) {
		return
	}
	if set, running := s.sets.Running(connection.RefOf(r)); running {
		k.Pause(r, set)
	}
}

// run runs the managed reconciler once or twice. The runtime records the time to readiness and
// removes the finalizer only in the run after a change, which would otherwise wait for a backoff or
// a poll. There is no third run, so a change that has no effect cannot cause a busy loop.
func (s *scheduler) run(ctx context.Context, req reconcile.Request, stored lifecycle.Resource) (reconcile.Result, error) {
	hasTurn := s.takeExpiryTurn(stored)
	state := &reconcileState{stored: stored, hasExpiryTurn: hasTurn}
	result, err := s.runOnce(ctx, req, state)
	succeeded := err == nil && result.RequeueAfter > 0
	wroteNothing := state.inSync && state.stored.GetResourceVersion() == stored.GetResourceVersion()
	if succeeded && wroteNothing {
		s.limit.refund()
	}
	if state.rerun {
		state = &reconcileState{stored: state.stored, deleted: state.deleted}
		result, err = s.runOnce(ctx, req, state)
	}
	switch {
	case err != nil:
		return reconcile.Result{}, err
	case state.err != nil && state.statusStored: // An unreported error must not wait for Kea.
		return s.retry(state.stored, state.err), nil
	case hasTurn:
		s.expiries.finish(stored.GetUID())
		return result, nil
	default:
		return s.withExpiryPoll(result, state.stored), nil
	}
}

// runOnce runs the managed reconciler and records its outcome.
func (s *scheduler) runOnce(ctx context.Context, req reconcile.Request, state *reconcileState) (reconcile.Result, error) {
	before := state.stored
	state.foreignStatus = s.hasForeignStatus(ctx, before)
	losesObservation := state.foreignStatus && !atProviderOf(before).IsZero()
	if losesObservation && !s.statuses.hasMoved(before) {
		s.log.Info("Ignoring a status that the provider has not written", "kind", s.kind.Info().Name, "resource", lifecycle.Name(before))
	}
	result, err := s.reconciler.Reconcile(withState(ctx, state), req)
	if result.RequeueAfter == runtimeConflictDelay {
		result = withBackoff()
	}
	switch {
	case state.finalized:
		s.finalized.Store(req.NamespacedName, before.GetUID())
		s.failures.finalized(before)
	case state.statusStored:
		s.failures.reconciled(before, state.stored)
	}
	return result, err
}

// reconcileState is shared by the adapters during one run of the managed reconciler.
type reconcileState struct {
	// stored is the latest known version of the resource in the API server. It can belong to the
	// cache and must not be modified.
	stored lifecycle.Resource
	// foreignStatus is the result of kindController.hasForeignStatus for the first version of stored.
	foreignStatus bool
	// hasExpiryTurn means that a later expiry of the lease suffices for a status write.
	hasExpiryTurn bool
	// err is the error of the initializer, the connector or the external client. The runtime reports
	// these errors in the status and does not return them.
	err error
	// createdReady is the Ready condition that Create read back, or nil if it is inconclusive.
	createdReady *xpv2.Condition
	// inSync is set when Observe succeeded and found nothing to write to Kea.
	inSync bool
	// rerun requests a second run, because the first run finished its work in Kea.
	rerun bool
	// deleted is set when Delete has succeeded. The second run inherits it.
	deleted bool
	// statusStored is set when the API server is known to have the status of this run.
	statusStored bool
	// finalized is set when the finalizer has been removed.
	finalized bool
}

type stateKey struct{}

func withState(ctx context.Context, s *reconcileState) context.Context {
	return context.WithValue(ctx, stateKey{}, s)
}

// stateFrom returns the state that the scheduler added to the context.
func stateFrom(ctx context.Context) *reconcileState { return ctx.Value(stateKey{}).(*reconcileState) }

// track records err and returns it.
func (s *reconcileState) track(err error) error {
	s.err = err
	return err
}
