// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
)

// Priorities of requests. New and edited resources have 0, which is that of controller-runtime.
const (
	// prioritySingle is for a resource that a change in Kea concerns, and for a retry.
	prioritySingle = -10
	// priorityMany is for resources that one event concerns together, and for those that are polled:
	// the same as controller-runtime gives those that are there when the provider starts.
	priorityMany = handler.LowPriority
)

// burst is how many seconds' worth of reconciles may come at once after a time without any.
const burst = 10

const (
	// yield is how much a request's priority is lowered while its tenant has its share of the workers: the
	// requests of all others go first then, and those of the tenant keep their order.
	yield = 1000
	// yieldPause is how long a worker rests that finds only such requests.
	yieldPause = 100 * time.Millisecond
)

// queue is controller-runtime's priority queue, which hands requests out to workers at a limited rate,
// and limits how many workers a tenant has.
//
// The rate is limited before a request is chosen: with a limit on requests, as that of
// crossplane-runtime, a new resource would wait until all have been let through that came before,
// and those that came several times more than once.
type queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]

	workers int
	limit   *rate.Limiter
	// refOf returns the provider configuration of a resource, and whether the resource exists.
	refOf func(reconcile.Request) (connection.Ref, bool)
	// open ends with the queue.
	open context.Context // The interface has none.
	shut context.CancelFunc

	mu sync.Mutex // guards running
	// running has the tenant of each request that a worker has.
	running map[reconcile.Request]connection.Ref
}

// newQueue returns a function that makes a queue for a controller with some workers.
func newQueue(workers, perSecond int, refOf func(reconcile.Request) (connection.Ref, bool)) func(string, workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return func(name string, backoff workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
		open, shut := context.WithCancel(context.Background())
		return &queue{
			PriorityQueue: priorityqueue.New(name, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = backoff }),
			workers:       workers, limit: rate.NewLimiter(rate.Limit(perSecond), burst*perSecond),
			refOf: refOf, open: open, shut: shut, running: map[reconcile.Request]connection.Ref{},
		}
	}
}

// Get implements workqueue.TypedInterface.
func (q *queue) Get() (req reconcile.Request, shutdown bool) {
	req, _, shutdown = q.GetWithPriority()
	return req, shutdown
}

// GetWithPriority blocks until there is a request that may be worked on.
func (q *queue) GetWithPriority() (req reconcile.Request, priority int, shutdown bool) {
	if q.limit.Wait(q.open) != nil {
		return req, 0, true
	}
	for {
		req, priority, shutdown = q.PriorityQueue.GetWithPriority()
		yielded := priority <= -yield
		if yielded {
			priority += yield
		}
		if shutdown || q.begin(req) {
			return req, priority, shutdown
		}
		addWithPriority(q.PriorityQueue, priority-yield, req)
		q.PriorityQueue.Done(req)
		if yielded {
			select {
			case <-q.open.Done():
			case <-time.After(yieldPause):
			}
		}
	}
}

// begin reports whether a request may be worked on, and counts it then. A tenant may have as many workers as
// are left over by all: one has half of them, two have a third each. So a further one always finds a free
// worker, whatever the others wait for.
func (q *queue) begin(req reconcile.Request) bool {
	ref, exists := q.refOf(req)
	if !exists {
		return true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	own, free := 0, q.workers-len(q.running)
	for _, other := range q.running {
		if other == tenant(ref) {
			own++
		}
	}
	if own > 0 && own >= free {
		return false
	}
	q.running[req] = tenant(ref)
	return true
}

// tenant returns the provider configuration as one of its tenant: all ProviderConfigs of a namespace are one
// tenant's, who may have any number of them, and each ClusterProviderConfig is a tenant of its own.
func tenant(ref connection.Ref) connection.Ref {
	if ref.Namespace != "" {
		ref.Name = ""
	}
	return ref
}

// Done implements workqueue.TypedInterface.
func (q *queue) Done(req reconcile.Request) {
	q.mu.Lock()
	delete(q.running, req)
	q.mu.Unlock()
	// After it has been counted: it may be handed out again at once.
	q.PriorityQueue.Done(req)
}

// ShutDown implements workqueue.TypedInterface.
func (q *queue) ShutDown() {
	q.shut()
	q.PriorityQueue.ShutDown()
}

// ShutDownWithDrain implements workqueue.TypedInterface. It does not drain, as that of the priority
// queue does not.
func (q *queue) ShutDownWithDrain() { q.ShutDown() }

// addWithPriority adds requests to the queue of the controller, which is one of this package.
func addWithPriority(q workqueue.TypedRateLimitingInterface[reconcile.Request], priority int, reqs ...reconcile.Request) {
	if p, ok := q.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		p.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reqs...)
	}
}
