// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"
)

const (
	// offersPerSecond is the bystander's rate of DHCPDISCOVERs. The bystander can miss a pause of Kea that is
	// shorter than the time between two of them.
	offersPerSecond = 20
	// offerTimeout is longer than any pause of Kea.
	offerTimeout = 30 * time.Second
)

// firstBystander is the number of the bystander's first device, which is above the numbers of any fleet.
const firstBystander = 120_000

// offers describes how long a bystander waited for its DHCPOFFERs.
type offers struct {
	answered, lost int
	total, longest time.Duration
}

func (o *offers) record(delay time.Duration, err error) {
	if err != nil {
		o.lost++
		return
	}
	o.answered++
	o.total += delay
	o.longest = max(o.longest, delay)
}

func (o *offers) meanMilliseconds() float64 { return 1000 * o.total.Seconds() / float64(o.answered) }

// text formats the longest delay.
func (o *offers) text() string {
	out := fmt.Sprintf("%d ms (mean %.1f)", o.longest.Milliseconds(), o.meanMilliseconds())
	if o.lost > 0 {
		out += fmt.Sprintf(", %d lost", o.lost)
	}
	return out
}

// startBystander sends DHCPDISCOVERs in a subnet that the provider does not manage, until the returned function
// is called. No address is leased.
func (w *world) startBystander() (stop func() *offers) {
	ctx, cancel := context.WithCancel(w.b.Context())
	var mu sync.Mutex // guards result
	var result offers
	discover := func(device int) {
		sent := time.Now()
		_, err := w.relay.Offer(macOf(device), netip.MustParsePrefix(probePrefix).Addr().Next(), offerTimeout)
		mu.Lock()
		defer mu.Unlock()
		result.record(time.Since(sent), err)
	}
	var clients sync.WaitGroup
	clients.Go(func() {
		tick := time.NewTicker(time.Second / offersPerSecond)
		defer tick.Stop()
		for i := 0; ctx.Err() == nil; i++ {
			// Kea drops concurrent messages of one device.
			clients.Go(func() { discover(firstBystander + i%1000) })
			<-tick.C
		}
	})
	return func() *offers {
		cancel()
		clients.Wait()
		return &result
	}
}

// offersFor runs a bystander for a fixed time.
func (w *world) offersFor(d time.Duration) *offers {
	stop := w.startBystander()
	w.sleep(d)
	return stop()
}
