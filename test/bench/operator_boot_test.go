// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"slices"
	"time"
)

// bootLater measures the usual order: machines are registered first, and get their leases later. It returns the time from
// a lease to the reservation of its address. The boots last for 30 seconds, which is kea-operator's interval of retries.
func (w *world) bootLater(first int) string {
	w.b.Helper()
	client := newKeaClient(w.kea.URL)
	defer client.http.CloseIdleConnections()
	w.createMachinesFrom(first, waitingMachines)
	w.awaitAnyPhase(first, waitingMachines)
	w.sleep(resting)

	start := time.Now()
	took := make([]time.Duration, waitingMachines)
	w.parallel(waitingMachines, waitingMachines, func(ctx context.Context, i int) error {
		w.sleep(time.Until(start.Add(time.Duration(i) * bootGap)))
		if err := client.lease(ctx, first+i); err != nil {
			return err
		}
		leased := time.Now()
		err := w.awaitReserved(ctx, client, first+i)
		took[i] = time.Since(leased)
		return err
	})
	slices.Sort(took)
	return seconds(percentile(took, 50)) + " / " + seconds(percentile(took, 99))
}

// awaitReserved waits until Kea reserves the address of a machine.
func (w *world) awaitReserved(ctx context.Context, client *keaClient, machine int) error {
	const every = 100 * time.Millisecond
	for {
		answer, err := client.ask(ctx, "reservation-get", object{"subnet-id": 1, "ip-address": addressOf(machine)})
		if err != nil || answer.Result == 0 {
			return err
		}
		w.sleep(every)
	}
}
