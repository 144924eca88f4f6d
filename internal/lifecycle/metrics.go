// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/statemetrics"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	kmetrics "k8s.io/component-base/metrics"
)

// Metrics are those of managed resources that every Crossplane provider has, under the same names: people have dashboards for
// them. It is a prometheus.Collector. Its methods may be called by several goroutines at once.
type Metrics struct {
	begins, ready, deletion, drift *prometheus.HistogramVec
	states                         *statemetrics.MRStateMetrics

	mu sync.Mutex // guards the fields below
	// created has the resources that were first reconciled by this process and are not Ready yet, and settled when the last
	// reconcile of a resource went well.
	created map[types.UID]struct{}
	settled map[types.UID]time.Time
}

// NewMetrics returns metrics without any resources.
func NewMetrics() *Metrics {
	histogram := func(name, help string, buckets []float64) *prometheus.HistogramVec {
		return prometheus.NewHistogramVec(prometheus.HistogramOpts{Subsystem: "crossplane", Name: name, Help: help, Buckets: buckets}, []string{"gvk"})
	}
	const nanoseconds, factor, count = 10e-9, 10, 10
	short, long := kmetrics.ExponentialBuckets(nanoseconds, factor, count), []float64{1, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600}
	return &Metrics{
		begins:   histogram("managed_resource_first_time_to_reconcile_seconds", "The time it took for a managed resource to be detected by the controller", short),
		ready:    histogram("managed_resource_first_time_to_readiness_seconds", "The time it took for a managed resource to become ready first time after creation", long),
		deletion: histogram("managed_resource_deletion_seconds", "The time it took for a managed resource to be deleted", long),
		drift: histogram("managed_resource_drift_seconds",
			"ALPHA: How long since the previous successful reconcile when a resource was found to be out of sync; excludes restart of the provider", short),
		states:  statemetrics.NewMRStateMetrics(),
		created: map[types.UID]struct{}{}, settled: map[types.UID]time.Time{},
	}
}

func (m *Metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{m.begins, m.ready, m.deletion, m.drift, m.states}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(out chan<- *prometheus.Desc) {
	for _, c := range m.collectors() {
		c.Describe(out)
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(out chan<- prometheus.Metric) {
	for _, c := range m.collectors() {
		c.Collect(out)
	}
}

// begun records that a reconcile of a resource has begun.
func (m *Metrics) begun(k kind, r Resource) {
	if r.GetCondition(xpv2.TypeSynced).Status != corev1.ConditionUnknown {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, known := m.created[r.GetUID()]; !known {
		m.begins.WithLabelValues(k.gvk.String()).Observe(time.Since(r.GetCreationTimestamp().Time).Seconds())
		m.created[r.GetUID()] = struct{}{}
	}
}

// differed records that Kea had something else than a resource wants.
func (m *Metrics) differed(k kind, r Resource) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if last, known := m.settled[r.GetUID()]; known {
		m.drift.WithLabelValues(k.gvk.String()).Observe(time.Since(last).Seconds())
	}
}

// done records that a reconcile of a resource went well.
func (m *Metrics) done(k kind, r Resource) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.settled[r.GetUID()] = time.Now()
	if _, isNew := m.created[r.GetUID()]; isNew && r.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue {
		m.ready.WithLabelValues(k.gvk.String()).Observe(time.Since(r.GetCreationTimestamp().Time).Seconds())
		delete(m.created, r.GetUID())
	}
}

// deleted records that a resource has lost its finalizer.
func (m *Metrics) deleted(k kind, r Resource) {
	m.deletion.WithLabelValues(k.gvk.String()).Observe(time.Since(r.GetDeletionTimestamp().Time).Seconds())
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.settled, r.GetUID())
	delete(m.created, r.GetUID())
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
		if it.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue {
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
