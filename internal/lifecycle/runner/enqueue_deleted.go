// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A deleted resource that waits for its owner is not retried. This file enqueues deleted resources after the changes
// that can end the wait, and that cause no event for the resource itself.

// enqueueDeleted enqueues those of some resources that are being deleted.
func (c *kindController) enqueueDeleted(all []lifecycle.Resource) {
	for _, r := range all {
		if meta.WasDeleted(r) {
			c.waiting.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(r)}, 0)
		}
	}
}

// enqueuePredecessors enqueues the deleted resources whose object a resource may inherit.
func (c *kindController) enqueuePredecessors(r lifecycle.Resource) {
	if externalKey := c.kind.ExternalKey(r); externalKey != "" && !meta.WasDeleted(r) {
		c.enqueueDeleted(c.lister.With(externalKey))
	}
}

// becomesSuccessor reports whether an update can make a resource a successor. In another namespace, a successor
// must already manage the object.
func becomesSuccessor(k lifecycle.ControllerKind, before, now lifecycle.Resource) bool {
	return k.Past(before).Management != k.Past(now).Management
}

// enqueueOnConfirmation enqueues the deleted resources of a provider configuration when it starts to confirm removals.
func (c *kindController) enqueueOnConfirmation(configKind string) handler.EventHandler {
	return handler.Funcs{UpdateFunc: func(_ context.Context, e event.UpdateEvent, _ kube.Queue) {
		if lifecycle.ConfirmsRemovals(e.ObjectNew) && !lifecycle.ConfirmsRemovals(e.ObjectOld) {
			ref := connection.Ref{Kind: configKind, Namespace: e.ObjectNew.GetNamespace(), Name: e.ObjectNew.GetName()}
			c.enqueueDeleted(c.lister.Of(ref))
		}
	}}
}

// startDeletions implements source.Func. It also enqueues the deleted resources when the kind's CRD is deleted.
func (c *kindController) startDeletions(ctx context.Context, q kube.Queue) error {
	if err := c.waiting.Start(ctx, q); err != nil {
		return err
	}
	go c.crds.OnTerminating(ctx, c.kind.Info().CRD, func() { c.enqueueDeleted(c.lister.All()) })
	return nil
}
