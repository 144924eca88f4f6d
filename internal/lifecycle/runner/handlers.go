// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube/fairqueue"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func published(k lifecycle.ControllerKind, r lifecycle.Resource) []mirror.Topic {
	if p, ok := k.(lifecycle.Publisher); ok {
		return p.Published(r)
	}
	return nil
}

// eventHandler enqueues the resources of a kind when they change, and the rivals that wait for
// them.
type eventHandler struct {
	handler.EnqueueRequestForObject
	*kindController
}

// enqueues accepts the updates that affect the resource itself. It ignores status changes, which
// come from the provider and would defeat the backoff.
var enqueues = resource.DesiredStateChanged()

// concerns accepts updates that affect the resource itself, or other resources that wait for it.
func (h *eventHandler) concerns() predicate.Predicate {
	return predicate.Or(enqueues, predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, now, ok := versionsOf(e)
		if !ok {
			return false
		}
		affectsRivals := lifecycle.Yields(h.kind, before, now) || becomesSuccessor(h.kind, before, now) || len(released(h.kind, before, now)) > 0
		return affectsRivals || h.gotForeignStatus(context.Background(), before, now) // It reads from caches.
	}})
}

// versionsOf returns a resource before and after an update, or false if the event concerns another type of object.
func versionsOf(e event.UpdateEvent) (before, now lifecycle.Resource, ok bool) {
	before, oldOK := e.ObjectOld.(lifecycle.Resource)
	now, newOK := e.ObjectNew.(lifecycle.Resource)
	return before, now, oldOK && newOK
}

// Create implements handler.EventHandler.
func (h *eventHandler) Create(ctx context.Context, e event.CreateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	h.expiries.add()
	r, ok := e.Object.(lifecycle.Resource)
	if !ok {
		return
	}
	if !h.mayServe(ctx, connection.RefOf(r)) {
		return // At startup, other shards' resources would use up the queue's rate limit.
	}
	req := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)}
	if e.IsInInitialList {
		fairqueue.AddWithPriority(q, priorityAtStart(h.kind, r), req)
		return
	}
	q.AddAfter(req, h.untilFirstReconcile(ctx, r))
	h.enqueuePredecessors(r)
}

// Delete implements handler.EventHandler. If the management policies lack Delete, the external
// client never sees the deletion.
func (h *eventHandler) Delete(ctx context.Context, e event.DeleteEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	if r, ok := e.Object.(lifecycle.Resource); ok {
		h.forget(r)
		h.statuses.forget(r)
		h.expiries.remove(r)
		h.enqueueRivals(r)
		h.enqueueSharing(r, published(h.kind, r)...)
	}
	h.EnqueueRequestForObject.Delete(ctx, e, q)
}

// Update implements handler.EventHandler.
func (h *eventHandler) Update(ctx context.Context, e event.UpdateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	before, now, ok := versionsOf(e)
	if !ok {
		return
	}
	if connection.RefOf(before) != connection.RefOf(now) {
		h.forget(before)
		h.statuses.noteMove(now)
	}
	if lifecycle.Yields(h.kind, before, now) {
		h.enqueueRivals(before)
	}
	if becomesSuccessor(h.kind, before, now) {
		h.enqueuePredecessors(now)
	}
	h.enqueueSharing(before, released(h.kind, before, now)...)
	if enqueues.Update(e) || h.gotForeignStatus(ctx, before, now) {
		h.EnqueueRequestForObject.Update(ctx, e, q)
	}
}

// released returns the topics that a resource no longer publishes for its former servers after an update.
func released(k lifecycle.ControllerKind, before, now lifecycle.Resource) []mirror.Topic {
	if connection.RefOf(before) != connection.RefOf(now) {
		return published(k, before)
	}
	kept := published(k, now)
	return slices.DeleteFunc(published(k, before), func(t mirror.Topic) bool { return slices.Contains(kept, t) })
}

// enqueueRivals enqueues all resources that have the same external key as the given resource.
func (h *eventHandler) enqueueRivals(r lifecycle.Resource) {
	if externalKey := h.kind.ExternalKey(r); externalKey != "" {
		h.enqueueSharing(r, externalKey)
	}
}

// enqueueSharing enqueues the resources that depend on topics, whichever provider configuration they
// use to reach the servers of the given resource.
func (h *eventHandler) enqueueSharing(r lifecycle.Resource, topics ...mirror.Topic) {
	if len(topics) == 0 {
		return
	}
	for _, ref := range h.sets.Sharing(connection.RefOf(r)) {
		h.enqueuer.notify(ref, mirror.TopicsChanged(topics...))
	}
}

// forget makes the servers drop what they remember for a resource. They remember nothing for a
// resource that was never allowed to use its subnet, but may remember something for another resource
// with the same external key.
func (h *eventHandler) forget(r lifecycle.Resource) {
	if h.kind.Past(r).NeverAllowed() {
		return
	}
	if set, ok := h.sets.Running(connection.RefOf(r)); ok {
		h.kind.Forget(r, set)
	}
}
