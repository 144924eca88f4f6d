// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestLeaseChecks checks that leases are polled once a second, and less often if polling is expensive.
func TestLeaseChecks(t *testing.T) {
	manySubnets := leaseChecks{busy: true, changed: map[uint32]string{}}
	for id := range uint32(90) {
		manySubnets.changed[id] = ""
	}
	for name, tc := range map[string]struct {
		checks                 leaseChecks
		isNew                  bool
		waited, interval, want time.Duration
	}{
		"Default":                 {want: time.Second},
		"NewDevice":               {isNew: true, want: minGap},
		"NewDeviceAfterSlowCheck": {checks: leaseChecks{took: time.Second}, isNew: true, want: 2 * time.Second},
		"SlowCheck":               {checks: leaseChecks{took: 600 * time.Millisecond}, want: 2400 * time.Millisecond},
		"LongInterval":            {interval: 5 * time.Minute, want: 10 * time.Second},
		"ShortInterval":           {interval: 3 * time.Second, want: minGap},
		"HourOnIdleServer":        {waited: time.Hour, want: time.Second},
		"MinutesOnBusyServer":     {checks: leaseChecks{busy: true}, waited: 2 * time.Minute, want: 2 * time.Second},
		"BootingInManySubnets":    {checks: manySubnets, waited: 5 * time.Second, want: time.Second},
		"MinuteInManySubnets":     {checks: manySubnets, waited: time.Minute, want: 5 * time.Second},
		"HourOnBusyServer":        {checks: leaseChecks{busy: true}, waited: time.Hour, want: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			waiters := waitersState{someUnchecked: tc.isNew, changedAt: tc.checks.ended.Add(-tc.waited)}
			if got := tc.checks.gap(cmp.Or(tc.interval, 30*time.Second), waiters); got != tc.want {
				t.Errorf("gap(...): got %s, want %s", got, tc.want)
			}
		})
	}
}

// TestWaitInManySubnets checks that machines that are off cost one command per second, whatever their number.
func TestWaitInManySubnets(t *testing.T) {
	for _, n := range []int{1, 10, 250} {
		synctest.Test(t, func(t *testing.T) {
			subnets := []keatest.SubnetConfig{keatest.Subnet(1, "10.64.0.0/16")}
			for id := 2; id <= n; id++ {
				subnets = append(subnets, keatest.Subnet(uint32(id), fmt.Sprintf("10.0.%d.0/24", id)))
			}
			fx := newFixture(t, 1)
			fx.keas[0] = keatest.NewOffline(t, keatest.Options{Subnets: subnets})
			fx.config.Servers[0].Kea = fx.keas[0].ClientConfig()
			fx.start()
			commandsPerMinute := func() (total int) {
				fx.advance(10 * time.Second)
				fx.keas[0].ResetCommands()
				fx.advance(10 * time.Minute)
				for _, count := range fx.keas[0].Commands() {
					total += count
				}
				return total / 10
			}
			idle := commandsPerMinute()
			for i := range n {
				fx.set.All()[0].AddLeaseWaiter(mirror.Key{SubnetID: uint32(i + 1), ID: machine(i).Identifier})
			}
			if added := commandsPerMinute() - idle; added > 60 {
				t.Errorf("machines in %d subnets add %d commands per minute, want at most 60", n, added)
			}
			fx.addLease(0)
			fx.advance(time.Second)
			if !fx.knowsLease(0) {
				t.Errorf("with %d subnets, a new lease is unknown after a second", n)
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
