// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// enqueuer enqueues the resources that a change in Kea concerns: those that depend on its topics.
type enqueuer struct {
	// kind is the name of the resources' kind.
	kind string
	all  *lister
	// perSecond is how many resources of one provider configuration are enqueued in a second, on
	// average. What changes meanwhile is enqueued together: a server of which everything changes all
	// the time costs no more than that. All may be enqueued once more than that at the beginning: Kea
	// may lose its memory soon after another change.
	perSecond int
	// signal has room for one: a change that finds it full has been announced.
	signal chan struct{}

	mu      sync.Mutex // guards pending
	pending map[batchKey]mirror.Changes
	// paces limits how often the resources of a provider configuration are enqueued. Only the goroutine uses it.
	paces map[batchKey]enqueuePace
}

// enqueuePace is how far a provider configuration is ahead of its average rate.
type enqueuePace struct {
	// until is when it is no longer ahead.
	until time.Time
	// most is how far the largest change so far has put it ahead. Another one of that size need not wait.
	most time.Duration
}

// batchKey is a provider configuration of which changes are pending. Those that concern many resources are
// kept apart, so that a device does not wait for all others.
type batchKey struct {
	ref  connection.Ref
	many bool
}

// enqueueShare is which part of all reconciles the changes of one provider configuration may cause on
// average, a quarter: all that a server holds may change all the time.
const enqueueShare = 4

// few is how many devices and addresses are few.
const few = 100

func newEnqueuer(kind string, all *lister, perSecond int) *enqueuer {
	return &enqueuer{
		kind: kind, all: all, perSecond: perSecond, signal: make(chan struct{}, 1),
		pending: map[batchKey]mirror.Changes{}, paces: map[batchKey]enqueuePace{},
	}
}

// notify is a listener of connection.Sets: it adds the changes to the pending ones and
// returns at once.
func (en *enqueuer) notify(ref connection.Ref, c mirror.Changes) {
	c.Servers = false
	if c.Empty() {
		return
	}
	_, subnets := c.Topics[mirror.AnySubnet]
	key := batchKey{ref: ref, many: c.Everything || subnets || len(c.Topics) > few}
	en.mu.Lock()
	defer en.mu.Unlock()
	p := en.pending[key]
	p.Merge(c)
	en.pending[key] = p
	select {
	case en.signal <- struct{}{}:
	default:
	}
}

// start is a source of controller-runtime.
func (en *enqueuer) start(ctx context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	go func() {
		timer := time.NewTimer(0)
		defer timer.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-en.signal:
			case <-timer.C:
			}
			if d := en.enqueue(q); d > 0 {
				timer.Reset(d)
			}
		}
	}()
	return nil
}

// enqueue enqueues the resources that are due, and returns how long to wait for the next ones; 0 if none are left.
func (en *enqueuer) enqueue(q workqueue.TypedRateLimitingInterface[reconcile.Request]) time.Duration {
	due, again := en.take()
	for key, c := range due {
		takes := time.Duration(en.add(q, key, c)) * time.Second / time.Duration(en.perSecond)
		p, late := en.paces[key]
		if !late {
			p.until = time.Now()
		}
		en.paces[key] = enqueuePace{until: p.until.Add(takes), most: max(p.most, takes)}
	}
	return again
}

// take returns the changes that are due, and how long it takes until others are; 0 if there are none.
func (en *enqueuer) take() (due map[batchKey]mirror.Changes, again time.Duration) {
	now := time.Now()
	maps.DeleteFunc(en.paces, func(_ batchKey, p enqueuePace) bool { return !p.until.After(now) })
	due = map[batchKey]mirror.Changes{}
	en.mu.Lock()
	defer en.mu.Unlock()
	for key, c := range en.pending {
		p := en.paces[key]
		if d := p.until.Sub(now) - p.most; d > 0 {
			if again == 0 || d < again {
				again = d
			}
			continue
		}
		due[key] = c
		delete(en.pending, key)
	}
	return due, again
}

// add enqueues the resources that changes concern, and returns how many.
func (en *enqueuer) add(q workqueue.TypedRateLimitingInterface[reconcile.Request], key batchKey, c mirror.Changes) int {
	reqs := en.concerned(key.ref, c)
	for _, req := range reqs {
		// The backoff of a resource that was to be retried after an error starts over: the cause may
		// be gone.
		q.Forget(req)
	}
	priority := prioritySingle
	if key.many {
		priority = priorityMany
	}
	addWithPriority(q, priority, reqs...)
	return len(reqs)
}

// concerned returns the resources that changes concern, but for those whose own write was the cause.
func (en *enqueuer) concerned(ref connection.Ref, c mirror.Changes) []reconcile.Request {
	reqs := map[reconcile.Request]struct{}{}
	add := func(all []Resource, cause string) {
		for _, r := range all {
			req := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)}
			if connection.RefOf(r) == ref && (cause == "" || en.kind+" "+req.String() != cause) {
				reqs[req] = struct{}{}
			}
		}
	}
	if c.Everything {
		c.Topics = nil
		add(en.all.of(ref), "")
	}
	for topic, cause := range c.Topics {
		add(en.all.with(topic), cause)
	}
	return slices.Collect(maps.Keys(reqs))
}
