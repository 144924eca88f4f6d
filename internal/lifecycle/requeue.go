// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
)

const (
	// minPoll is the shortest poll interval that a resource may ask for with the
	// annotation crossplane.io/poll-interval: changes come as events, not by polling.
	minPoll = 10 * time.Second
	// pollJitter spreads the polls of resources that were made together, as a part of their poll interval.
	pollJitter = 0.1
	// configPoll is how often the cache is read for a provider configuration that is not there yet.
	configPoll = 250 * time.Millisecond
)

// again has a resource reconciled again, after a time that grows with each attempt.
func again() reconcile.Result {
	return reconcile.Result{Requeue: true} //nolint:staticcheck // No fixed time is right for all attempts.
}

// untilPoll has a resource reconciled again with its next poll.
func (p *pass) untilPoll() reconcile.Result {
	interval := p.poll
	if own, ok := meta.GetPollInterval(p.it); ok {
		interval = max(own, minPoll)
	}
	return reconcile.Result{RequeueAfter: wait.Jitter(interval, pollJitter)}
}

// retry returns when what has failed is tried again. While no server can be used, that is with the next poll, or when one can:
// the resource is enqueued then. So it is while some cannot, if the error was a *WaitError.
func (p *pass) retry(waits bool) reconcile.Result {
	ref, externalKey := connection.RefOf(p.it), p.kind.externalKey(p.it)
	some, all := true, true
	if set, ok := p.sets.Running(ref); ok {
		if externalKey == "" {
			return again()
		}
		some, all = set.TrackUnavailable(externalKey)
		some = some || !meta.WasDeleted(p.it) && p.sets.CheckNew(ref, externalKey) != nil
	}
	if all || waits && some {
		return reconcile.Result{RequeueAfter: wait.Jitter(p.poll, pollJitter)}
	}
	return again()
}

// untilTried returns how long a resource is to be left alone since its servers have not been read for the first time yet: it is
// enqueued when they have. No worker waits for a server to be read.
func (c *kindController) untilTried(ctx context.Context, r Resource) time.Duration {
	if set, ok := c.sets.Running(connection.RefOf(r)); ok {
		if externalKey := c.kind.externalKey(r); externalKey != "" {
			return set.UntilTried(externalKey)
		}
		return 0
	}
	// Both may have been created together, and a cache may have one before the other.
	if time.Since(r.GetCreationTimestamp().Time).Abs() > readWait || meta.WasDeleted(r) {
		return 0
	}
	if _, err := configOf(ctx, c.reader, connection.RefOf(r)); isConfigMissing(err) {
		return configPoll
	}
	return 0
}
