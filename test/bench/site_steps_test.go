// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	// waitingMachines stay off for the time resting, and then boot with bootGap between them.
	waitingMachines = 90
	bootGap         = 330 * time.Millisecond
	// trickleMachines are registered and booted with trickleGap between them.
	trickleMachines = 40
	trickleGap      = 3 * time.Second
)

// createNetworks creates all networks at once, and waits for their subnets.
func (s *site) createNetworks() []row {
	s.b.Helper()
	subnets := track(s.b, s.plane.Config, &v1alpha1.KeaSubnet{})
	before := s.awaitQuiet()
	defer s.profile("networks")()
	start := time.Now()
	s.parallel(s.networks, workers, s.createManagedNetwork)
	s.await("all subnets to be Ready", often, func(context.Context) error {
		if len(subnets.readyTimes(0, s.networks)) < s.networks {
			return errBusy
		}
		return nil
	})
	took := time.Since(start)
	s.awaitSubnetsPersisted()
	spent := s.spentSince(before)
	return []row{
		{what: "Time until all subnets are Ready", got: seconds(took)},
		{what: "API writes per subnet, after its creation", got: formatPerItem(spent.writes, s.networks)},
		{what: "Kea commands per subnet", got: formatPerItem(spent.commands, s.networks)},
	}
}

func (s *site) awaitSubnetsPersisted() {
	s.b.Helper()
	s.await("all subnets to be Persisted", seldom, func(ctx context.Context) error {
		list := &v1alpha1.KeaSubnetList{}
		if err := s.client.List(ctx, list); err != nil {
			return err
		}
		for i := range list.Items {
			if list.Items[i].GetCondition(v1alpha1.TypePersisted).Status != corev1.ConditionTrue {
				return errBusy
			}
		}
		return nil
	})
}

// massCreation measures the API server's baseline, and then registers the whole fleet at once. The machines boot when
// all have reported their wait, because a real machine takes minutes to boot.
func (s *site) massCreation() []row {
	s.b.Helper()
	s.mustBoot(s.createMachines(1))
	s.awaitReady(0, 1)
	s.stopProvider()
	limits := s.limits(min(s.fleet, 1000))
	s.startProvider()
	s.awaitReservationCount()

	n := s.fleet - 1
	before := s.awaitQuiet()
	defer s.profile("creation")()
	stopBystander := s.startBystander()
	start := time.Now()
	first := s.createMachines(n)
	s.awaitAnyPhase(first, n)
	registered := time.Since(start)
	s.parallel(n, workers, func(ctx context.Context, i int) error { return s.boot(ctx, first+i) })
	booted := time.Since(start)
	took := slices.MaxFunc(s.awaitReady(first, n), time.Time.Compare).Sub(start)
	offers := stopBystander()
	spent := s.spentSince(before)
	_, _, peak := memory(s.provider.pid())
	ofReservations := only(spent.commands, "reservation-add", "reservation-update", "reservation-del", "reservation-get", "reservation-get-by-address")
	return []row{
		{
			what: "Machines per second, from registration to Ready",
			got: fmt.Sprintf("%.1f (registered after %s, booted after %s, Ready after %s)",
				float64(n)/took.Seconds(), seconds(registered), seconds(booted), seconds(took)),
		},
		{what: "Baseline: the API server's rate for the same writes", got: fmt.Sprintf("%.1f", limits.baseline(spent.writes, n))},
		{what: "API writes per machine", got: formatPerItem(spent.writes, n)},
		{what: "API write conflicts per machine", got: fmt.Sprintf("%.2f", spent.conflicts/float64(n))},
		{what: "Reconciles per KeaReservation", got: fmt.Sprintf("%.2f", spent.reconciles/float64(n))},
		{what: "Kea commands per machine", got: formatPerItem(spent.commands, n)},
		{what: "Reservation commands per machine", got: formatPerItem(ofReservations, n)},
		{what: "Mass creation: CPU seconds", got: formatCounts(spent.cpu)},
		{what: "Mass creation: longest DHCPOFFER delay", got: offers.text()},
		{what: "Mass creation: peak resident memory, MB", got: fmt.Sprintf("%.0f", peak)},
		{what: "Resident memory of the other programs, MB", got: s.otherMemory()},
	}
}

// waiting registers machines in different networks. They stay off for a while, and then boot one by one.
func (s *site) waiting() []row {
	s.b.Helper()
	start := time.Now()
	first := s.createMachines(1)
	reported := s.awaitAnyPhase(first, 1).Sub(start)
	s.createMachines(waitingMachines - 1)
	s.awaitAnyPhase(first, waitingMachines)
	s.awaitQuiet()
	defer s.profile("waiting")()
	before := s.cost()
	s.sleep(resting)
	now := s.cost()

	leased := make([]time.Time, waitingMachines)
	for i := range leased {
		s.mustBoot(first + i)
		leased[i] = time.Now()
		s.sleep(bootGap)
	}
	took := make([]time.Duration, waitingMachines)
	for i, at := range s.awaitReady(first, waitingMachines) {
		took[i] = at.Sub(leased[i])
	}
	slices.Sort(took)
	return []row{
		{what: "Time until a machine reports that it waits", got: seconds(reported)},
		{what: "90 machines off, no guests: commands per minute and server", got: s.perMinuteAndServer(now.since(before).commands, resting)},
		{what: "Time from lease to Ready, p50 / p99", got: seconds(percentile(took, 50)) + " / " + seconds(percentile(took, 99))},
	}
}

// saving adds machines steadily, and measures how long their reservations are missing from the primary's file.
func (s *site) saving() []row {
	s.b.Helper()
	file := &savedFile{path: s.kea.Config, first: s.created - 1, savedAt: map[int]time.Time{}}
	awaitSaved := func() {
		s.await("all machines to be in Kea's file", sometimes, func(context.Context) error { return file.check(s.created) })
	}
	awaitSaved() // The step lasts from one save to another.
	first := s.created
	before := s.awaitQuiet()
	stopBystander := s.startBystander()
	for range trickleMachines {
		s.mustBoot(s.createMachines(1))
		s.sleep(trickleGap)
		_ = file.check(s.created) // awaitSaved reports a lasting error.
	}
	awaitSaved()
	period := time.Since(before.at)
	spent := s.spentSince(before)
	var longest time.Duration
	for i, ready := range s.awaitReady(first, trickleMachines) {
		longest = max(longest, file.savedAt[first+i].Sub(ready))
	}
	return []row{
		{what: "Saving: longest time from Ready to Kea's file", got: seconds(longest)},
		{what: "Saving: share of Kea's time", got: s.shareOfKea(only(spent.waited, "config-get", "config-write"), period)},
		{what: "Saving: commands", got: formatCounts(only(spent.commands, "config-get", "config-write"))},
		{what: "Saving: longest DHCPOFFER delay", got: stopBystander().text()},
	}
}

// savedFile records when the machines from first onwards appeared in Kea's configuration file.
type savedFile struct {
	path     string
	first    int
	modified time.Time
	savedAt  map[int]time.Time
}

// check reads the file if it has changed, and returns an error unless all machines before end are saved.
func (f *savedFile) check(end int) error {
	info, err := os.Stat(f.path)
	if err != nil {
		return err
	}
	if !info.ModTime().Equal(f.modified) {
		content, err := os.ReadFile(f.path)
		if err != nil {
			return err
		}
		if !json.Valid(content) {
			return errBusy // Kea is still writing.
		}
		f.modified = info.ModTime()
		for i := f.first; i < end; i++ {
			if f.savedAt[i].IsZero() && bytes.Contains(content, []byte(macOf(i))) {
				f.savedAt[i] = f.modified
			}
		}
	}
	if len(f.savedAt) < end-f.first {
		return errBusy
	}
	return nil
}

// restoreLostFile restarts the primary with its original configuration file, as on a site without persistence.
func (s *site) restoreLostFile() []row {
	s.b.Helper()
	before := s.awaitQuiet()
	defer s.profile("restore")()
	s.kea.Kill()
	s.kea.EditConfig(s.b, func(*testenv.KeaOptions) {})
	s.kea.Start(s.b)
	start := time.Now()
	s.awaitRestored()
	took := time.Since(start)
	spent := s.spentSince(before)
	return []row{
		{what: "Time to restore a server that has lost its file", got: seconds(took)},
		{what: "Kea commands per restored reservation", got: formatPerItem(spent.commands, s.created)},
		{what: "API writes per restored reservation", got: formatPerItem(spent.writes, s.created)},
	}
}
