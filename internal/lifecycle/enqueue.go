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
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// enqueuer enqueues the resources that depend on the topics of a change in Kea.
type enqueuer struct {
	// kind is the name of the resources' kind.
	kind string
	all  *Lister
	// perSecond limits the average number of resources that one provider configuration enqueues per
	// second, even if a server's content changes constantly. Changes that arrive in the meantime are
	// batched. One extra batch is allowed at first, because Kea may restart soon after another
	// change.
	perSecond int
	// signal has a capacity of one. If it is full, the goroutine is already about to run.
	signal chan struct{}

	mu      sync.Mutex // guards pending
	pending map[batchKey]mirror.Changes
	// paces limits how often the resources of a provider configuration are enqueued. Only the goroutine uses it.
	paces map[batchKey]enqueuePace
}

// enqueuePace is how far a provider configuration is ahead of its average rate.
type enqueuePace struct {
	// until is when the provider configuration is back at its average rate.
	until time.Time
	// most is the lead that the largest batch so far has caused. Another batch of that size need not
	// wait.
	most time.Duration
}

// batchKey identifies the pending changes of a provider configuration. Changes that affect many
// resources have their own batch, so that a single device does not wait behind them.
type batchKey struct {
	ref  connection.Ref
	many bool
}

// enqueueShare limits the changes of one provider configuration to 1/4 of all reconciles on
// average.
const enqueueShare = 4

// few is the largest number of topics in a change that does not count as affecting many resources.
const few = 100

func newEnqueuer(kind string, all *Lister, perSecond int) *enqueuer {
	return &enqueuer{
		kind: kind, all: all, perSecond: perSecond, signal: make(chan struct{}, 1),
		pending: map[batchKey]mirror.Changes{}, paces: map[batchKey]enqueuePace{},
	}
}

// notify is a listener of connection.Sets: it adds the changes to the pending ones and
// returns at once.
func (en *enqueuer) notify(ref connection.Ref, c mirror.Changes) {
	c.Servers, c.Restarted, c.Renewed = false, false, nil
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

// start implements source.Func.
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

// enqueue enqueues the resources that are due. It returns the time until the next batch is due, or
// 0.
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

// take returns the changes that are due, and the time until the next batch is due, or 0.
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

// add enqueues the resources that the changes affect, and returns their number.
func (en *enqueuer) add(q workqueue.TypedRateLimitingInterface[reconcile.Request], key batchKey, c mirror.Changes) int {
	reqs := en.concerned(key.ref, c)
	for _, req := range reqs {
		// Reset the backoff, because the change may have removed the cause of the error.
		q.Forget(req)
	}
	priority := prioritySingle
	if key.many {
		priority = priorityMany
	}
	AddWithPriority(q, priority, reqs...)
	return len(reqs)
}

// concerned returns the resources that the changes affect, except a resource that caused the
// change.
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
		add(en.all.Of(ref), "")
	}
	for topic, cause := range c.Topics {
		add(en.all.With(topic), cause)
		if topic.IsDevice() {
			add(en.all.With(topic.Linked()), cause)
		}
	}
	return slices.Collect(maps.Keys(reqs))
}
