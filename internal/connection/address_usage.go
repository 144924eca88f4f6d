// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/vitistack/provider-kea/internal/servers"
)

const (
	labelSubnet = "subnet"
	labelScope  = "scope"
)

var (
	addressesDesc = prometheus.NewDesc("provider_kea_subnet_addresses",
		"Addresses of the IPv4 subnet that can be allocated, whether or not they are in use.", []string{labelConfig, labelSubnet, labelScope}, nil)
	reservedAddressesDesc = prometheus.NewDesc("provider_kea_subnet_addresses_reserved",
		"Allocatable addresses of the subnet that are reserved on any server.", []string{labelConfig, labelSubnet, labelScope}, nil)
	leasedAddressesDesc = prometheus.NewDesc("provider_kea_subnet_addresses_leased",
		"Allocatable addresses of the subnet that are leased or declined on any server, and are not reserved.", []string{labelConfig, labelSubnet, labelScope}, nil)
	freeAddressesDesc = prometheus.NewDesc("provider_kea_subnet_addresses_free",
		"Allocatable addresses of the subnet that are neither reserved nor leased.", []string{labelConfig, labelSubnet, labelScope}, nil)
)

// maxUsageSubnets limits the subnets of one provider configuration in the metrics, because a tenant's
// server could otherwise create 400,000 time series. The fullest subnets are reported.
const maxUsageSubnets = 2000

// AddressUsage is the prometheus.Collector of the address usage of each subnet. It counts a set's
// addresses at most once per snapshot, however often it is scraped.
type AddressUsage struct {
	sets *Sets

	mu sync.Mutex // guards last
	// last contains the latest count of each provider configuration.
	last map[Ref]usageCount
}

type usageCount struct {
	// snapshots contains the time of each server's last snapshot before the count.
	snapshots []time.Time
	metrics   []prometheus.Metric
}

// NewAddressUsage returns the collector for the sets of kea-dhcp4 servers.
func NewAddressUsage(sets *Sets) *AddressUsage { return &AddressUsage{sets: sets} }

// Describe implements prometheus.Collector.
func (u *AddressUsage) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{addressesDesc, reservedAddressesDesc, leasedAddressesDesc, freeAddressesDesc} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (u *AddressUsage) Collect(out chan<- prometheus.Metric) {
	for _, count := range u.update() {
		for _, m := range count.metrics {
			out <- m
		}
	}
}

// update counts the addresses of the sets that have a new snapshot, and returns all counts.
func (u *AddressUsage) update() map[Ref]usageCount {
	u.sets.mu.Lock()
	entries := maps.Clone(u.sets.entries)
	u.sets.mu.Unlock()
	u.mu.Lock()
	defer u.mu.Unlock()
	next := map[Ref]usageCount{}
	for ref, e := range entries {
		if e.set == nil {
			continue
		}
		var snapshots []time.Time
		for _, st := range e.set.Servers() {
			snapshots = append(snapshots, st.LastRead)
		}
		next[ref] = u.last[ref]
		if !slices.EqualFunc(next[ref].snapshots, snapshots, time.Time.Equal) {
			next[ref] = usageCount{snapshots, usageMetrics(ref, e.set)}
		}
	}
	u.last = next
	return next
}

func usageMetrics(ref Ref, set *servers.Set) []prometheus.Metric {
	counted, _ := set.AddressUsage()
	var out []prometheus.Metric
	for _, s := range counted[:min(len(counted), maxUsageSubnets)] {
		labels := []string{MetricName(ref), s.Subnet.String(), string(s.Scope)}
		gauge := func(d *prometheus.Desc, n uint64) prometheus.Metric {
			return prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(n), labels...)
		}
		out = append(out, gauge(addressesDesc, s.Total), gauge(reservedAddressesDesc, s.Reserved),
			gauge(leasedAddressesDesc, s.Leased), gauge(freeAddressesDesc, s.Free()))
	}
	return out
}
