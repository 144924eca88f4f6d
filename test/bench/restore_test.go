// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	// maxRestore limits the fleet of the parts Restore and Restart. BenchmarkFleet restores larger fleets.
	maxRestore = 10_000
	// stuckAfter ends the measurement of a restore that makes no progress.
	stuckAfter = 30 * time.Second
)

// A situation is a setting in which Kea restarts.
type situation struct {
	// time, start and offers are the names of the figures.
	time, start, offers string

	distant, losesLeases bool
}

var situations = []situation{
	{time: "Near Kea: restore", start: "Near Kea: time until the first add", offers: "Near Kea: mean DHCPOFFER delay"},
	{
		time:    "Distant Kea: restore",
		start:   "Distant Kea: time until the first add",
		offers:  "Distant Kea: mean DHCPOFFER delay",
		distant: true,
	},
	{
		time:        "Leases lost: restore",
		start:       "Leases lost: time until the first add",
		offers:      "Leases lost: mean DHCPOFFER delay",
		losesLeases: true,
	},
}

// A keaLink is a link that records when it delivers each reservation-add.
type keaLink struct {
	*testenv.Link

	mu   sync.Mutex // guards adds
	adds []time.Time
}

func (l *keaLink) record(request []byte) {
	if bytes.Contains(request, []byte(`"reservation-add"`)) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.adds = append(l.adds, time.Now())
	}
}

func (l *keaLink) added() []time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.adds
}

// BenchmarkRestore measures how fast the provider restores the reservations that Kea loses in a restart.
func BenchmarkRestore(b *testing.B) { measure(b, restore) }

// restore pins machines, and restarts Kea in each situation. With -previous, another build of the
// provider then takes the same measurement.
func restore(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	n = min(n, maxRestore)
	w := newDelayedWorld(b, n, 0)
	w.addKnownPool()
	r := &report{section: "Restore", machines: n, about: fmt.Sprintf("%s; distant Kea at %s", w.about(), distance())}
	fmt.Fprintln(os.Stdout, r.about)
	w.startProvider()
	w.awaitReady(w.createMachines(n), n)
	w.awaitQuiet()
	w.stopProvider()
	r.step("restore", []row{{what: "Baseline: the same adds from an idle client", got: fmt.Sprintf("%.2f s", float64(n)/w.rawAdds(n))}})

	toKea := &keaLink{}
	toKea.Link = testenv.NewLink(b, strings.TrimPrefix(w.kea.URL, "http://"), toKea.record)
	w.setKeaURL("http://" + toKea.Address)
	current := w.program
	for _, s := range situations {
		w.program = current
		r.step("restore", w.restoreIn(s, toKea))
		w.program = *previousFlag
		if w.program != "" {
			r.step("restore", ofPreviousBuild(w.restoreIn(s, toKea)))
		}
	}
	r.took = time.Since(began)
	return r
}

// restoreIn starts a provider, restarts Kea, and measures the time from the first reservation-add to
// the last. It leaves Kea with all leases.
func (w *world) restoreIn(s situation, toKea *keaLink) []row {
	w.b.Helper()
	toKea.SetDelay(0)
	if s.distant {
		toKea.SetDelay(distance())
	}
	w.startProvider()
	w.awaitRestored()
	w.awaitQuiet()
	stop := w.profile("restore")
	before := len(toKea.added())
	w.kea.Kill()
	if s.losesLeases {
		writeLeases(w.b, w.kea.Dir, 0, 0)
	}
	w.kea.Start(w.b)
	restarted := time.Now()
	stopBystander := w.startBystander()
	adds := w.awaitAdds(toKea, before)
	delays := stopBystander()
	stop()
	w.awaitRestored()
	w.awaitQuiet()
	w.stopProvider()
	if s.losesLeases {
		w.kea.Kill()
		writeLeases(w.b, w.kea.Dir, 0, w.created)
		w.kea.Start(w.b)
	}
	if len(adds) < w.created {
		return []row{
			{what: s.time, got: fmt.Sprintf("stuck after %d reservations", len(adds))},
			{what: s.start, got: notMeasured},
			{what: s.offers, got: notMeasured},
		}
	}
	return []row{
		{what: s.time, got: fmt.Sprintf("%.2f s", adds[w.created-1].Sub(adds[0]).Seconds())},
		{what: s.start, got: fmt.Sprintf("%.2f s", max(0, adds[0].Sub(restarted).Seconds()))},
		{what: s.offers, got: fmt.Sprintf("%.1f ms (longest %d ms)", delays.meanMilliseconds(), delays.longest.Milliseconds())},
	}
}

// awaitAdds waits until the link has delivered an add for each machine, or the restore is stuck. It returns the
// times of the adds.
func (w *world) awaitAdds(toKea *keaLink, before int) (adds []time.Time) {
	for progress := time.Now(); len(adds) < w.created && time.Since(progress) < stuckAfter; w.sleep(often) {
		adds = toKea.added()[before:]
		if len(adds) > 0 {
			progress = adds[len(adds)-1]
		}
	}
	return adds
}

// awaitRestored waits until Kea has a reservation for each machine.
func (w *world) awaitRestored() { w.awaitReservations(w.created) }

func (w *world) awaitReservations(want int) {
	w.b.Helper()
	k := newKeaClient(w.kea.URL)
	defer k.http.CloseIdleConnections()
	counter := &hostCounter{client: k}
	w.await("all reservations to be back", often, func(ctx context.Context) error {
		n, err := counter.read(ctx)
		if err == nil && n < want {
			err = fmt.Errorf("%d of %d are", n, want)
		}
		return err
	})
}

// distance returns the delay of a distant Kea.
func distance() time.Duration { return cmp.Or(*delayFlag, 20*time.Millisecond) }
