// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube/fairqueue"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// enqueuer enqueues the resources that depend on the topics of a change in Kea.
type enqueuer struct {
	// kind is the name of the resources' kind.
	kind string
	all  *Lister
	// signal has a capacity of one. If it is full, the goroutine is already about to run.
	signal chan struct{}

	mu      sync.Mutex // guards pending
	pending map[batchKey]mirror.Changes
}

// batchKey identifies the pending changes of a provider configuration. Changes that affect many
// resources have their own batch, so that a single device does not wait behind them.
type batchKey struct {
	ref  connection.Ref
	many bool
}

// few is the largest number of topics in a change that does not count as affecting many resources.
const few = 100

func newEnqueuer(kind string, all *Lister) *enqueuer {
	return &enqueuer{kind: kind, all: all, signal: make(chan struct{}, 1), pending: map[batchKey]mirror.Changes{}}
}

// notify is a listener of connection.Sets: it adds the changes to the pending ones and
// returns at once.
func (en *enqueuer) notify(ref connection.Ref, c mirror.Changes) {
	c.Servers = false
	c.Restarted = false
	c.Renewed = nil
	if c.Empty() {
		return
	}
	_, subnetsChanged := c.Topics[mirror.AnySubnet]
	key := batchKey{ref: ref, many: c.Everything || subnetsChanged || len(c.Topics) > few}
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
		for {
			select {
			case <-ctx.Done():
				return
			case <-en.signal:
				for key, c := range en.take() {
					en.add(q, key, c)
				}
			}
		}
	}()
	return nil
}

// take returns and clears the pending changes.
func (en *enqueuer) take() map[batchKey]mirror.Changes {
	en.mu.Lock()
	defer en.mu.Unlock()
	defer clear(en.pending)
	return maps.Clone(en.pending)
}

// add enqueues the resources that the changes affect.
func (en *enqueuer) add(q workqueue.TypedRateLimitingInterface[reconcile.Request], key batchKey, c mirror.Changes) {
	reqs := en.concerned(key.ref, c)
	for _, req := range reqs {
		// Reset the backoff, because the change may have removed the cause of the error.
		q.Forget(req)
	}
	priority := prioritySingle
	if key.many {
		priority = priorityMany
	}
	fairqueue.AddWithPriority(q, priority, reqs...)
}

// concerned returns the resources that the changes affect, except a resource that caused the
// change.
func (en *enqueuer) concerned(ref connection.Ref, c mirror.Changes) []reconcile.Request {
	reqs := map[reconcile.Request]struct{}{}
	add := func(all []lifecycle.Resource, cause string) {
		for _, r := range all {
			if connection.RefOf(r) != ref {
				continue
			}
			req := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)}
			causedChange := cause != "" && cause == en.kind+" "+req.String()
			if !causedChange {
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
