// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	guestGap = 3 * time.Second
	// firstGuest is above the numbers of all machines and of the bystander.
	firstGuest = 200_000
	// newMachines is the number of machines whose time to Ready is measured during the day.
	newMachines = 11
)

// day measures one lease time of an ordinary day: the fleet renews, guests come and go, and some machines are off.
func (s *site) day() []row {
	s.b.Helper()
	running := s.created
	s.awaitAnyPhase(s.createMachines(waitingMachines), waitingMachines)
	s.kea.AwaitHAState(s.b, testenv.HotStandby)
	s.stopProvider()
	defer s.startRenewals(s.relay, 0, running, s.leasedAddress)()
	defer s.repeat(guestGap, s.admitGuest)()
	s.flags = []string{s.speed.pollFlag()}
	s.startProvider()
	expiries := s.trackExpiries()
	s.sleep(s.speed.lease() / 2)
	s.await("the status to show the short leases", seldom, expiries.checkAllShort)

	stopProfile := s.profile("day")
	before := s.cost()
	stopBystander := s.startBystander()
	meanMemory, _ := s.sampleMemory(s.speed.lease())
	now := s.cost()
	rows := expiries.rows(before.at, now.at)
	offers := stopBystander()
	stopProfile()
	spent := now.since(before)
	period := now.at.Sub(before.at)
	_, _, peak := memory(s.provider.pid())
	rows = append(rows, []row{
		{what: "Day: speed", got: strconv.Itoa(int(s.speed))},
		{what: "Day: API writes per machine and day", got: perMachineAndDay(spent.writes, running)},
		{what: "Day: API writes in one lease time", got: formatCounts(spent.writes)},
		{what: "Day: commands per minute and server", got: s.perMinuteAndServer(s.speed.atNormalSpeed(spent.commands), period)},
		{what: "Day: share of Kea's time", got: s.shareOfKea(s.speed.atNormalSpeed(spent.waited), period)},
		{what: "Day: longest DHCPOFFER delay", got: offers.text()},
		{what: "Day: provider CPU, share of one core", got: fmt.Sprintf("%.1f%%", 100*spent.cpu[providerProgram]/period.Seconds())},
		{what: "Day: resident memory, MB", got: fmt.Sprintf("%.0f", meanMemory)},
		{what: "Day: peak resident memory, MB", got: fmt.Sprintf("%.0f", peak)},
		{what: "Day: new machine Ready, median / longest", got: s.timeNewMachines()},
	}...)
	if s.program == *previousFlag {
		return rows // This build has taken its turns as leader on the current build's site.
	}
	return append(rows, s.takeTurns(s.leaderChanges(), s.changeLeader)...)
}

// admitGuest gives a client without a reservation a short lease, which the client lets expire.
func (s *site) admitGuest(i int) error {
	guest := firstGuest + i
	address, err := s.relay.Lease(macOf(guest), prefixOfNetwork(s.networkOf(guest)).Addr(), retransmission)
	if err != nil {
		return err
	}
	return s.relay.Renew(macOf(guest), address, retransmission)
}

func (s *site) leasedAddress(machine int) netip.Addr {
	address, _ := s.leased.Load(machine)
	return address.(netip.Addr)
}

// timeNewMachines measures from the registration to Ready. Each machine boots when it reports its wait.
func (s *site) timeNewMachines() string {
	s.b.Helper()
	var took []time.Duration
	for range newMachines {
		start := time.Now()
		machine := s.createMachines(1)
		s.awaitAnyPhase(machine, 1)
		s.mustBoot(machine)
		took = append(took, s.awaitReady(machine, 1)[0].Sub(start))
	}
	slices.Sort(took)
	return seconds(percentile(took, 50)) + " / " + seconds(slices.Max(took))
}

// leaderChanges returns the number of measured changes of leader. Each includes a random wait for the Lease.
// In a large fleet, that wait matters little, and each change takes minutes.
func (s *site) leaderChanges() int {
	if s.fleet > 10_000 {
		return 3
	}
	return 9
}

// changeLeader shuts the leader down beside a standby replica, and measures until a machine is Ready that
// is registered and booted at that moment.
func (s *site) changeLeader() []figure {
	s.b.Helper()
	leader := s.provider
	s.startProvider()
	s.sleep(settling)
	start := time.Now()
	leader.stop()
	machine := s.createMachines(1)
	s.mustBoot(machine)
	took := s.awaitReady(machine, 1)[0].Sub(start)
	s.awaitObserved()
	_, _, peak := memory(s.provider.pid())
	return []figure{
		{what: "Day: new machine Ready after a change of leader", format: "%.1f s", value: took.Seconds()},
		{what: "Day: peak resident memory of a new leader, MB", format: "%.0f", value: peak},
	}
}
