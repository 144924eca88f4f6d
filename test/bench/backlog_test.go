// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// maxBacklog limits the fleet. BenchmarkFleet measures the mass creation of larger fleets.
const maxBacklog = 10_000

// BenchmarkBacklog measures how long another namespace's machine waits, and the restore after a power cut.
func BenchmarkBacklog(b *testing.B) { measure(b, backlog) }

// backlog measures each program with its own servers.
func backlog(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	r := &report{section: "Backlog", machines: min(n, maxBacklog)}
	run := func(name string, steps func(*world) []row) {
		ok := b.Run(name, func(b *testing.B) {
			w := newWorld(b, r.machines)
			r.about = cmp.Or(r.about, w.about())
			r.step("backlog", steps(w))
		})
		if !ok {
			b.FailNow()
		}
	}
	run("current", func(w *world) []row { return w.backlogs(r.machines) })
	if *previousFlag != "" {
		run("previous", func(w *world) []row {
			w.program = *previousFlag
			return ofPreviousBuild(w.backlogs(r.machines))
		})
	}
	if *operatorFlag != "" {
		run("operator", func(w *world) []row {
			w.startOperator()
			w.createMachines(r.machines)
			return []row{{what: "kea-operator: neighbor's wait during a mass creation", got: seconds(w.newNeighbor()())}}
		})
	}
	r.took = time.Since(began)
	return r
}

// backlogs creates, restores, edits and deletes n machines.
func (w *world) backlogs(n int) []row {
	w.b.Helper()
	w.startProvider()
	w.created = n // The neighbors get the numbers after the fleet.
	w.newNeighbor()()
	w.awaitQuiet()
	rows := []row{{what: "Neighbor's wait in an idle cluster", got: seconds(w.newNeighbor()())}}
	during := func(what string, change func()) {
		waiting := w.createNeighbor()
		w.awaitAnyPhase(waiting, 1)
		change()
		w.lease(waiting)
		afterLease := w.timeUntilReady(waiting)
		afterCreation := w.newNeighbor()
		rows = append(rows, row{what: what, got: seconds(afterCreation()) + " / " + seconds(afterLease())})
	}

	before := w.cost()
	start := time.Now()
	during("Neighbor's wait during a mass creation", func() { w.createMachinesFrom(0, n) })
	took := slices.MaxFunc(w.awaitReady(0, n), time.Time.Compare).Sub(start)
	rows = append(rows,
		row{what: "New machines pinned per second", got: fmt.Sprintf("%.1f", float64(n)/took.Seconds())},
		row{what: "API writes per new machine", got: formatPerItem(w.spentSince(before).writes, n)},
		row{what: "Time to restore all reservations after a Kea restart", got: seconds(w.restartKea())})
	rows = append(rows, w.powerCut()...)

	all := &metav1.PartialObjectMetadataList{}
	all.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(v1alpha1.KeaReservationKind + "List"))
	if err := w.client.List(w.b.Context(), all, client.InNamespace(namespace)); err != nil {
		w.b.Fatal(err)
	}
	during("Neighbor's wait during a mass edit", func() {
		w.parallel(n, 2*workers, func(ctx context.Context, i int) error {
			patch := fmt.Appendf(nil, `{"spec": {"forProvider": {"hostname": %q}}}`, nameOf(i))
			return w.client.Patch(ctx, &all.Items[i], client.RawPatch(types.MergePatchType, patch))
		})
	})
	w.awaitQuiet()
	during("Neighbor's wait during a mass deletion", func() {
		w.parallel(n, 2*workers, func(ctx context.Context, i int) error {
			machineErr := w.client.Delete(ctx, networkConfiguration(i))
			// Delete the KeaReservation too, because the garbage collector is too slow to cause a backlog.
			// The list is sorted by name, so item i belongs to machine i.
			reservationErr := client.IgnoreNotFound(w.client.Delete(ctx, &all.Items[i]))
			return errors.Join(machineErr, reservationErr)
		})
	})
	return rows
}

// newNeighbor creates a machine with a lease in the other namespace. It returns the function from
// timeUntilReady for that machine.
func (w *world) newNeighbor() func() time.Duration {
	w.b.Helper()
	w.lease(w.created)
	wait := w.timeUntilReady(w.created)
	w.createNeighbor()
	return wait
}

// createNeighbor creates a machine in the other namespace, and returns the machine's number.
func (w *world) createNeighbor() int {
	w.b.Helper()
	nc := networkConfiguration(w.created)
	nc.Namespace = neighbors
	w.create(nc)
	w.created++
	return w.created - 1
}

// timeUntilReady starts a timer. The returned function waits until the machine is Ready, and returns how
// long that took.
func (w *world) timeUntilReady(machine int) func() time.Duration {
	start := time.Now()
	return func() time.Duration { return w.awaitReady(machine, 1)[0].Sub(start) }
}

func (w *world) lease(machine int) {
	w.b.Helper()
	k := newKeaClient(w.kea.URL)
	defer k.http.CloseIdleConnections()
	if err := k.lease(w.b.Context(), machine); err != nil {
		w.b.Fatal(err)
	}
}

// restartKea returns the time from Kea's start until all reservations are back.
func (w *world) restartKea() time.Duration {
	w.b.Helper()
	w.kea.Restart(w.b)
	start := time.Now()
	w.awaitRestored()
	return time.Since(start)
}

// powerCut starts the provider with an empty Kea. The provider releases its Lease when it stops, so the
// time does not include the expiry of that Lease.
func (w *world) powerCut() []row {
	w.b.Helper()
	w.awaitQuiet()
	w.stopProvider()
	w.kea.Restart(w.b)
	start := time.Now()
	w.startProvider()
	stop := w.profile("power-cut")
	w.awaitReservations(1)
	first := time.Since(start)
	w.awaitRestored()
	took := time.Since(start)
	stop()
	w.awaitQuiet()
	return []row{{
		what: "Time to restore all reservations after both restart",
		got:  fmt.Sprintf("%s (the first after %s)", seconds(took), seconds(first)),
	}}
}
