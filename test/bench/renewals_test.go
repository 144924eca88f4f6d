// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// These are the defaults of the subnet template's validLifetime, and of --poll.
const (
	defaultLease = 4000 * time.Second
	defaultPoll  = 30 * time.Minute
)

// A speed is the factor by which a benchmark shortens both the lease time and the poll interval.
type speed int

// speedFor returns a speed at which two cores keep up with a fleet.
func speedFor(machines int) speed { return speed(min(max(50_000/max(machines, 1), 2), 20)) }

func (s speed) shorten(d time.Duration) time.Duration { return d / time.Duration(s) }

func (s speed) lease() time.Duration { return s.shorten(defaultLease).Truncate(time.Second) }

func (s speed) pollFlag() string { return "--poll=" + s.shorten(defaultPoll).String() }

// shortenRenewals makes Kea answer a renewal with the short lease time. A first lease keeps its long time, so that
// the other steps measure no renewals.
func (s speed) shortenRenewals(o *testenv.KeaOptions) {
	o.Extra["client-classes"] = []object{{"name": "renewing", "test": "not (pkt4.ciaddr == 0.0.0.0)", "valid-lifetime": int(s.lease().Seconds())}}
}

// atNormalSpeed converts the provider's figures by command. Only the commands of polls depend on the speed.
func (s speed) atNormalSpeed(byCommand map[string]float64) map[string]float64 {
	byCommand["lease4-get"] /= float64(s)
	byCommand["subnet4-get"] /= float64(s)
	return byCommand
}

// perMachineAndDay formats the writes of one lease time.
func perMachineAndDay(writes map[string]float64, machines int) string {
	const leasesPerDay = float64(24*time.Hour) / float64(defaultLease)
	return fmt.Sprintf("%.1f", total(writes)*leasesPerDay/float64(machines))
}

// startRenewals lets n machines, starting at first, renew by DHCP at half their lease time, one after the other.
// It returns after the first renewal of the last machine.
func (w *world) startRenewals(relay *testenv.Relay, first, n int, address func(machine int) netip.Addr) (stop func()) {
	half := w.speed.lease() / 2
	stop = w.repeat(half/time.Duration(n), func(i int) error {
		machine := first + i%n
		return relay.Renew(macOf(machine), address(machine), retransmission)
	})
	w.sleep(half + retransmission)
	return stop
}

// repeat starts numbered DHCP exchanges at a fixed rate until stop is called. It repeats an unanswered exchange.
func (w *world) repeat(gap time.Duration, exchange func(i int) error) (stop func()) {
	ctx, cancel := context.WithCancel(w.b.Context())
	run := func(i int) {
		err := exchange(i)
		for errors.Is(err, testenv.ErrNoAnswer) && ctx.Err() == nil {
			err = exchange(i)
		}
		if err != nil && ctx.Err() == nil {
			w.b.Errorf("DHCP exchange %d has failed: %v", i, err)
		}
	}
	var clients sync.WaitGroup
	start := time.Now()
	clients.Go(func() {
		for i := 0; ; i++ {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(start.Add(time.Duration(i) * gap))):
				clients.Go(func() { run(i) })
			}
		}
	})
	return func() {
		cancel()
		clients.Wait()
	}
}
