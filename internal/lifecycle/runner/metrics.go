// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/statemetrics"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Metrics is a prometheus.Collector of crossplane-runtime's managed resource metrics.
type Metrics struct {
	recorder *managed.MRMetricRecorder
	states   *statemetrics.MRStateMetrics
}

// NewMetrics returns empty metrics.
func NewMetrics() *Metrics {
	return &Metrics{recorder: managed.NewMRMetricRecorder(), states: statemetrics.NewMRStateMetrics()}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(out chan<- *prometheus.Desc) {
	m.recorder.Describe(out)
	m.states.Describe(out)
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(out chan<- prometheus.Metric) {
	m.recorder.Collect(out)
	m.states.Collect(out)
}

// stateRecorder counts the existing, Ready and Synced resources of a kind. crossplane-runtime's
// recorder keeps a copy of every resource between counts, which takes more memory than the cache.
type stateRecorder struct {
	*kindController

	metrics  *Metrics
	interval time.Duration

	// changed is set by each event of a resource, and cleared before each count.
	changed atomic.Bool
	// configs contains the provider configurations of the resources in the last count, and whether
	// they were in this shard. It is nil before the first count.
	configs map[connection.Ref]bool
}

// observeEvents returns a predicate that accepts every event, and makes the next count due.
func (r *stateRecorder) observeEvents() predicate.Predicate {
	return predicate.NewPredicateFuncs(func(client.Object) bool {
		r.changed.Store(true)
		return true
	})
}

// Start implements manager.Runnable. The first count is immediate, because the alert KeaProviderAbsent
// treats a missing count as a cache that has not filled.
func (r *stateRecorder) Start(ctx context.Context) error {
	wait.NonSlidingUntilWithContext(ctx, r.record, r.interval)
	return nil
}

// due reports whether a resource has changed since the last count, or a provider configuration has
// moved to another shard.
func (r *stateRecorder) due(ctx context.Context) bool {
	if r.changed.Swap(false) || r.configs == nil {
		return true
	}
	for ref, served := range r.configs {
		if r.mayServe(ctx, ref) != served {
			return true
		}
	}
	return false
}

// record counts the resources of this shard, so the sum over all processes counts each one once. It
// skips a count that would have the same result as the last.
func (r *stateRecorder) record(ctx context.Context) {
	if !r.due(ctx) {
		return
	}
	r.configs = map[connection.Ref]bool{}
	var served []lifecycle.Resource
	ready := 0
	synced := 0
	for _, it := range r.lister.in("") {
		ref := connection.RefOf(it)
		if _, known := r.configs[ref]; !known {
			r.configs[ref] = r.mayServe(ctx, ref)
		}
		if !r.configs[ref] {
			continue
		}
		served = append(served, it)
		if isReady(it) {
			ready++
		}
		if it.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionTrue {
			synced++
		}
	}
	gvk := v1alpha1.SchemeGroupVersion.WithKind(r.kind.Info().Name).String()
	r.metrics.states.Exists.WithLabelValues(gvk).Set(float64(len(served)))
	r.metrics.states.Ready.WithLabelValues(gvk).Set(float64(ready))
	r.metrics.states.Synced.WithLabelValues(gvk).Set(float64(synced))
	r.sets.SetConditions(r.kind.Info().Name, countConditions(r.kind.Info(), served))
}

// countConditions counts resources by the conditions of all kinds and by those of their own kind. A missing
// condition counts as Unknown, except for Warning, which is normally absent.
func countConditions(kind *lifecycle.Info, all []lifecycle.Resource) map[connection.ResourceCondition]int {
	types := append([]xpv2.ConditionType{xpv2.TypeReady, xpv2.TypeSynced, v1alpha1.TypeReplicated, v1alpha1.TypeWarning}, kind.Conditions...)
	out := map[connection.ResourceCondition]int{}
	for _, r := range all {
		for _, t := range types {
			c := r.GetCondition(t)
			if t == v1alpha1.TypeWarning && c.Status != corev1.ConditionTrue {
				continue
			}
			key := connection.ResourceCondition{
				Kind:   kind.Name,
				Config: connection.RefOf(r),
				Type:   t,
				Status: c.Status,
				Reason: c.Reason,
			}
			out[key]++
		}
	}
	return out
}
