// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// distant is a transport to a Kea that executes one command at a time, behind a network delay.
type distant struct {
	http.RoundTripper

	delay, takes time.Duration

	mu sync.Mutex // guards the fields below
	// busySince and busyUntil describe the latest period in which Kea always had a command to execute.
	busySince, busyUntil time.Time
	// dhcpWaits is the integral of the time for which a DHCP packet would wait, in square seconds.
	dhcpWaits              float64
	inFlight, mostInFlight int
}

// RoundTrip implements http.RoundTripper.
func (d *distant) RoundTrip(r *http.Request) (*http.Response, error) {
	d.mu.Lock()
	d.inFlight++
	d.mostInFlight = max(d.mostInFlight, d.inFlight)
	if arrives := time.Now().Add(d.delay / 2); arrives.After(d.busyUntil) {
		d.busySince = arrives
		d.busyUntil = arrives
	}
	d.busyUntil = d.busyUntil.Add(d.takes)
	d.dhcpWaits += d.takes.Seconds() * (d.busyUntil.Sub(d.busySince) - d.takes/2).Seconds()
	answered := d.busyUntil.Add(d.delay / 2)
	d.mu.Unlock()

	time.Sleep(time.Until(answered))
	d.mu.Lock()
	d.inFlight--
	d.mu.Unlock()
	return d.RoundTripper.RoundTrip(r)
}

// startDistant starts a set with one distant server, and returns between two snapshots.
func startDistant(fx *fixture, delay, takes time.Duration) *distant {
	d := &distant{RoundTripper: fx.config.Servers[0].Kea.Transport, delay: delay, takes: takes}
	fx.config.Servers[0].Kea.Transport = d
	fx.start()
	fx.advance(time.Minute + 2*time.Second)
	return d
}

// TestWindow adds reservations with twice as many callers as a server admits.
func TestWindow(t *testing.T) {
	const adds, fast = 2000, 400 * time.Microsecond
	const near = adds * fast * 21 / 20
	for name, tc := range map[string]struct {
		delay, takes time.Duration
		// within limits the time for all adds, and dhcpWait the mean wait of a DHCP packet.
		within, dhcpWait time.Duration
		mostInFlight     int
	}{
		"Near": {delay: 100 * time.Microsecond, takes: fast, within: near, dhcpWait: 2 * time.Millisecond, mostInFlight: minWindow},
		"SameRegion": {
			delay:        4 * time.Millisecond,
			takes:        fast,
			within:       near * 3 / 2,
			dhcpWait:     5 * time.Millisecond,
			mostInFlight: kea.MaxConnections,
		},
		"Distant": {
			delay:        20 * time.Millisecond,
			takes:        fast,
			within:       near * 3 / 2,
			dhcpWait:     3 * time.Millisecond,
			mostInFlight: kea.MaxConnections,
		},
		"VeryDistant": {
			delay:        200 * time.Millisecond,
			takes:        fast,
			within:       9 * time.Second,
			dhcpWait:     time.Millisecond,
			mostInFlight: kea.MaxConnections,
		},
		"DistantSlow": {
			delay:        20 * time.Millisecond,
			takes:        10 * time.Millisecond,
			within:       25 * time.Second,
			dhcpWait:     100 * time.Millisecond,
			mostInFlight: 6,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				d := startDistant(fx, tc.delay, tc.takes)
				var next atomic.Int64
				var callers sync.WaitGroup
				began := time.Now()
				for range 2 * kea.MaxConnections {
					callers.Go(func() {
						for i := next.Add(1); i <= adds; i = next.Add(1) {
							if err := fx.set.All()[0].Client().AddReservation(t.Context(), kea.TargetMemory, machine(int(i))); err != nil {
								t.Error(err)
							}
						}
					})
				}
				callers.Wait()
				took := time.Since(began)
				if took > tc.within {
					t.Errorf("the adds took %s, want at most %s", took, tc.within)
				}
				d.mu.Lock()
				defer d.mu.Unlock()
				if wait := d.dhcpWaits / took.Seconds(); wait > tc.dhcpWait.Seconds() {
					t.Errorf("a DHCP packet would wait for %.1f ms on average, want at most %s", 1000*wait, tc.dhcpWait)
				}
				if heartbeat := 1; d.mostInFlight > tc.mostInFlight+heartbeat {
					t.Errorf("%d commands were in flight, want at most %d and a heartbeat", d.mostInFlight, tc.mostInFlight)
				}
			})
		})
	}
}

// TestHangingCommand checks that other commands pass while one connection hangs.
func TestHangingCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.start()
		client := fx.set.All()[0].Client()
		fx.keas[0].Fail(keatest.Fault{Kind: keatest.Hang, Command: "reservation-get"})
		go func() { _, _ = client.Reservation(t.Context(), kea.TargetMemory, 1, machine(0).Identifier) }()
		synctest.Wait()
		began := time.Now()
		for i := range 3 * maxRun {
			if err := client.AddReservation(t.Context(), kea.TargetMemory, machine(i)); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began); took > 3*maxSilence {
			t.Errorf("three runs took %s, want at most %s", took, 3*maxSilence)
		}
	})
}
