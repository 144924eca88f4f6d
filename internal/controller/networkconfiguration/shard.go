// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// configFor returns the provider configuration that a NetworkConfiguration's reservations go to; the
// zero Ref while it has no place.
func (p policy) configFor(nc *vitistack.NetworkConfiguration, networks []vitistack.NetworkNamespace) connection.Ref {
	if at := p.assignmentOf(nc, networks).target; at != nil {
		return at.config
	}
	return connection.Ref{}
}

// serves reports whether a NetworkConfiguration is handled here. Exactly one shard handles it: that of
// the place that its reservations go to, which also ends those in other places. They are released in
// Kea by the shard of their own provider configuration.
func (r *reconciler) serves(ctx context.Context, nc *vitistack.NetworkConfiguration, networks networksOf) (bool, error) {
	if r.shard.All() {
		return true, nil
	}
	there, err := networks.in(ctx, nc.Namespace)
	if err != nil {
		return false, err
	}
	return r.shard.Serves(ctx, r.kube, r.policy.configFor(nc, there))
}

// onProviderConfig enqueues NetworkConfigurations with held removals, which may be confirmed now. If the provider
// configuration has come to the shard, it enqueues all that may have their reservations there.
func (w *enqueuer) onProviderConfig() handler.Funcs {
	return handlerFuncs(func(q queue, versions ...client.Object) {
		pc := versions[0]
		w.withRemovalsHeld(pc.GetNamespace()).enqueue(q)
		if len(versions) > 1 && w.shard.Has(pc.GetLabels()) && !w.shard.Has(versions[1].GetLabels()) {
			c := requestSet{}
			c.add(w.machines.in(pc.GetNamespace())...)
			c.enqueue(q)
		}
	})
}
