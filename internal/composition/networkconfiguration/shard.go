// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// serves reports whether this shard handles a NetworkConfiguration. Exactly one shard does: the one
// that serves its first target. That shard also creates and deletes the KeaReservations in other
// targets, whose own shards then change Kea.
func (r *reconciler) serves(ctx context.Context, nc *vitistack.NetworkConfiguration, networks networksOf) (bool, error) {
	if r.shard.All() {
		return true, nil
	}
	there, err := networks.in(ctx, nc.Namespace)
	if err != nil {
		return false, err
	}
	return r.shard.Serves(ctx, r.kube, r.policy.ConfigFor(nc, expand.AttachmentsOf(nc, there)...))
}

// onProviderConfig enqueues the NetworkConfigurations with unconfirmed removals, which the user may just
// have confirmed. If the provider configuration has joined this shard, it also enqueues every
// NetworkConfiguration that might use it.
func (w *enqueuer) onProviderConfig() handler.Funcs {
	return handlerFuncs(func(q queue, versions ...client.Object) {
		pc := versions[0]
		w.withRemovalsHeld(pc.GetNamespace()).enqueue(q)
		isUpdate := len(versions) > 1
		joinedShard := isUpdate && w.shard.Has(pc.GetLabels()) && !w.shard.Has(versions[1].GetLabels())
		if joinedShard {
			c := requestSet{}
			c.add(w.machines.in(pc.GetNamespace())...)
			c.enqueue(q)
		}
	})
}
