// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/vitistack/provider-kea/internal/connection"
)

var errorsDesc = prometheus.NewDesc("provider_kea_networkconfiguration_errors",
	"Number of NetworkConfigurations in the phase Error. Absent if there are none.", []string{"config"}, nil)

// errorCollector is the prometheus.Collector of the NetworkConfigurations in the phase Error.
type errorCollector struct {
	// configs maps the name of each NetworkConfiguration to its connection.Ref.
	configs sync.Map
}

var inError = &errorCollector{}

func init() { // controller-runtime's registry is global too.
	metrics.Registry.MustRegister(inError)
}

// Describe implements prometheus.Collector.
func (*errorCollector) Describe(out chan<- *prometheus.Desc) { out <- errorsDesc }

// Collect implements prometheus.Collector.
func (c *errorCollector) Collect(out chan<- prometheus.Metric) {
	counts := map[string]float64{}
	for _, ref := range c.configs.Range {
		counts[connection.MetricName(ref.(connection.Ref))]++
	}
	for config, n := range counts {
		out <- prometheus.MustNewConstMetric(errorsDesc, prometheus.GaugeValue, n, config)
	}
}
