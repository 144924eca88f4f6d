// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	// jointRestarts is how often Kea and each build of the provider restart together.
	jointRestarts = 3
	// renewalTimeout is how long a client waits for an answer. It is generous, because a NAK that
	// arrives later is not counted.
	renewalTimeout = time.Second
	// renewalPause is the time between two attempts, and therefore the precision of the figure.
	renewalPause = 5 * time.Millisecond
)

// BenchmarkRestart measures how long a restarted Kea refuses the renewals of reserved clients.
func BenchmarkRestart(b *testing.B) { measure(b, restart) }

// restart pins machines, kills and starts Kea, and renews the machines' leases. The pool admits only
// clients with a reservation, so Kea answers with a NAK until it has the machine's reservation again.
// Kea would acknowledge a renewal in an open pool, and ignore a renewal outside all pools.
func restart(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	n = min(n, maxRestore)
	w := newWorld(b, n)
	w.addKnownPool()
	r := &report{section: "Restart", machines: n, about: w.about()}
	fmt.Fprintln(os.Stdout, r.about)
	w.startProvider()
	w.awaitReady(w.createMachines(n), n)
	before := w.awaitQuiet()

	stop := w.profile("restart")
	seen := w.renewDuringRestart(func() {})
	stop()
	spent := w.spentSince(before)
	r.step("restart", []row{
		{
			what: "Time from Kea's first DHCP answer to its last NAK",
			got:  fmt.Sprintf("%.2f s (%d NAKs)", seen.refusedFor().Seconds(), seen.naks),
		},
		{what: "Provider CPU for the restore", got: fmt.Sprintf("%.2f s", spent.cpu[providerProgram])},
		{what: "Kea commands per restored reservation", got: formatPerItem(spent.commands, n)},
		{what: "API writes for the restore", got: formatCounts(spent.writes)},
	})
	r.step("joint", w.takeTurns(jointRestarts, w.restartJointly))
	r.took = time.Since(began)
	return r
}

// restartJointly starts Kea and then the provider, and measures how long Kea refuses renewals.
func (w *world) restartJointly() []figure {
	w.b.Helper()
	w.stopProvider()
	seen := w.renewDuringRestart(w.startProvider)
	w.awaitObserved()
	w.awaitQuiet()
	return []figure{{what: "The same time if the provider restarts too", format: "%.1f s", value: seen.refusedFor().Seconds()}}
}

// renewDuringRestart kills and starts Kea, calls afterStart, and returns when every machine has renewed its lease.
func (w *world) renewDuringRestart(afterStart func()) (seen renewals) {
	w.b.Helper()
	w.kea.Kill()
	var clients errgroup.Group
	clients.Go(func() error { return seen.renewAll(w.b.Context(), w.relay, w.created) })
	w.kea.Start(w.b)
	afterStart()
	if err := clients.Wait(); err != nil {
		w.b.Fatal(err)
	}
	if seen.naks == 0 {
		w.b.Fatal("Kea sent no NAK, so the renewals cannot have reached Kea during the restore: run the benchmark on an idle computer")
	}
	return seen
}

// addKnownPool replaces Kea with a Kea that has the same URL and leases, and a pool for clients with a reservation.
func (w *world) addKnownPool() {
	w.b.Helper()
	options := w.keaOptions(w.relay)
	options.Port = w.kea.Port
	options.Subnets[0].Extra = object{"pools": []object{{"pool": prefix, "client-classes": []string{"KNOWN"}}}}
	w.kea.Stop()
	kea, stop, err := testenv.NewKea(w.kea.Dir, options)
	if err != nil {
		w.b.Fatal(err)
	}
	w.b.Cleanup(stop)
	w.kea = kea
}

// renewals records Kea's answers.
type renewals struct {
	first, lastNAK time.Time
	naks           int
}

func (r *renewals) refusedFor() time.Duration { return r.lastNAK.Sub(r.first) }

// renewAll renews the lease of each machine in turn, and repeats a renewal until Kea acknowledges
// it. The provider restores in random order, so the renewals soon wait at one of the last machines
// to be restored, and add little load.
func (r *renewals) renewAll(ctx context.Context, relay *testenv.Relay, machines int) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	r.first = firstAnswer(ctx, relay)
	for i := 0; i < machines; {
		err := renew(relay, i)
		switch {
		case err == nil:
			i++
		case ctx.Err() != nil:
			return fmt.Errorf("cannot renew the lease of machine %d: %w", i, err)
		case errors.Is(err, testenv.ErrNAK):
			r.lastNAK = time.Now()
			r.naks++
			time.Sleep(renewalPause)
		}
	}
	return nil
}

// firstAnswer sends overlapping renewals, and returns the time of Kea's first answer.
func firstAnswer(ctx context.Context, relay *testenv.Relay) time.Time {
	ctx, answered := context.WithCancel(ctx)
	defer answered()
	tick := time.NewTicker(renewalPause)
	defer tick.Stop()
	for {
		go func() {
			if !errors.Is(renew(relay, 0), testenv.ErrNoAnswer) {
				answered()
			}
		}()
		select {
		case <-ctx.Done():
			return time.Now()
		case <-tick.C:
		}
	}
}

func renew(relay *testenv.Relay, machine int) error {
	return relay.Renew(macOf(machine), netip.MustParseAddr(addressOf(machine)), renewalTimeout)
}
