// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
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

// rest watches the fleet while nothing happens.
func (w *world) rest() []row {
	w.b.Helper()
	w.awaitQuiet()
	w.awaitReservationCount()
	w.sleep(settling)
	defer w.profile("rest")()
	before := w.cost()
	stopBystander := w.startBystander()
	mean, highest := w.sampleMemory(resting)
	now := w.cost()
	spent := now.since(before)
	return []row{
		{what: "Idle: longest DHCPOFFER delay", got: stopBystander().text()},
		{what: "Idle: commands per minute and server", got: w.perMinuteAndServer(spent.commands, resting)},
		{what: "Idle: share of Kea's time", got: w.shareOfKea(spent.waited, resting)},
		{what: "Idle: API writes", got: formatCounts(spent.writes)},
		{what: "Idle: provider CPU, share of one core", got: fmt.Sprintf("%.2f%%", 100*spent.cpu[providerProgram]/resting.Seconds())},
		{what: "Idle: resident memory, MB", got: fmt.Sprintf("%.0f", mean)},
		{what: "Idle: highest resident memory, MB", got: fmt.Sprintf("%.0f", highest)},
	}
}

// perMinuteAndServer formats the commands of a period.
func (w *world) perMinuteAndServer(commands map[string]float64, period time.Duration) string {
	perMinute := map[string]float64{}
	for command, n := range commands {
		perMinute[command] = n / period.Minutes()
	}
	return formatPerItem(perMinute, len(w.servers()))
}

// shareOfKea formats the response times of commands as a share of each server's time.
func (w *world) shareOfKea(waited map[string]float64, period time.Duration) string {
	return fmt.Sprintf("%.2f%%", 100*total(waited)/period.Seconds()/float64(len(w.servers())))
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

// percentile returns the p-th percentile of sorted durations.
func percentile(in []time.Duration, p int) time.Duration {
	return in[min(len(in)-1, len(in)*p/100)]
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// startUp starts a provider that finds everything in place.
func (w *world) startUp() []row {
	w.b.Helper()
	w.awaitQuiet()
	w.awaitReservationCount()
	w.stopProvider()
	before := w.cost()
	start := time.Now()
	w.startProvider()
	stop := w.profile("start-up")
	w.awaitObserved()
	// Some resources are reconciled twice: before and after the first snapshot. Startup therefore ends
	// when the queues are empty, which is known to within a second.
	now := w.awaitQuiet()
	took := now.at.Sub(start)
	_, _, peak := memory(w.provider.pid())
	stop()
	spent := now.since(before)
	return []row{
		{what: "Startup: time to observe all resources", got: seconds(took)},
		{what: "Startup: reservations written to Kea", got: formatCounts(only(now.commands, "reservation-add", "reservation-update"))},
		{what: "Startup: API writes", got: formatCounts(spent.writes)},
		{what: "Startup: commands to Kea", got: formatCounts(now.commands)},
		{what: "Startup: CPU seconds of the provider", got: fmt.Sprintf("%.1f", now.cpu[providerProgram])},
		{what: "Startup: CPU seconds of the API server", got: fmt.Sprintf("%.1f", spent.cpu[apiServerProgram])},
		{what: "Startup: peak resident memory, MB", got: fmt.Sprintf("%.0f", peak)},
	}
}

// awaitObserved waits until a new leader has run as many reconciles as there are machines, and its queues are empty.
func (w *world) awaitObserved() {
	w.b.Helper()
	w.await("reservations to be observed", sometimes, func(ctx context.Context) error {
		now := newCost()
		if err := w.readProvider(ctx, &now); err != nil {
			return err
		}
		if now.reconciles < float64(w.created) || now.queued > 0 {
			return errBusy
		}
		return nil
	})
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
