// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"strconv"
	"testing"
	"time"
)

// TestLeaseChecks checks that leases are polled once a second, and less often if polling is
// expensive or nothing changes.
func TestLeaseChecks(t *testing.T) {
	subnets := func(n int) map[uint32]string {
		out := map[uint32]string{}
		for i := range n {
			out[uint32(i+1)] = strconv.Itoa(i)
		}
		return out
	}
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	cases := map[string]struct {
		reason   string
		checks   leaseChecks
		isNew    bool
		interval time.Duration
		want     time.Duration
	}{
		"Waits":         {"A device that has begun to wait gets its lease soon.", leaseChecks{ended: now, changed: subnets(1), active: now}, false, 30 * time.Second, time.Second},
		"New":           {"A device that is new may have its lease already.", leaseChecks{ended: now, changed: subnets(1), active: now}, true, 30 * time.Second, minGap},
		"NewAndMany":    {"Also then Kea has most of its time for DHCP.", leaseChecks{ended: now, active: now, took: time.Second}, true, 30 * time.Second, 2 * time.Second},
		"Interval":      {"Who asks for fewer snapshots asks for fewer checks.", leaseChecks{ended: now, changed: subnets(1), active: now}, false, 5 * time.Minute, 10 * time.Second},
		"ShortInterval": {"As a tick, a check is never sooner than 200 ms.", leaseChecks{ended: now, changed: subnets(1), active: now}, false, 3 * time.Second, minGap},
		"ManySubnets":   {"Twenty commands a second are enough.", leaseChecks{ended: now, changed: subnets(40), active: now}, false, 30 * time.Second, 2 * time.Second},
		"Idle":          {"A device that has waited for minutes may wait for days.", leaseChecks{ended: now, changed: subnets(1), active: now.Add(-2 * time.Minute)}, false, 30 * time.Second, 2 * time.Second},
		"IdleForLong":   {"It is checked as often as there are heartbeats.", leaseChecks{ended: now, changed: subnets(1), active: now.Add(-time.Hour)}, false, 30 * time.Second, 5 * time.Second},
		"Expensive":     {"Reading the leases of a large fleet takes a quarter of the time at most.", leaseChecks{ended: now, changed: subnets(1), active: now, took: 600 * time.Millisecond}, false, 30 * time.Second, 2400 * time.Millisecond},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.checks.gap(tc.interval, tc.isNew); got != tc.want {
				t.Errorf("%s\ngap(...): got %s, want %s", tc.reason, got, tc.want)
			}
		})
	}
}
