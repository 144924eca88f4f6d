// SPDX-License-Identifier: Apache-2.0

// Package fairqueue provides a controller's work queue in which namespaces take turns. In controller-runtime's
// priority queue, one namespace's backlog delays all others.
//
// Priorities take turns too. Otherwise, a backlog of new resources would block the retries of other namespaces.
package fairqueue

import (
	"context"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/kube"
)

// Options configure a queue. The zero value sets no limits.
type Options struct {
	// Limit applies before a request is chosen. crossplane-runtime limits each request instead, which makes
	// a new resource wait for all earlier requests.
	Limit *rate.Limiter
	// BackendOf names the external system for which a request may have to wait, or returns "". A backend may occupy
	// as many of the Workers as remain idle: one backend gets 1/2 of them, and two backends get 1/3 each.
	BackendOf func(reconcile.Request) string
	Workers   int
}

// An entry is a request that no worker has taken yet.
type entry struct {
	priority int
	backend  string
	// timer ends the delay at the time due. It is nil if the request is due.
	timer *time.Timer
	due   time.Time
	// leaf is nil while the request is delayed, or waits for its running reconcile.
	leaf *line
}

// queue implements priorityqueue.PriorityQueue. client-go's queue provides the metrics, and ensures that
// a request has only one worker. Its delays are not used, because an earlier Add would not cancel them.
type queue struct {
	kube.Queue

	options Options
	backoff workqueue.TypedRateLimiter[reconcile.Request]
	// open is canceled when the queue shuts down.
	open context.Context // The queue's interface takes no context.
	shut context.CancelFunc

	mu      sync.Mutex // guards the fields below, and the calls of Queue that use lines
	changed sync.Cond
	lines   lines
	// running maps the requests that have a worker to their backends.
	running map[reconcile.Request]string
}

// New is a value for the option NewQueue of a controller.
func (o Options) New(name string, backoff workqueue.TypedRateLimiter[reconcile.Request]) kube.Queue {
	q := &queue{
		options: o,
		backoff: backoff,
		lines:   lines{entries: map[reconcile.Request]*entry{}},
		running: map[reconcile.Request]string{},
	}
	q.changed.L = &q.mu
	q.open, q.shut = context.WithCancel(context.Background())
	q.Queue = workqueue.NewTypedRateLimitingQueueWithConfig(backoff, workqueue.TypedRateLimitingQueueConfig[reconcile.Request]{
		DelayingQueue: workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[reconcile.Request]{
			Name:  name,
			Queue: workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[reconcile.Request]{Name: name, Queue: &q.lines}),
		}),
	})
	return q
}

// AddWithPriority adds requests to a controller's queue, which must be a priorityqueue.PriorityQueue.
func AddWithPriority(q kube.Queue, priority int, reqs ...reconcile.Request) {
	if p, ok := q.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		p.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reqs...)
	}
}

// Add implements kube.Queue.
func (q *queue) Add(req reconcile.Request) { q.AddWithOpts(priorityqueue.AddOpts{}, req) }

// AddAfter implements kube.Queue.
func (q *queue) AddAfter(req reconcile.Request, delay time.Duration) {
	q.AddWithOpts(priorityqueue.AddOpts{After: delay}, req)
}

// AddRateLimited implements kube.Queue.
func (q *queue) AddRateLimited(req reconcile.Request) {
	q.AddWithOpts(priorityqueue.AddOpts{RateLimited: true}, req)
}

// AddWithOpts implements priorityqueue.PriorityQueue. It adds all requests under one lock. Otherwise, the workers
// would take the requests of a large batch as they arrive, whatever their priorities.
func (q *queue) AddWithOpts(o priorityqueue.AddOpts, reqs ...reconcile.Request) {
	backends := make([]string, len(reqs))
	if q.options.BackendOf != nil {
		for i, req := range reqs {
			backends[i] = q.options.BackendOf(req)
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for i, req := range reqs {
		if o.RateLimited {
			o.After = q.backoff.When(req)
		}
		q.add(req, backends[i], ptr.Deref(o.Priority, 0), o.After)
	}
}

// add keeps the highest priority and the shortest delay of a request that is added repeatedly. The caller holds mu.
func (q *queue) add(req reconcile.Request, backend string, priority int, delay time.Duration) {
	due := time.Now().Add(delay)
	e, known := q.lines.entries[req]
	if !known {
		e = &entry{priority: priority}
		q.lines.entries[req] = e
	}
	e.priority = max(e.priority, priority)
	e.backend = backend
	alreadyDue := known && e.timer == nil
	switch {
	case delay <= 0 || alreadyDue:
		e.endDelay()
		q.Queue.Add(req)
		q.changed.Signal()
	case !known || due.Before(e.due):
		e.endDelay()
		e.due = due
		e.timer = time.AfterFunc(delay, func() {
			q.mu.Lock()
			defer q.mu.Unlock()
			if e.endDelay() {
				q.Queue.AddAfter(req, 0) // This counts in workqueue_retries_total.
				q.changed.Signal()
			}
		})
	}
}

// endDelay reports whether the request was delayed.
func (e *entry) endDelay() bool {
	if e.timer == nil {
		return false
	}
	e.timer.Stop()
	e.timer = nil
	return true
}

// Get implements kube.Queue.
func (q *queue) Get() (req reconcile.Request, shutdown bool) {
	req, _, shutdown = q.GetWithPriority()
	return req, shutdown
}

// GetWithPriority implements priorityqueue.PriorityQueue.
func (q *queue) GetWithPriority() (req reconcile.Request, priority int, shutdown bool) {
	if q.options.Limit != nil && q.options.Limit.Wait(q.open) != nil {
		return req, 0, true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for ; q.open.Err() == nil; q.changed.Wait() {
		if q.lines.advance(q.mayStart) {
			req, _ = q.Queue.Get()
			e := q.lines.entries[req]
			delete(q.lines.entries, req)
			q.running[req] = e.backend
			return req, e.priority, false
		}
	}
	return req, 0, true
}

// mayStart reports whether a backend may occupy another worker.
func (q *queue) mayStart(backend string) bool {
	own := 0
	for _, other := range q.running {
		if other == backend {
			own++
		}
	}
	idle := q.options.Workers - len(q.running)
	return backend == "" || own == 0 || own < idle
}

// Done implements kube.Queue.
func (q *queue) Done(req reconcile.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.running, req)
	q.Queue.Done(req)
	q.changed.Signal()
}

// ShutDown implements kube.Queue. It drops the waiting requests, so that workqueue_depth is 0 for the next queue.
func (q *queue) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.shut()
	q.changed.Broadcast()
	for req := range q.running {
		q.Queue.Done(req)
	}
	q.Queue.ShutDown()
	for q.Len() > 0 {
		q.Queue.Get()
	}
}
