// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// stoppable is a fixture with one Kea server that refuses connections while it is stopped.
type stoppable struct {
	*fixture

	stopped atomic.Bool
	// attempts counts all commands, and failures counts the failures that the metrics record.
	attempts, failures atomic.Int64
}

// startStoppable starts a set, and returns one second after a heartbeat.
func startStoppable(t *testing.T, changes ...func(*kea.Config)) *stoppable {
	fx := &stoppable{fixture: newFixture(t, 1)}
	fx.config.Servers[0].Kea.Transport = fx
	fx.config.Servers[0].Kea.Observe = func(_ string, _ time.Duration, err error) {
		if IsUnavailable(err) {
			fx.failures.Add(1)
		}
	}
	for _, change := range changes {
		change(&fx.config.Servers[0].Kea)
	}
	fx.start()
	fx.advance(time.Minute + time.Second)
	return fx
}

// RoundTrip passes a command to Kea unless Kea is stopped.
func (fx *stoppable) RoundTrip(r *http.Request) (*http.Response, error) {
	fx.attempts.Add(1)
	if fx.stopped.Load() {
		return nil, syscall.ECONNREFUSED
	}
	return fx.keas[0].RoundTrip(r)
}

func (fx *stoppable) disconnect() { fx.set.All()[0].loop.reportDisconnect() }

// attemptsDuring advances the clock, and returns the number of commands that were sent meanwhile.
func (fx *stoppable) attemptsDuring(d time.Duration) int64 {
	before := fx.attempts.Load()
	fx.advance(d)
	return fx.attempts.Load() - before
}

// restartAfter keeps Kea stopped for a while, and checks how soon the new process is read.
func (fx *stoppable) restartAfter(outage, within time.Duration) {
	fx.t.Helper()
	fx.advance(outage)
	fx.keas[0].Restart()
	fx.stopped.Store(false)
	started := time.Now()
	fx.advance(within)
	if read := fx.set.Mirror.LastSnapshot("kea1"); read.Before(started) {
		fx.t.Errorf("after an outage of %s, Kea was not read within %s", outage, within)
	}
}

func TestRestartIsReadPromptly(t *testing.T) {
	for name, tc := range map[string]struct {
		keepAlive      bool
		outage, within time.Duration
	}{
		"BetweenHeartbeats":    {keepAlive: true, outage: 1250 * time.Millisecond, within: minPollGap},
		"AfterFailedHeartbeat": {keepAlive: true, outage: 7250 * time.Millisecond, within: minPollGap},
		"AfterAMinute":         {keepAlive: true, outage: time.Minute, within: 600 * time.Millisecond},
		"AfterTheWatch":        {keepAlive: true, outage: time.Hour, within: 5 * time.Second},
		"WithoutKeepAlives":    {outage: 7250 * time.Millisecond, within: minPollGap},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := startStoppable(t)
				fx.stopped.Store(true)
				if tc.keepAlive {
					fx.disconnect()
				}
				fx.restartAfter(tc.outage, tc.within)
			})
		})
	}
}

// TestRepeatedRestarts checks that neither the protection against flapping nor the protection against
// repeated disconnects delays a restore.
func TestRepeatedRestarts(t *testing.T) {
	for name, outage := range map[string]time.Duration{"Short": 250 * time.Millisecond, "SeenByHeartbeats": 6250 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := startStoppable(t)
				for range flapsAllowed + 3 {
					fx.stopped.Store(true)
					fx.disconnect()
					fx.restartAfter(outage, minPollGap)
					fx.advance(3 * time.Second)
				}
			})
		})
	}
}

// TestHiddenRestart checks a server whose exit closes no connection.
func TestHiddenRestart(t *testing.T) {
	for name, tc := range map[string]struct{ outage, within time.Duration }{
		"BetweenPolls":    {outage: 10 * time.Millisecond, within: idlePollGap},
		"AfterFailedPoll": {outage: 1250 * time.Millisecond, within: minPollGap},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := startStoppable(t, func(c *kea.Config) { c.DisableKeepAlives = true })
				if got := fx.attemptsDuring(20 * time.Second); got != 20 {
					t.Errorf("got %d commands in 20 idle seconds, want 20", got)
				}
				fx.takeNotified()
				fx.stopped.Store(true)
				fx.restartAfter(tc.outage, tc.within)
				if c := fx.takeNotified(); c.Servers || !c.Restarted {
					t.Errorf("got the changes %+v, want a restart without a change of the status", c)
				}
			})
		})
	}
}

// TestQuickRestartIsNoBalancer checks a process that starts just after a heartbeat, and whose uptime
// Kea rounds up.
func TestQuickRestartIsNoBalancer(t *testing.T) {
	heartbeat := time.Date(2026, 1, 1, 0, 0, 0, 5e8, time.UTC)
	poll := heartbeat.Add(600 * time.Millisecond)
	last := processOf(kea.Status{PID: 1, Uptime: time.Hour}, heartbeat, heartbeat)
	for uptime, want := range map[time.Duration]bool{time.Second: false, 2 * time.Second: true} {
		if got := processOf(kea.Status{PID: 2, Uptime: uptime}, poll, poll).isBeside(last); got != want {
			t.Errorf("isBeside with an uptime of %s: got %t, want %t", uptime, got, want)
		}
	}
}

// TestShortRestartsAreNoOutage checks that unanswered polls affect neither the status nor the
// metrics, and do not count as flapping.
func TestShortRestartsAreNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := startStoppable(t)
		fx.takeNotified()
		for range flapsAllowed + 3 {
			fx.stopped.Store(true)
			fx.disconnect()
			fx.restartAfter(1250*time.Millisecond, minPollGap)
			fx.advance(11 * time.Second)
		}
		if fx.takeNotified().Servers || fx.failures.Load() > 0 {
			t.Errorf("the status changed, or the metrics counted %d failures", fx.failures.Load())
		}
	})
}

func TestWatchCost(t *testing.T) {
	t.Run("LongOutage", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			fx := startStoppable(t)
			fx.stopped.Store(true)
			fx.disconnect()
			if got := fx.attemptsDuring(maxWatch + 2*time.Second); got > 400 {
				t.Errorf("got %d connection attempts during the watch, want at most 400", got)
			}
			if got := fx.attemptsDuring(time.Minute); got != 24 {
				t.Errorf("got %d connection attempts per minute after the watch, want 2 for each of 12 heartbeats", got)
			}
		})
	})
	t.Run("ProxyClosesIdleConnections", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			fx := startStoppable(t)
			idle := fx.attemptsDuring(time.Minute)
			var got int64
			for range 12 {
				before := fx.attempts.Load()
				fx.disconnect()
				fx.advance(5 * time.Second)
				got += fx.attempts.Load() - before
			}
			if got != idle+1 {
				t.Errorf("got %d commands, want %d and one poll after the first disconnect", got, idle)
			}
		})
	})
	t.Run("KeaHangs", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			fx := startStoppable(t)
			fx.keas[0].Fail(keatest.Fault{Kind: keatest.Hang})
			before := fx.attempts.Load()
			fx.disconnect()
			// One poll times out, and then both attempts of the heartbeat.
			fx.advance(3*kea.DefaultTimeout + time.Second)
			got := fx.attempts.Load() - before
			if state := fx.set.Servers()[0].State; got != 3 || state != Down {
				t.Errorf("the server is %s after %d commands, want Down after 3", state, got)
			}
		})
	})
}

// TestRestartOfRealKea checks that Kea's exit is detected without a heartbeat. The next heartbeat is
// due in ten minutes.
func TestRestartOfRealKea(t *testing.T) {
	for name, tc := range map[string]struct {
		family  kea.Family
		stop    func(*testenv.Kea)
		proxied bool
	}{
		"DHCPv4Stops":   {kea.DHCPv4, (*testenv.Kea).Stop, false},
		"DHCPv6Crashes": {kea.DHCPv6, (*testenv.Kea).Kill, false},
		"BehindProxy":   {kea.DHCPv4, (*testenv.Kea).Kill, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			prefix := [...]string{kea.DHCPv4: "10.64.0.0/24", kea.DHCPv6: "2001:db8::/64"}[tc.family]
			k := testenv.StartKea(t, testenv.KeaOptions{
				DHCPv6:  tc.family == kea.DHCPv6,
				Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix}},
			})
			address := k.URL
			if tc.proxied {
				target, _ := url.Parse(k.URL)
				forwarder := httputil.NewSingleHostReverseProxy(target)
				forwarder.ErrorLog = log.New(t.Output(), "", 0)
				proxy := httptest.NewServer(forwarder)
				t.Cleanup(proxy.Close)
				address = proxy.URL
			}
			set := run(t, Config{
				Interval: time.Hour,
				Servers:  []ServerConfig{{Name: "kea", Kea: kea.Config{URL: address, Family: tc.family}}},
			})
			awaitSnapshot := func(after time.Time) {
				testenv.Eventually(t, "a snapshot", func(context.Context) error {
					if st := set.Servers()[0]; !st.LastRead.After(after) {
						return errors.Join(errors.New("the server has not been read"), st.Err)
					}
					return nil
				})
			}
			awaitSnapshot(time.Time{})
			if got := set.All()[0].Client().HidesExit(set.Mirror.Settings("kea").Configuration); got != tc.proxied {
				t.Errorf("HidesExit: got %t, want %t", got, tc.proxied)
			}
			tc.stop(k)
			stopped := time.Now()
			k.Start(t)
			awaitSnapshot(stopped)
		})
	}
}
