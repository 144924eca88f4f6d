// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// An idle fleet writes only the expiries of its leases. A resource is polled shortly after its published expiry.
// Machines that have booted together also expire together, so the resources take turns to write.

// minTurnsPerPoll keeps the turns of a small fleet from being minutes apart.
const minTurnsPerPoll = 300

// expiryTurns spaces the turns so that all resources of a kind would need one poll interval. It is safe for
// concurrent use.
type expiryTurns struct {
	poll time.Duration

	mu        sync.Mutex // guards the fields below
	resources int
	// waiting contains the turns that are assigned, and next is the earliest free turn.
	waiting map[types.UID]time.Time
	next    time.Time
	// finished contains the time of each resource's last turn.
	finished map[types.UID]time.Time
}

func newExpiryTurns(poll time.Duration) *expiryTurns {
	return &expiryTurns{poll: poll, waiting: map[types.UID]time.Time{}, finished: map[types.UID]time.Time{}}
}

func (t *expiryTurns) add() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resources++
}

func (t *expiryTurns) remove(r lifecycle.Resource) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resources--
	delete(t.waiting, r.GetUID())
	delete(t.finished, r.GetUID())
}

// grace returns how long an expiry stays in the status. A client that renews at half its lease time also renews at
// about the published expiry. Waiting for that renewal halves the writes.
func (t *expiryTurns) grace() time.Duration { return min(t.poll/30, time.Minute) }

// untilDue returns the time until a resource may join the line. A short lease gets only one turn per poll interval.
// The caller must hold mu.
func (t *expiryTurns) untilDue(uid types.UID, expiry time.Time) time.Duration {
	return max(time.Until(expiry.Add(t.grace())), time.Until(t.finished[uid].Add(t.poll)))
}

// take reports whether a resource has its turn now. If its expiry is due, the resource joins the line.
func (t *expiryTurns) take(uid types.UID, expiry time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	if t.untilDue(uid, expiry) > 0 {
		delete(t.waiting, uid) // Another write may have replaced the expiry.
		return false
	}
	turn, isWaiting := t.waiting[uid]
	if !isWaiting {
		turn = t.next
		if turn.Before(now) {
			turn = now
		}
		t.next = turn.Add(t.poll / time.Duration(max(t.resources, minTurnsPerPoll)))
	}
	if turn.After(now) {
		t.waiting[uid] = turn
		return false
	}
	delete(t.waiting, uid)
	return true
}

// finish records that a resource has used its turn.
func (t *expiryTurns) finish(uid types.UID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.finished[uid] = time.Now()
}

// until returns the time until a resource should call take again. The result is positive, as RequeueAfter requires.
func (t *expiryTurns) until(uid types.UID, expiry time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return max(t.untilDue(uid, expiry), time.Until(t.waiting[uid]), time.Millisecond)
}

// takeExpiryTurn reports whether a later expiry suffices for a status write in this reconcile.
func (c *kindController) takeExpiryTurn(r lifecycle.Resource) bool {
	if _, hasOwnInterval := meta.GetPollInterval(r); hasOwnInterval {
		return true
	}
	expiry := expiryOf(c.kind, r)
	return expiry != nil && c.expiries.poll != 0 && c.expiries.take(r.GetUID(), expiry.Time)
}

// refreshExpiry looks for a renewal that the snapshots have missed. On a large server, they are minutes apart.
func (c *kindController) refreshExpiry(ctx context.Context, r lifecycle.Resource, hasTurn bool) {
	expiry := expiryOf(c.kind, r)
	set, running := c.sets.Running(connection.RefOf(r))
	if expiry == nil || !running {
		return
	}
	var readAfter time.Time
	if hasTurn && expiry.Time.Before(time.Now()) {
		readAfter = expiry.Add(c.expiries.grace() / 2)
	}
	c.kind.(lifecycle.Expirer).RefreshExpiry(ctx, r, set, readAfter)
}

// withExpiryPoll moves the next poll of a resource forward to its turn.
func (c *kindController) withExpiryPoll(result reconcile.Result, r lifecycle.Resource) reconcile.Result {
	expiry := expiryOf(c.kind, r)
	if expiry == nil || result.RequeueAfter == 0 {
		return result
	}
	return reconcile.Result{RequeueAfter: min(result.RequeueAfter, c.expiries.until(r.GetUID(), expiry.Time)), Priority: new(priorityMany)}
}

func expiryOf(k lifecycle.ControllerKind, r lifecycle.Resource) *metav1.Time {
	if expirer, ok := k.(lifecycle.Expirer); ok {
		return expirer.Expiry(r)
	}
	return nil
}

// withoutLaterExpiry returns a resource with the stored expiry, if its own expiry is later.
func withoutLaterExpiry(k lifecycle.ControllerKind, r, stored lifecycle.Resource) lifecycle.Resource {
	published := expiryOf(k, stored)
	if !published.Before(expiryOf(k, r)) { // Before is false if either time is nil.
		return r
	}
	out := deepCopy(r)
	*expiryOf(k, out) = *published
	return out
}
