// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/statemetrics"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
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

// stateRecorder counts the resources of a kind, and how many are Ready and Synced. crossplane-runtime's own recorder lists
// copies of all of them, and keeps these until it lists them again: more memory than the cache.
type stateRecorder struct {
	*kindController

	metrics  *Metrics
	interval time.Duration
}

// Start implements manager.Runnable.
func (r *stateRecorder) Start(ctx context.Context) error {
	tick := time.NewTicker(r.interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			r.record(ctx)
		}
	}
}

// record counts what this process serves, so that the sum over all processes counts each resource once.
func (r *stateRecorder) record(ctx context.Context) {
	var served []Resource
	ready, synced := 0, 0
	for _, it := range r.lister.in("") {
		if !r.mayServe(ctx, it) {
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
	gvk := r.kind.gvk.String()
	r.metrics.states.Exists.WithLabelValues(gvk).Set(float64(len(served)))
	r.metrics.states.Ready.WithLabelValues(gvk).Set(float64(ready))
	r.metrics.states.Synced.WithLabelValues(gvk).Set(float64(synced))
	r.kind.count(served)
}
