// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"sync/atomic"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// A Queue is the work queue of a controller.
type Queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// A QueueSource is a source.Source through which code outside a controller enqueues requests, for example
// after a change in Kea. It outlives restarts of the controller. Its methods are safe for concurrent use and
// do not block.
type QueueSource struct{ queue atomic.Pointer[Queue] }

// Start implements source.Source.
func (s *QueueSource) Start(ctx context.Context, q Queue) error {
	s.queue.Store(&q)
	context.AfterFunc(ctx, func() { s.queue.CompareAndSwap(&q, nil) })
	return nil
}

// Queue returns the queue of the running controller, or nil.
func (s *QueueSource) Queue() Queue {
	if q := s.queue.Load(); q != nil {
		return *q
	}
	return nil
}

// AddAfter enqueues a request after a delay, which may be zero. It drops the request while the controller
// does not run, because a controller reconciles every object when it starts.
func (s *QueueSource) AddAfter(req reconcile.Request, delay time.Duration) {
	if q := s.Queue(); q != nil {
		q.AddAfter(req, delay)
	}
}
