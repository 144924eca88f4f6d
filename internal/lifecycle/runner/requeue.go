// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const (
	// minPoll is the shortest interval that the annotation crossplane.io/poll-interval can set.
	// Changes in Kea arrive as events, so frequent polls are unnecessary.
	minPoll = 10 * time.Second
	// pollJitter is the fraction of the poll interval over which the polls of resources are spread.
	pollJitter = 0.1
	// runtimeConflictDelay is how long crossplane-runtime waits after a conflict. The cache catches up much sooner, and
	// the retry would get the low priority of a poll.
	runtimeConflictDelay = time.Second
	// configPoll is how often the cache is checked for a provider configuration that is still
	// missing.
	configPoll = 250 * time.Millisecond
	// startWait is how long after a controller's start its resources wait for the first reconcile of
	// their provider configurations. The controllers start independently of each other.
	startWait = time.Minute
)

// withBackoff requeues a resource with exponential backoff.
func withBackoff() reconcile.Result {
	return reconcile.Result{Requeue: true} //nolint:staticcheck // RequeueAfter cannot express a backoff.
}

// withJitter is a managed.PollIntervalHook.
func withJitter(_ resource.Managed, interval time.Duration) time.Duration {
	return wait.Jitter(interval, pollJitter)
}

// retry decides when a failed resource is reconciled again. While all servers are unavailable, the
// resource waits until a server returns or the next poll is due. After a *WaitError, it also waits
// while only some servers are unavailable. A resource that waits for its owner is never retried.
// All other errors are retried with backoff.
func (s *scheduler) retry(r lifecycle.Resource, err error) reconcile.Result {
	ref := connection.RefOf(r)
	set, running := s.sets.Running(ref)
	if !running {
		return s.atNextPoll(r)
	}
	key := s.kind.ExternalKey(r)
	if key == "" {
		return withBackoff()
	}
	someUnavailable, allUnavailable := set.TrackUnavailable(key)
	// If CheckNew returns an error, it also arranges for the resource to be enqueued when the error changes.
	willBeEnqueued := someUnavailable
	if !someUnavailable && !meta.WasDeleted(r) {
		willBeEnqueued = s.sets.CheckNew(ref, key) != nil
	}
	if _, awaitsOwner := errors.AsType[ownerAwaitedError](err); awaitsOwner || allUnavailable {
		return s.atNextPoll(r)
	}
	if _, waits := errors.AsType[*lifecycle.WaitError](err); waits && willBeEnqueued {
		return s.atNextPoll(r)
	}
	return withBackoff()
}

// atNextPoll requeues a resource after the poll interval. An event can enqueue the resource earlier.
func (s *scheduler) atNextPoll(r lifecycle.Resource) reconcile.Result {
	return reconcile.Result{RequeueAfter: withJitter(r, s.poll)}
}

// untilComposerRuns returns how long to postpone a deletion, whose effect depends on whether the machine remains.
func (c *kindController) untilComposerRuns(r lifecycle.Resource) time.Duration {
	if !meta.WasDeleted(r) || c.composer == nil {
		return 0
	}
	if time.Since(c.started) < cached.SyncLimit && c.composer.Starting() {
		return time.Second
	}
	return 0
}

// untilTried returns how long to postpone a resource whose servers have not been read yet. The
// first snapshot enqueues the resource, so no worker has to wait for it.
func (c *kindController) untilTried(ctx context.Context, r lifecycle.Resource) time.Duration {
	if set, ok := c.sets.Running(connection.RefOf(r)); ok {
		if externalKey := c.kind.ExternalKey(r); externalKey != "" {
			return set.UntilTried(externalKey)
		}
		return 0
	}
	_, err := configOf(ctx, c.reader, connection.RefOf(r))
	justCreated := time.Since(r.GetCreationTimestamp().Time).Abs() <= readWait
	switch {
	case err == nil && !c.sets.Reconciled(connection.RefOf(r)):
		return time.Until(c.started.Add(startWait))
	case isConfigMissing(err) && justCreated && !meta.WasDeleted(r):
		// The resource and its provider configuration may have been created together, and their caches
		// are updated independently.
		return configPoll
	default:
		return 0
	}
}
