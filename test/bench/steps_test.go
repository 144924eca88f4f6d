// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const (
	// settling is the time in which the provider releases the memory of a burst of work.
	settling = 30 * time.Second
	// resting is how long an idle fleet is measured.
	resting = 2 * time.Minute
)

// leasesPerSecond is the rate at which waiting machines get their leases.
const leasesPerSecond = 20

// pinned creates n machines that have a lease, all at once.
func (w *world) pinned(n int, l limits) []row {
	w.b.Helper()
	n-- // createTemplates has created the first machine.
	defer w.profile("pinned")()
	before := w.cost()
	start := time.Now()
	first := w.createMachines(n)
	wait := w.newNeighbor()
	ready := w.awaitReady(first, n)
	slices.SortFunc(ready, time.Time.Compare)
	took := ready[n-1].Sub(start)
	spent := w.spentSince(before)
	rss, file, peak := memory(w.provider.pid())
	rate := float64(n) / took.Seconds()
	return []row{
		{
			what:  "New machines pinned per second",
			got:   fmt.Sprintf("%.1f (all in %.1f s)", rate, took.Seconds()),
			limit: fmt.Sprintf("%.0f", l.baseline()),
		},
		{what: "Neighbor's wait during a mass creation", got: seconds(wait())},
		{what: "Share of the API server's baseline", got: fmt.Sprintf("%.0f%%", 100*rate/l.baseline())},
		{what: "Time until half of the new machines are Ready", got: seconds(ready[n/2].Sub(start))},
		{what: "API writes per new machine", got: formatPerItem(spent.writes, n)},
		{what: "API write conflicts per new machine", got: fmt.Sprintf("%.2f", spent.conflicts/float64(n))},
		{what: "Kea commands per new machine", got: formatPerItem(spent.commands, n)},
		{
			what: "Provider CPU per new machine, ms",
			got:  fmt.Sprintf("%.1f (%.1f s in total)", 1000*spent.cpu[providerProgram]/float64(n), spent.cpu[providerProgram]),
		},
		{
			what: "API server and etcd CPU per new machine, ms",
			got:  fmt.Sprintf("%.1f", 1000*(spent.cpu[apiServerProgram]+spent.cpu[etcdProgram])/float64(n)),
		},
		{what: "Kea CPU per new machine, ms", got: fmt.Sprintf("%.1f", 1000*spent.cpu[keaProgram]/float64(n))},
		{what: "Resident memory after pinning, MB", got: fmt.Sprintf("%.0f (program %.0f, peak %.0f)", rss, file, peak)},
		{what: "Resident memory of the other programs, MB", got: w.otherMemory()},
	}
}

// rest watches the fleet while nothing happens.
func (w *world) rest() []row {
	w.b.Helper()
	w.awaitQuiet()
	w.awaitReservationCount()
	w.sleep(settling)
	defer w.profile("rest")()
	before := w.cost()
	mean, highest := w.sampleMemory(resting)
	now := w.cost()
	spent := now.since(before)
	hours := resting.Hours()
	return []row{
		{what: "Idle: Kea commands per machine and hour", got: formatPerItem(perHour(spent.commands, hours), w.created)},
		{
			what: "Idle: share of Kea's time",
			got: fmt.Sprintf("%.2f%% (Kea's CPU: %.2f%%)",
				100*spent.waited/resting.Seconds(), 100*spent.cpu[keaProgram]/resting.Seconds()),
		},
		{what: "Idle: API writes", got: formatCounts(spent.writes)},
		{what: "Idle: provider CPU, share of one core", got: fmt.Sprintf("%.2f%%", 100*spent.cpu[providerProgram]/resting.Seconds())},
		{what: "Idle: resident memory, MB", got: fmt.Sprintf("%.0f", mean)},
		{what: "Idle: highest resident memory, MB", got: fmt.Sprintf("%.0f", highest)},
	}
}

// sampleMemory reads the provider's resident memory once per second. A single reading would depend on
// the time since the last snapshot.
func (w *world) sampleMemory(d time.Duration) (mean, highest float64) {
	samples := int(d / time.Second)
	for range samples {
		w.sleep(time.Second)
		rss, _, _ := memory(w.provider.pid())
		mean += rss / float64(samples)
		highest = max(highest, rss)
	}
	return mean, highest
}

// awaitReservationCount waits until the provider configuration's status counts all reservations. The count
// is updated after the next snapshot.
func (w *world) awaitReservationCount() {
	w.b.Helper()
	w.await("the provider configuration to say how many reservations there are", seldom, func(ctx context.Context) error {
		config := &v1alpha1.ClusterProviderConfig{}
		if err := w.client.Get(ctx, client.ObjectKey{Name: configName}, config); err != nil {
			return err
		}
		servers := config.Status.Servers
		if config.Status.DHCP6 != nil {
			servers = append(servers, config.Status.DHCP6.Servers...)
		}
		for _, s := range servers {
			if s.Reservations == nil || *s.Reservations < int64(w.created) {
				return errBusy
			}
		}
		return nil
	})
}

func perHour(m map[string]float64, hours float64) map[string]float64 {
	out := map[string]float64{}
	for k, v := range m {
		out[k] = v / hours
	}
	return out
}

// waiting creates two batches of n machines without a lease. The first batch gets its leases one by one,
// and the second batch all at once.
func (w *world) waiting(n int) []row {
	w.b.Helper()
	k := newKeaClient(w.kea.URL)
	defer k.http.CloseIdleConnections()
	first := w.createWaiting(n)
	defer w.profile("waiting")()
	leased := make([]time.Time, n)
	tick := time.NewTicker(time.Second / leasesPerSecond)
	defer tick.Stop()
	for i := range n {
		<-tick.C
		if err := k.lease(w.b.Context(), first+i); err != nil {
			w.b.Fatal(err)
		}
		leased[i] = time.Now()
	}
	took := make([]time.Duration, n)
	for i, at := range w.awaitReady(first, n) {
		took[i] = at.Sub(leased[i])
	}
	slices.Sort(took)
	w.awaitQuiet()

	before := w.cost()
	first = w.createWaiting(n)
	beforeLeases := w.cost()
	start := time.Now()
	w.parallel(n, workers, func(ctx context.Context, i int) error { return k.lease(ctx, first+i) })
	all := slices.MaxFunc(w.awaitReady(first, n), time.Time.Compare).Sub(start)
	now := w.awaitQuiet()
	return []row{
		{
			what: "Time from lease to Ready, p50 / p99",
			got: fmt.Sprintf("%s / %s (%d machines, %d leases per second)",
				seconds(percentile(took, 50)), seconds(percentile(took, 99)), n, leasesPerSecond),
		},
		{
			what: fmt.Sprintf("Time until Ready when %d machines get their leases at once", n),
			got:  fmt.Sprintf("%s, %.1f per second", seconds(all), float64(n)/all.Seconds()),
		},
		{what: "API writes per waiting machine, before its lease", got: formatPerItem(beforeLeases.since(before).writes, n)},
		{what: "API writes per waiting machine, after its lease", got: formatPerItem(now.since(beforeLeases).writes, n)},
		{what: "Kea commands per waiting machine, after its lease", got: formatPerItem(now.since(beforeLeases).commands, n)},
	}
}

func (w *world) createWaiting(n int) int {
	w.b.Helper()
	first := w.createMachines(n)
	w.awaitAnyPhase(first, n)
	w.awaitQuiet()
	return first
}

// percentile returns the p-th percentile of sorted durations.
func percentile(in []time.Duration, p int) time.Duration {
	return in[min(len(in)-1, len(in)*p/100)]
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// repair measures how the provider reacts to a changed provider configuration and to losses in Kea.
func (w *world) repair(l limits) []row {
	w.b.Helper()
	defer w.profile("repair")()
	rows := append(w.pinWhileAllEnqueued(), w.foreignDeletion())
	return append(rows, w.restoreAfterRestart(l)...)
}

// pinWhileAllEnqueued creates one machine while every KeaReservation is enqueued. It enqueues them by
// changing `access` in the provider configuration.
func (w *world) pinWhileAllEnqueued() []row {
	w.b.Helper()
	w.lease(w.created)
	config := &v1alpha1.ClusterProviderConfig{}
	if err := w.client.Get(w.b.Context(), client.ObjectKey{Name: configName}, config); err != nil {
		w.b.Fatal(err)
	}
	before := w.cost()
	config.Spec.Access = []v1alpha1.Access{{Subnets: []string{"10.0.0.0/8"}}}
	if err := w.client.Update(w.b.Context(), config); err != nil {
		w.b.Fatal(err)
	}
	w.await("KeaReservations to be woken", often, func(ctx context.Context) error {
		now := newCost()
		err := w.readProvider(ctx, &now)
		if err == nil && now.reconciles < before.reconciles+10 {
			err = errBusy
		}
		return err
	})
	start := time.Now()
	took := w.awaitReady(w.createMachines(1), 1)[0].Sub(start)
	spent := w.spentSince(before)
	return []row{
		{
			what: "Time to pin one machine while all resources are enqueued",
			got:  fmt.Sprintf("%s (%.0f reconciles in all)", seconds(took), spent.reconciles),
		},
		{what: "API writes per enqueued resource", got: formatPerItem(spent.writes, w.created)},
	}
}

// foreignDeletion deletes a reservation directly in Kea, and measures the repair.
func (w *world) foreignDeletion() row {
	w.b.Helper()
	k := newKeaClient(w.kea.URL)
	defer k.http.CloseIdleConnections()
	machine := w.created / 2
	if err := k.do(w.b.Context(), "reservation-del", host(machine)); err != nil {
		w.b.Fatal(err)
	}
	start := time.Now()
	w.await("the reservation to be back", often, func(ctx context.Context) error {
		there, err := k.has(ctx, machine)
		if err == nil && !there {
			err = errBusy
		}
		return err
	})
	return row{what: "Time to repair a reservation that was deleted in Kea", got: seconds(time.Since(start))}
}

// restoreAfterRestart restarts Kea, which loses its reservations and keeps its leases.
func (w *world) restoreAfterRestart(l limits) []row {
	w.b.Helper()
	w.awaitQuiet()
	before := w.cost()
	took := w.restartKea()
	spent := w.spentSince(before)
	raw := float64(w.created) / l.add
	return []row{
		{
			what:  "Time to restore all reservations after a Kea restart",
			got:   seconds(took),
			limit: fmt.Sprintf("%.1f s at %.0f reservation-add a second", raw, l.add),
		},
		{what: "Restore rate as a share of Kea's baseline", got: fmt.Sprintf("%.0f%%", 100*raw/took.Seconds())},
		{what: "Kea commands per restored reservation", got: formatPerItem(spent.commands, w.created)},
		{what: "API writes per restored reservation", got: formatPerItem(spent.writes, w.created)},
	}
}

// startUp starts a provider that finds everything in place. It also measures Kea's DHCPOFFER delay twice:
// without a provider, and with an idle provider.
func (w *world) startUp() []row {
	w.b.Helper()
	w.awaitQuiet()
	w.awaitReservationCount()
	w.stopProvider()
	alone := w.offers()
	before := w.cost()
	start := time.Now()
	w.startProvider()
	stop := w.profile("start-up")
	w.await("reservations to be observed", sometimes, func(ctx context.Context) error {
		now := newCost()
		err := w.readProvider(ctx, &now)
		if err == nil && now.reconciles < float64(w.created) {
			err = errBusy
		}
		return err
	})
	// Some resources are reconciled twice: before and after the first snapshot. Startup therefore ends
	// with the last reconcile, whose time is known to within a second.
	now := w.awaitQuiet()
	took := now.at.Sub(start)
	_, _, peak := memory(w.provider.pid())
	stop()
	spent := now.since(before)
	with := w.offersFor(time.Minute) // This includes a snapshot at the default interval.
	return []row{
		{what: "Startup: time to observe all resources", got: seconds(took)},
		{what: "Startup: reservations written to Kea", got: formatCounts(only(now.commands, "reservation-add", "reservation-update"))},
		{what: "Startup: API writes", got: formatCounts(spent.writes)},
		{what: "Startup: commands to Kea", got: formatCounts(now.commands)},
		{what: "Startup: CPU seconds of the provider", got: fmt.Sprintf("%.1f", now.cpu[providerProgram])},
		{what: "Startup: CPU seconds of the API server", got: fmt.Sprintf("%.1f", spent.cpu[apiServerProgram])},
		{what: "Startup: peak resident memory, MB", got: fmt.Sprintf("%.0f", peak)},
		{what: "Idle: longest DHCPOFFER delay", got: with.text(), limit: "without the provider: " + alone.text()},
	}
}

func only(m map[string]float64, names ...string) map[string]float64 {
	out := map[string]float64{}
	for _, n := range names {
		if m[n] > 0 {
			out[n] = m[n]
		}
	}
	return out
}
