// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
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
		"Waits": {"Leases are checked once a second for a device that has just begun to wait.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now,
		}, false, 30 * time.Second, time.Second},
		"New": {"A new device is checked after the minimum gap, because it may already have a lease.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now,
		}, true, 30 * time.Second, minGap},
		"NewAndMany": {"For a new device, the gap is at least twice the duration of the last check.", leaseChecks{ended: now, active: now, took: time.Second}, true, 30 * time.Second, 2 * time.Second},
		"Interval": {"A longer snapshot interval lengthens the gap.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now,
		}, false, 5 * time.Minute, 10 * time.Second},
		"ShortInterval": {"The gap is never shorter than 200 ms.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now,
		}, false, 3 * time.Second, minGap},
		"ManySubnets": {"The gap grows with the number of subnets, to at most 20 commands a second.", leaseChecks{
			ended:   now,
			changed: subnets(40),
			active:  now,
		}, false, 30 * time.Second, 2 * time.Second},
		"Idle": {"The gap grows with the idle time.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now.Add(-2 * time.Minute),
		}, false, 30 * time.Second, 2 * time.Second},
		"IdleForLong": {"The gap never exceeds the heartbeat interval.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now.Add(-time.Hour),
		}, false, 30 * time.Second, 5 * time.Second},
		"Expensive": {"Reading the leases of a large fleet takes at most 25% of Kea's time.", leaseChecks{
			ended:   now,
			changed: subnets(1),
			active:  now,
			took:    600 * time.Millisecond,
		}, false, 30 * time.Second, 2400 * time.Millisecond},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.checks.gap(tc.interval, tc.isNew); got != tc.want {
				t.Errorf("%s\ngap(...): got %s, want %s", tc.reason, got, tc.want)
			}
		})
	}
}

// addLease gives the i-th machine a lease on the first server.
func (fx *fixture) addLease(i int) {
	r := machine(i)
	fx.keas[0].AddLease(kea.Lease{
		HWAddress:     r.Identifier,
		IPAddress:     r.IPAddress,
		SubnetID:      1,
		CLTT:          time.Now().Truncate(time.Second),
		ValidLifetime: time.Hour,
	})
}

// markAwaitingLease records that the i-th machine waits for a lease on the first server.
func (fx *fixture) markAwaitingLease(i int) {
	fx.set.All()[0].AddLeaseWaiter(mirror.Key{SubnetID: 1, ID: machine(i).Identifier})
}

// knowsLease reports whether the mirror contains a lease of the i-th machine.
func (fx *fixture) knowsLease(i int) bool {
	return slices.ContainsFunc(fx.set.Mirror.Content("kea1", 1, time.Now()).Leases, func(l kea.Lease) bool { return l.HWAddress == machine(i).Identifier })
}

// TestLookAtOnce checks that a device that begins to wait for a lease is looked up immediately, also
// during a snapshot and after a slow snapshot.
func TestLookAtOnce(t *testing.T) {
	skipIfShort(t)
	const hosts, takes = 3000, 2 * time.Second // Four pages of hosts and one page of leases each take this long.
	const maxPause = 100 * time.Millisecond    // The pause after a page, plus a margin.
	for name, tc := range map[string]struct {
		reason        string
		others        int // The number of devices that wait for a lease from the start.
		after, within time.Duration
	}{
		"During": {"During a snapshot, a lease is looked up as soon as the current page has arrived.", 0, 31 * time.Second, takes + maxPause},
		"Others": {"Devices that are already waiting do not delay the lookup for a new device.", 5, 31 * time.Second, takes + maxPause},
		"After":  {"A slow snapshot does not delay a lookup after the snapshot.", 0, 42 * time.Second, 200 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				fx.putReservations(hosts)
				var slow atomic.Bool
				h := &scripted{
					RoundTripper: fx.config.Servers[0].Kea.Transport,
					sent:         map[string]int{},
					reply: func(command string, _ int) string {
						if strings.HasSuffix(command, "get-page") && slow.Load() {
							time.Sleep(takes)
						}
						return ""
					},
				}
				fx.config.Servers[0].Kea.Transport = h
				fx.addLease(hosts)
				fx.start()
				for i := range tc.others {
					fx.markAwaitingLease(i)
				}
				slow.Store(true)
				time.Sleep(tc.after)
				fx.addLease(hosts + 1)
				fx.markAwaitingLease(hosts + 1)
				if fx.knowsLease(hosts + 1) {
					t.Fatal("the lease is known before it was looked up")
				}
				time.Sleep(tc.within)
				if !fx.knowsLease(hosts + 1) {
					t.Errorf("%s The lease is not known after %s", tc.reason, tc.within)
				}
			})
		})
	}
}

// TestWaitTogether checks that the leases of many waiting devices are read in pages.
func TestWaitTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const devices = 100
		fx, h := startScripted(t, func(*Config) {}, func(string, int) string { return "" })
		for i := range devices {
			fx.markAwaitingLease(i)
		}
		fx.advance(70 * time.Second) // No snapshot is due for the next seconds.
		for i := range devices {
			fx.addLease(i)
		}
		lookups := h.commands("lease4-get-by-hw-address")
		pages := h.commands("lease4-get-page")
		fx.advance(2 * time.Second)
		lookups = h.commands("lease4-get-by-hw-address") - lookups
		pages = h.commands("lease4-get-page") - pages
		if !fx.knowsLease(devices - 1) {
			t.Error("the lease of the last device is not known")
		}
		if lookups+pages > devices/10 {
			t.Errorf("%d devices got their leases: %d lookups and %d pages", devices, lookups, pages)
		}
	})
}

// TestLookupRefused checks that a Kea that refuses to look up a lease is not asked more often than a
// Kea that finds no lease.
func TestLookupRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, h := startScripted(t, func(*Config) {}, func(command string, _ int) string {
			if command == "lease4-get-by-hw-address" {
				return `[{"result": 1, "text": "no"}]`
			}
			return ""
		})
		fx.markAwaitingLease(0)
		time.Sleep(time.Minute)
		if n := h.commands("lease4-get-by-hw-address"); n == 0 || n > 61 {
			t.Errorf("%d lookups in a minute", n)
		}
	})
}
