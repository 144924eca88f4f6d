// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"maps"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Labels of metrics.
const (
	labelConfig = "config"
	labelServer = "server"
)

// commandDuration counts the commands to each server by duration and result.
var commandDuration = prometheus.NewHistogramVec(prometheus.HistogramOpts{
	Name:    "provider_kea_command_duration_seconds",
	Help:    "How long Kea's commands took, by provider configuration, server, command and result (ok or error).",
	Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5, 10},
}, []string{labelConfig, labelServer, "command", "result"})

// orphans is the number of devices with an orphan, by provider configuration.
var orphans = prometheus.NewGaugeVec(prometheus.GaugeOpts{
	Name: "provider_kea_orphans",
	Help: "Devices with host reservations in Kea that are marked as those of KeaReservations of this cluster which do not exist, by provider configuration.",
}, []string{labelConfig})

// SetOrphans sets the number of devices with an orphan in the metric.
func SetOrphans(ref Ref, n int64) { orphans.WithLabelValues(metricName(ref)).Set(float64(n)) }

// ForgetOrphans removes a provider configuration from the metric of orphans.
func ForgetOrphans(ref Ref) { orphans.DeleteLabelValues(metricName(ref)) }

func init() { // controller-runtime's registry is a global one too.
	metrics.Registry.MustRegister(commandDuration, orphans)
}

// Metrics that Sets.Collect computes.
var (
	configUpDesc = prometheus.NewDesc("provider_kea_config_up",
		"1 if a server of the provider configuration serves, and its Secrets can be used; else 0.", []string{labelConfig}, nil)
	serverUpDesc = prometheus.NewDesc("provider_kea_server_up",
		"1 if the server answers and can be used; else 0.", []string{labelConfig, labelServer}, nil)
	haStateDesc = prometheus.NewDesc("provider_kea_server_ha_state",
		"High-availability relationships in which the server has this state, as a rule one. There is none of a server that is not up.", []string{labelConfig, labelServer, "state"}, nil)
	reservationsDesc = prometheus.NewDesc("provider_kea_reservations",
		"Host reservations that a server had when it was last read, of this cluster or not.", []string{labelConfig, labelServer}, nil)
	mirrorAgeDesc = prometheus.NewDesc("provider_kea_mirror_age_seconds",
		"How long ago all that a server holds was last read.", []string{labelConfig, labelServer}, nil)
	conditionsDesc = prometheus.NewDesc("provider_kea_keareservation_conditions",
		"KeaReservations by condition. Those without the condition have the status Unknown, and those whose provider configuration does not exist an empty config.", []string{labelConfig, "condition", "status", "reason"}, nil)
)

// Describe implements prometheus.Collector.
func (sets *Sets) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{configUpDesc, serverUpDesc, haStateDesc, reservationsDesc, mirrorAgeDesc, conditionsDesc} {
		out <- d
	}
}

// Collect implements prometheus.Collector. It reports the state of each provider configuration and its servers, and the
// conditions that SetConditions has set.
func (sets *Sets) Collect(out chan<- prometheus.Metric) {
	sets.mu.Lock()
	entries, conditions := maps.Clone(sets.entries), sets.conditions
	sets.mu.Unlock()
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	for ref, e := range entries {
		config := metricName(ref)
		if e.set == nil {
			gauge(configUpDesc, 0, config)
			continue
		}
		tried, serves := false, false
		for _, st := range e.set.Servers() {
			up := st.State == servers.Up
			if st.State != "" { // It has been tried.
				tried, serves = true, serves || up
				gauge(serverUpDesc, oneIf(up), config, st.Name)
			}
			if up {
				for state, n := range haStates(st.HA) {
					gauge(haStateDesc, float64(n), config, st.Name, state)
				}
			}
			if !st.LastRead.IsZero() {
				gauge(reservationsDesc, float64(st.Reservations), config, st.Name)
				gauge(mirrorAgeDesc, time.Since(st.LastRead).Seconds(), config, st.Name)
			}
		}
		if tried {
			gauge(configUpDesc, oneIf(serves && e.err == nil), config)
		}
	}
	// Names of configurations that do not exist would each be a time series. They share an empty one.
	counts := map[[4]string]int{}
	for c, n := range conditions {
		config := ""
		if _, exists := entries[c.Config]; exists {
			config = metricName(c.Config)
		}
		counts[[4]string{config, string(c.Type), string(c.Status), string(c.Reason)}] += n
	}
	for labels, n := range counts {
		gauge(conditionsDesc, float64(n), labels[:]...)
	}
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// knownHAStates are the states of Kea's high-availability hook, as its ha_service_states.cc spells them.
var knownHAStates = []string{
	"backup", "communication-recovery", "hot-standby", "in-maintenance", "load-balancing", "partner-down",
	"partner-in-maintenance", "passive-backup", "ready", "syncing", "terminated", "waiting",
}

// haStates counts the relationships of a server by state. An unknown state counts as "other": a tenant's server may
// send ever new texts, and each would be a time series.
func haStates(relationships []kea.HAStatus) map[string]int {
	out := map[string]int{}
	for _, r := range relationships {
		if slices.Contains(knownHAStates, r.State) {
			out[r.State]++
		} else {
			out["other"]++
		}
	}
	return out
}

// ReservationCondition is a condition of KeaReservations of a provider configuration.
type ReservationCondition struct {
	Config Ref
	Type   xpv2.ConditionType
	Status corev1.ConditionStatus
	Reason xpv2.ConditionReason
}

// SetConditions sets the number of KeaReservations with each condition, for the metrics. The map must not be changed
// afterwards.
func (sets *Sets) SetConditions(counts map[ReservationCondition]int) {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	sets.conditions = counts
}

// forgetCommands removes a provider configuration from the metrics of commands.
func forgetCommands(ref Ref) {
	commandDuration.DeletePartialMatch(prometheus.Labels{labelConfig: metricName(ref)})
}

// forgetServers removes the servers that a provider configuration no longer has from the metrics of commands.
func forgetServers(ref Ref, before, now []servers.ServerConfig) {
	for _, s := range before {
		if !hasServer(now, s.Name) {
			commandDuration.DeletePartialMatch(prometheus.Labels{labelConfig: metricName(ref), labelServer: s.Name})
		}
	}
}

func hasServer(all []servers.ServerConfig, name string) bool {
	return slices.ContainsFunc(all, func(s servers.ServerConfig) bool { return s.Name == name })
}

// metricName returns the unique name of a provider configuration in metrics.
func metricName(ref Ref) string {
	if ref.Namespace == "" {
		return ref.Name
	}
	return ref.Namespace + "/" + ref.Name
}

// countCommands makes the clients of a set count their commands. A command that ends after its
// server was removed does not count, as it would leave a metric behind.
func (sets *Sets) countCommands(cfg *servers.Config, ref Ref) {
	name := metricName(ref)
	cfg.Servers = slices.Clone(cfg.Servers)
	for i := range cfg.Servers {
		server := cfg.Servers[i].Name
		cfg.Servers[i].Kea.Observe = func(command string, took time.Duration, err error) {
			result := "ok"
			if err != nil && !errors.Is(err, kea.ErrNotFound) {
				result = "error"
			}
			sets.mu.Lock()
			defer sets.mu.Unlock()
			if hasServer(sets.entries[ref].servers, server) {
				commandDuration.WithLabelValues(name, server, command, result).Observe(took.Seconds())
			}
		}
	}
}
