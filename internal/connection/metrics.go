// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"errors"
	"maps"
	"slices"
	"strings"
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
	labelDaemon = "daemon"
	labelServer = "server"
)

// DaemonLabel returns the value of the daemon label in metrics. It is empty for kea-dhcp4. Prometheus
// drops an empty label, so those series keep the label sets that users' queries match on.
func DaemonLabel(f kea.Family) string {
	if f == kea.DHCPv6 {
		return "dhcp6"
	}
	return ""
}

// commandDuration counts the commands to each server by duration and result.
var commandDuration = prometheus.NewHistogramVec(prometheus.HistogramOpts{
	Name:    "provider_kea_command_duration_seconds",
	Help:    "Duration of Kea commands, by provider configuration, daemon, server, command and result (ok or error).",
	Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, 1, 5, 10},
}, []string{labelConfig, labelDaemon, labelServer, "command", "result"})

// orphans, heldReservations and orphanSubnets count the objects in Kea whose resources do not exist.
var (
	orphans = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "provider_kea_orphans",
		Help: "Number of devices with an orphaned reservation: its ownership marker names this cluster, but the resource does not exist.",
	}, []string{labelConfig, labelDaemon})
	heldReservations = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "provider_kea_held_reservations",
		Help: "Number of devices whose reservation stays in Kea for spec.release.delay after its resource was deleted. They are not counted as orphans.",
	}, []string{labelConfig, labelDaemon})
	orphanSubnets = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "provider_kea_orphan_subnets",
		Help: "Number of orphaned subnets: the ownership marker names this cluster, but the resource does not exist.",
	}, []string{labelConfig, labelDaemon})
)

// SetOrphans sets the metric for the number of devices with an orphaned reservation.
func (sets *Sets) SetOrphans(ref Ref, n int64) {
	orphans.With(sets.labels(ref)).Set(float64(n))
}

// SetHeld sets the metric for the number of devices with a held reservation.
func (sets *Sets) SetHeld(ref Ref, n int64) {
	heldReservations.With(sets.labels(ref)).Set(float64(n))
}

// SetOrphanSubnets sets the metric for the number of orphaned subnets.
func (sets *Sets) SetOrphanSubnets(ref Ref, n int64) {
	orphanSubnets.With(sets.labels(ref)).Set(float64(n))
}

// ForgetOrphans removes a provider configuration from the metrics for orphans and held reservations.
func (sets *Sets) ForgetOrphans(ref Ref) {
	orphans.Delete(sets.labels(ref))
	heldReservations.Delete(sets.labels(ref))
	orphanSubnets.Delete(sets.labels(ref))
}

// labels returns the labels that identify the set of a provider configuration.
func (sets *Sets) labels(ref Ref) prometheus.Labels {
	return prometheus.Labels{labelConfig: MetricName(ref), labelDaemon: DaemonLabel(sets.family)}
}

func init() { // controller-runtime's registry is global too.
	metrics.Registry.MustRegister(commandDuration, orphans, heldReservations, orphanSubnets)
}

// Metrics that Sets.Collect computes.
var (
	configUpDesc = prometheus.NewDesc("provider_kea_config_up",
		"1 if at least one of the provider configuration's servers for this daemon is up and the Secrets are usable, otherwise 0.", []string{labelConfig, labelDaemon}, nil)
	serverUpDesc = prometheus.NewDesc("provider_kea_server_up",
		"1 if the server responds and is usable, otherwise 0.", []string{labelConfig, labelDaemon, labelServer}, nil)
	servingDesc = prometheus.NewDesc("provider_kea_server_serving",
		"1 if the server is up, and answers DHCP clients or is ready to take over, otherwise 0.", []string{labelConfig, labelDaemon, labelServer}, nil)
	healthyDesc = prometheus.NewDesc("provider_kea_server_healthy",
		"1 if the server is serving and has no problem, otherwise 0. The Healthy condition describes the problem.", []string{labelConfig, labelDaemon, labelServer}, nil)
	gapsDesc = prometheus.NewDesc("provider_kea_server_ha_unserved",
		"Number of the server's high-availability relationships in which no server answers some or all clients.", []string{labelConfig, labelDaemon, labelServer}, nil)
	packetsDesc = prometheus.NewDesc("provider_kea_server_packets_total",
		"DHCP messages that the server has counted, by type: offer, request, ack or nak. Updated with each snapshot.", []string{labelConfig, labelDaemon, labelServer, "type"}, nil)
	refusedDesc = prometheus.NewDesc("provider_kea_server_refused_offers",
		"Requests for an offered address that have failed since the server last granted and stored a lease.", []string{labelConfig, labelDaemon, labelServer}, nil)
	notBeforeDesc = prometheus.NewDesc("provider_kea_certificate_not_before_timestamp_seconds",
		"Start of the validity of the certificate that expires first in the chain of one side (server or client).", []string{labelConfig, labelDaemon, labelServer, "side"}, nil)
	expirationDesc = prometheus.NewDesc("provider_kea_certificate_expiration_timestamp_seconds",
		"End of the validity of the certificate that expires first in the chain of one side (server or client).", []string{labelConfig, labelDaemon, labelServer, "side"}, nil)
	restartsDesc = prometheus.NewDesc("provider_kea_server_restarts_total",
		"Restarts and configuration reloads of the server that the provider has noticed.", []string{labelConfig, labelDaemon, labelServer}, nil)
	haStateDesc = prometheus.NewDesc("provider_kea_server_ha_state",
		"Number of the server's high-availability relationships in this state. Absent while the server is down.", []string{labelConfig, labelDaemon, labelServer, "state"}, nil)
	reservationsDesc = prometheus.NewDesc("provider_kea_reservations",
		"Host reservations on the server at the last snapshot, including unmanaged ones.", []string{labelConfig, labelDaemon, labelServer}, nil)
	subnetsDesc = prometheus.NewDesc("provider_kea_subnets",
		"Subnets on the server, including unmanaged ones.", []string{labelConfig, labelDaemon, labelServer}, nil)
	mirrorAgeDesc = prometheus.NewDesc("provider_kea_mirror_age_seconds",
		"Time since the last snapshot of the server.", []string{labelConfig, labelDaemon, labelServer}, nil)
)

// ConditionsMetric returns the metric that counts the resources of a kind by condition.
func ConditionsMetric(kind string) (name, help string, labels []string) {
	return "provider_kea_" + strings.ToLower(kind) + "_conditions",
		"Number of " + kind + "s by condition. A missing condition counts as Unknown, except for Warning. The config label is empty if the provider configuration does not exist.",
		[]string{labelConfig, "condition", "status", "reason"}
}

func conditionsDesc(kind string) *prometheus.Desc {
	name, help, labels := ConditionsMetric(kind)
	return prometheus.NewDesc(name, help, labels, nil)
}

// Describe implements prometheus.Collector. A registry ignores the descriptions that both Sets send.
func (f Families) Describe(out chan<- *prometheus.Desc) {
	f.DHCP4.Describe(out)
	f.DHCP6.Describe(out)
}

// Collect implements prometheus.Collector.
func (f Families) Collect(out chan<- prometheus.Metric) {
	f.DHCP4.Collect(out)
	f.DHCP6.Collect(out)
}

// Describe implements prometheus.Collector.
func (sets *Sets) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		configUpDesc, serverUpDesc, servingDesc, healthyDesc, gapsDesc, packetsDesc, refusedDesc, notBeforeDesc, expirationDesc,
		restartsDesc, haStateDesc, reservationsDesc, subnetsDesc, mirrorAgeDesc,
	} {
		out <- d
	}
	for _, k := range sets.kinds {
		out <- conditionsDesc(k.Name)
	}
}

// Collect implements prometheus.Collector. It reports the state of each provider configuration and
// its servers, and the counts from SetConditions.
func (sets *Sets) Collect(out chan<- prometheus.Metric) {
	sets.mu.Lock()
	entries := maps.Clone(sets.entries)
	conditions := sets.conditions
	sets.mu.Unlock()
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	for ref, e := range entries {
		if errors.Is(e.err, ErrNoDHCP6) {
			continue // A daemon that is not configured is not down.
		}
		config := MetricName(ref)
		daemon := DaemonLabel(sets.family)
		if e.set == nil {
			gauge(configUpDesc, 0, config, daemon)
			continue
		}
		tried := false
		anyUp := false
		for _, st := range e.set.Servers() {
			up := st.State == servers.Up
			if st.State != "" { // The first snapshot has been attempted.
				tried = true
				gauge(serverUpDesc, oneIf(up), config, daemon, st.Name)
				gauge(servingDesc, oneIf(st.Serves()), config, daemon, st.Name)
				gauge(healthyDesc, oneIf(st.IsHealthy()), config, daemon, st.Name)
				out <- prometheus.MustNewConstMetric(restartsDesc, prometheus.CounterValue, float64(st.Restarts), config, daemon, st.Name)
			}
			if up {
				anyUp = true
				if len(st.HA) > 0 {
					gauge(gapsDesc, float64(st.Gaps), config, daemon, st.Name)
				}
				for state, n := range haStates(st.HA) {
					gauge(haStateDesc, float64(n), config, daemon, st.Name, state)
				}
			}
			if p := st.Packets; p != nil {
				gauge(refusedDesc, float64(p.RefusedOffers), config, daemon, st.Name)
				for kind, n := range map[string]int64{"offer": p.Offers, "request": p.Requests, "ack": p.ACKs, "nak": p.NAKs} {
					out <- prometheus.MustNewConstMetric(packetsDesc, prometheus.CounterValue, float64(n), config, daemon, st.Name, kind)
				}
			}
			for _, c := range st.Certificates {
				gauge(notBeforeDesc, float64(c.NotBefore.Unix()), config, daemon, st.Name, c.Side)
				gauge(expirationDesc, float64(c.NotAfter.Unix()), config, daemon, st.Name, c.Side)
			}
			if !st.LastRead.IsZero() {
				gauge(reservationsDesc, float64(st.Reservations), config, daemon, st.Name)
				gauge(subnetsDesc, float64(len(e.set.Mirror.Subnets(st.Name))), config, daemon, st.Name)
				gauge(mirrorAgeDesc, time.Since(st.LastRead).Seconds(), config, daemon, st.Name)
			}
		}
		if tried {
			gauge(configUpDesc, oneIf(anyUp && e.err == nil), config, daemon)
		}
	}
	// Missing provider configurations share an empty label, which bounds the number of time series.
	counts := map[ResourceCondition]int{}
	for c, n := range conditions {
		if _, exists := entries[c.Config]; !exists {
			c.Config = Ref{}
		}
		counts[c] += n
	}
	for c, n := range counts {
		gauge(conditionsDesc(c.Kind), float64(n), MetricName(c.Config), string(c.Type), string(c.Status), string(c.Reason))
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

// haStates counts the relationships of a server by state. An unknown state counts as "other", because
// a tenant's server could otherwise create any number of time series.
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

// ResourceCondition identifies the resources of one kind and provider configuration that share a
// condition.
type ResourceCondition struct {
	Kind   string
	Config Ref
	Type   xpv2.ConditionType
	Status corev1.ConditionStatus
	Reason xpv2.ConditionReason
}

// SetConditions replaces the counts of one kind in the conditions metrics.
func (sets *Sets) SetConditions(kind string, counts map[ResourceCondition]int) {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	next := map[ResourceCondition]int{} // Collect reads the previous map without the lock.
	maps.Copy(next, sets.conditions)
	maps.DeleteFunc(next, func(c ResourceCondition, _ int) bool { return c.Kind == kind })
	maps.Copy(next, counts)
	sets.conditions = next
}

// forgetCommands removes a provider configuration from the metrics of commands.
func (sets *Sets) forgetCommands(ref Ref) {
	commandDuration.DeletePartialMatch(sets.labels(ref))
}

// forgetServers removes the servers that a provider configuration no longer has from the metrics of commands.
func (sets *Sets) forgetServers(ref Ref, before, now []servers.ServerConfig) {
	for _, s := range before {
		if !hasServer(now, s.Name) {
			labels := sets.labels(ref)
			labels[labelServer] = s.Name
			commandDuration.DeletePartialMatch(labels)
		}
	}
}

func hasServer(all []servers.ServerConfig, name string) bool {
	return slices.ContainsFunc(all, func(s servers.ServerConfig) bool { return s.Name == name })
}

// MetricName returns the unique name of a provider configuration in metrics.
func MetricName(ref Ref) string {
	if ref.Namespace == "" {
		return ref.Name
	}
	return ref.Namespace + "/" + ref.Name
}

// countCommands makes the clients of a set count their commands. A command that ends after its
// server was removed does not count, as it would leave a metric behind.
func (sets *Sets) countCommands(cfg *servers.Config, ref Ref) {
	name := MetricName(ref)
	daemon := DaemonLabel(sets.family)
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
				commandDuration.WithLabelValues(name, daemon, server, command, result).Observe(took.Seconds())
			}
		}
	}
}
