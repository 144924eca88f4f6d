// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
)

// handOver is how long a process waits before it opens a provider configuration that moved in from
// another shard. The previous process sees the label change at about the same time and stops
// sending commands. The delay lets its commands in flight complete, unless Kea hangs.
const handOver = 5 * time.Second

// specOrLabels filters out updates that change neither the spec nor the labels. Labels matter
// because they determine the shard.
var specOrLabels = builder.WithPredicates(predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}))

// shardEvents enqueues provider configurations, and delays by handOver those that move in from
// another shard.
type shardEvents struct {
	handler.EnqueueRequestForObject

	shard connection.Shard
}

// Update implements handler.EventHandler.
func (h *shardEvents) Update(ctx context.Context, e event.UpdateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	if !h.shard.Has(e.ObjectOld.GetLabels()) && h.shard.Has(e.ObjectNew.GetLabels()) {
		q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(e.ObjectNew)}, handOver)
		return
	}
	h.EnqueueRequestForObject.Update(ctx, e, q)
}
