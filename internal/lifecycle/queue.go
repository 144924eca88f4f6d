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

// Priorities of requests. New and edited resources have controller-runtime's default of 0.
const (
	// prioritySingle is for a retry, and for a change in Kea that affects few resources.
	prioritySingle = -10
	// priorityMany is for polls, and for a change that affects many resources. controller-runtime
	// uses the same priority for the resources that exist at startup.
	priorityMany = handler.LowPriority
)

// burst is the number of seconds of the rate limit that an idle queue can save up.
const burst = 10

// reconcileLimit is the rate limit of one kind. It protects the API server and Kea, so the queue
// takes a token for every reconcile, and the scheduler returns the token if the reconcile succeeded
// without writing to either.
type reconcileLimit struct{ *rate.Limiter }

func newReconcileLimit(perSecond int) reconcileLimit {
	return reconcileLimit{rate.NewLimiter(rate.Limit(perSecond), burst*perSecond)}
}

// refund returns one token. A rate.Reservation cannot be canceled after its time has come.
func (l reconcileLimit) refund() { l.ReserveN(time.Now(), -1) }

const (
	// yield is subtracted from a request's priority while its tenant uses its full share of the
	// workers. Other tenants then go first, and the tenant's own requests keep their order.
	yield = 1000
	// yieldPause is how long a worker waits if it finds only requests that have to yield.
	yieldPause = 100 * time.Millisecond
)

// queue wraps controller-runtime's priority queue. It limits the rate at which workers get
// requests, and the number of workers that one tenant can occupy.
//
// The rate limit applies before a request is chosen. crossplane-runtime limits each request
// instead, which makes a new resource wait for all earlier requests, including duplicates.
type queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]

	workers int
	limit   reconcileLimit
	// refOf returns the provider configuration of a resource, and whether the resource exists.
	refOf func(reconcile.Request) (connection.Ref, bool)
	// open is canceled when the queue shuts down.
	open context.Context // The queue's interface takes no context.
	shut context.CancelFunc

	mu sync.Mutex // guards running
	// running maps each request that a worker is processing to its tenant.
	running map[reconcile.Request]connection.Ref
}

// newQueue returns the queue constructor for a controller with the given number of workers.
func newQueue(workers int, limit reconcileLimit, refOf func(reconcile.Request) (connection.Ref, bool)) func(string, workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return func(name string, backoff workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
		open, shut := context.WithCancel(context.Background())
		return &queue{
			PriorityQueue: priorityqueue.New(name, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = backoff }),
			workers:       workers, limit: limit,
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
		AddWithPriority(q.PriorityQueue, priority-yield, req)
		q.PriorityQueue.Done(req)
		if yielded {
			select {
			case <-q.open.Done():
			case <-time.After(yieldPause):
			}
		}
	}
}

// begin reports whether a request may start, and records it as running if so. A tenant may occupy
// as many workers as remain idle: one tenant gets 1/2 of them, and two tenants get 1/3 each.
// Another tenant therefore always finds an idle worker.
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

// tenant returns the tenant of a provider configuration. All ProviderConfigs of a namespace belong
// to one tenant, and each ClusterProviderConfig is a separate tenant.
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
	// This comes last, because the queue may hand the request out again at once.
	q.PriorityQueue.Done(req)
}

// ShutDown implements workqueue.TypedInterface.
func (q *queue) ShutDown() {
	q.shut()
	q.PriorityQueue.ShutDown()
}

// ShutDownWithDrain implements workqueue.TypedInterface. Like the priority queue, it does not
// drain.
func (q *queue) ShutDownWithDrain() { q.ShutDown() }

// AddWithPriority adds requests to a controller's queue, which must be a priority queue.
// controller-runtime's default queue is one.
func AddWithPriority(q workqueue.TypedRateLimitingInterface[reconcile.Request], priority int, reqs ...reconcile.Request) {
	if p, ok := q.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		p.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reqs...)
	}
}
