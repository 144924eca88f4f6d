// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
)

// TestReservationHarmsNoMachine applies one random reservation to each random site.
func TestReservationHarmsNoMachine(t *testing.T) {
	for _, family := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(family.String(), func(t *testing.T) {
			t.Parallel()
			total := 0
			results := map[string]int{}
			reasons := map[xpv2.ConditionReason]int{}
			selectiontest.Run(t, family, 100, func(t *testing.T, s *selectiontest.Server) {
				rounds := play(t, s)
				kind := "complex"
				if s.Simple {
					kind = "simple"
				}
				total++
				results[kind+" "+judge(t, rounds)]++
				reasons[rounds[len(rounds)-1].status.ready.Reason]++
			})
			exemptPercent := 100 * float64(results["complex exempt"]) / float64(total)
			t.Logf("%d sites, %.1f%% exempt: %v; final reasons: %v", total, exemptPercent, results, reasons)
		})
	}
}

// judge reports the violations of a site's last round, and returns the site's result.
func judge(t *testing.T, rounds []*round) string {
	last := rounds[len(rounds)-1]
	switch {
	case last.isExempt():
		return "exempt"
	case len(last.violations) > 0:
		violations := strings.Join(last.violations, "\n")
		t.Errorf("%s\n%s\nfor machine %d, %s\n%s", violations, last.Site, last.target, last.spec, describe(rounds))
		return "failed"
	case last.status.mayBeIgnored():
		return "passed with the warning MayBeIgnored"
	default:
		return "passed"
	}
}

// play applies a reservation. If the reservation awaits a lease, the machine boots for a second round.
func play(t *testing.T, s *selectiontest.Server) []*round {
	s.Boot()
	dice := selectiontest.NewDice(s.Seed, 100)
	target := dice.IntN(len(s.Machines))
	machine := s.Machines[target]
	c := newCluster(t, s.Family, randomSpec(dice, s, machine))

	first := playRound(t, s, c, target)
	if !needsSecondRound(first) {
		return []*round{first}
	}
	leased := obtainLease(s, machine)
	if !leased.IsValid() {
		first.violate("(d) the machine cannot get a lease")
		return []*round{first}
	}
	second := playRound(t, s, c, target)
	checkPinned(first, second, leased)
	return []*round{first, second}
}

func needsSecondRound(first *round) bool {
	if !first.status.awaitsLease() {
		return false
	}
	if first.isExempt() {
		// The lease can link the identifiers of an exempt machine, but it cannot undo a write.
		return !first.status.writeStarted
	}
	return len(first.violations) == 0
}

// obtainLease boots a machine, and returns its address or the zero Addr.
func obtainLease(s *selectiontest.Server, m selectiontest.Machine) netip.Addr {
	if leased := s.Lease(m); leased.IsValid() {
		return leased
	}
	// Allowance: the pools may be full at the moment.
	for _, l := range s.Leases() {
		if !m.OwnsLease(l) {
			s.DeleteLease(l.IPAddress)
		}
	}
	return s.Lease(m)
}

// checkPinned checks (d) for the address that the machine leased between two rounds.
func checkPinned(first, second *round, leased netip.Addr) {
	// Allowance: a DHCPv6 lease that Kea has reused shows the holder's MAC only after a renewal.
	showsDevice := slices.ContainsFunc(second.leases, func(l kea.Lease) bool {
		if l.IPAddress != leased {
			return false
		}
		return leased.Is4() || l.BelongsTo(second.spec.device)
	})
	if !showsDevice {
		return
	}
	pinned := second.status.isReserved() && second.status.address() == leased
	if pinned {
		return
	}
	if second.status.awaitsLease() || mustPin(first, leased) {
		second.violate("(d) the lease of %s is not pinned", leased)
	}
}

// mustPin reports whether nothing can prevent the pin of a lease. Otherwise, the resource must only stop
// waiting for a lease.
func mustPin(first *round, leased netip.Addr) bool {
	if !first.spec.subnet.Contains(leased) {
		return false // Allowance: a lease in another subnet of the shared network cannot be pinned.
	}
	if first.isExempt() {
		return false // Allowance: the lease can reveal a host that blocks the pin.
	}
	if first.status.mayBeIgnored() {
		return false
	}
	// Allowance: Kea also leases the globally reserved addresses of other machines.
	reservedGlobally := slices.ContainsFunc(first.Hosts, func(h kea.Reservation) bool {
		return h.SubnetID == 0 && h.HasAddress(leased) && !first.machine().Sends(h.Identifier)
	})
	return !reservedGlobally
}
