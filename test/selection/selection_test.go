// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	reservation "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
)

// TestReservationHarmsNoMachine applies one random reservation to each random site.
func TestReservationHarmsNoMachine(t *testing.T) {
	for _, f := range []kea.Family{kea.DHCPv4, kea.DHCPv6} {
		t.Run(f.String(), func(t *testing.T) {
			t.Parallel()
			sites := map[string]int{}
			states := map[reservation.State]int{}
			selectiontest.Run(t, f, 100, func(t *testing.T, s *selectiontest.Server) {
				rounds := play(t, s)
				last := rounds[len(rounds)-1]
				kind := "complex"
				result := "passed"
				if s.Simple {
					kind = "simple"
				}
				if last.exemption != "" {
					result = "exempt"
				} else if len(last.violations) > 0 {
					result = "failed"
					t.Errorf("%s\n%s\nfor machine %d, %s\n%s",
						strings.Join(last.violations, "\n"), s.Site, last.target, last.resource, describe(rounds))
				} else if last.mayBeIgnored() {
					result = "passed with the warning MayBeIgnored"
				}
				sites[kind+" "+result]++
				states[last.observed.State]++
			})
			total := 0
			for _, n := range sites {
				total += n
			}
			t.Logf("%d sites, %.1f%% exempt: %v; final states: %v",
				total, 100*float64(sites["complex exempt"])/float64(total), sites, states)
		})
	}
}

// play applies a reservation. If the reservation awaits a lease, the machine boots for a second round.
func play(t *testing.T, s *selectiontest.Server) []*round {
	s.Boot()
	dice := selectiontest.NewDice(s.Seed, 100)
	target := dice.IntN(len(s.Machines))
	m := s.Machines[target]
	r := newResource(dice, s, m)
	first := playRound(t, s, r, target)
	// The lease can link the identifiers of an exempt machine, but it cannot undo a write.
	if first.observed.State != reservation.AwaitingLease || first.exemption == "" && len(first.violations) > 0 || first.exemption != "" && r.desired.Past.WriteStarted {
		return []*round{first}
	}
	leased := s.Lease(m)
	if !leased.IsValid() { // Allowance: the pools may be full at the moment.
		for _, l := range s.Leases() {
			if !m.OwnsLease(l) {
				s.DeleteLease(l.IPAddress)
			}
		}
		leased = s.Lease(m)
		if !leased.IsValid() {
			first.violate("(d) no lease can come")
			return []*round{first}
		}
	}
	second := playRound(t, s, r, target)
	// Allowance: a lease in another subnet of the shared network cannot be pinned, and a lease can reveal
	// a host that blocks the pin. Kea also leases the globally reserved addresses of other machines. The
	// state must then change.
	reservedGlobally := slices.ContainsFunc(s.Hosts, func(h kea.Reservation) bool {
		return h.SubnetID == 0 && h.HasAddress(leased) && !m.Sends(h.Identifier)
	})
	mustPin := r.spec.Subnet.Prefix.Contains(leased) && first.exemption == "" && !reservedGlobally && !first.mayBeIgnored()
	// Allowance: a DHCPv6 lease that Kea has reused shows the holder's MAC only after a renewal.
	if !slices.ContainsFunc(second.leases, func(l kea.Lease) bool {
		return l.IPAddress == leased && (l.IPAddress.Is4() || l.BelongsTo(r.spec.Device))
	}) {
		return []*round{first, second}
	}
	if o := second.observed; o.State == reservation.AwaitingLease || mustPin && (o.State != reservation.Reserved || o.Address() != leased) {
		second.violate("(d) the lease of %s is not pinned", leased)
	}
	return []*round{first, second}
}

// A round is one reconcile, with the answers to all machines before and after it.
type round struct {
	*selectiontest.Server
	resource *resource
	target   int

	leases        []kea.Lease // before the reconcile
	before, after []selectiontest.Answer
	// repeatable means that a machine got the same answer twice before the reconcile.
	repeatable []bool
	observed   apply.Observation

	exemption  string
	violations []string
}

func playRound(t *testing.T, s *selectiontest.Server, res *resource, target int) *round {
	r := &round{Server: s, resource: res, target: target}
	earlier := r.askAll()
	r.before = r.askAll()
	for i := range earlier {
		r.repeatable = append(r.repeatable, earlier[i] == r.before[i])
	}
	r.leases = s.Leases()
	r.exemption = r.findExemption()
	var err error
	if r.observed, err = res.reconcile(t.Context(), s.Config); err != nil {
		t.Fatalf("%v\n%s\nfor machine %d, %s\n%s", err, s.Site, target, res, selectiontest.DescribeLeases(r.leases))
	}
	r.after = r.askAll()
	for i := range s.Machines {
		if i != target {
			r.checkOther(i)
		}
	}
	r.checkKept()
	r.checkReserved()
	r.checkQuiet()
	return r
}

func (r *round) askAll() (out []selectiontest.Answer) {
	for _, m := range r.Machines {
		out = append(out, r.Ask(m))
	}
	return out
}

func (r *round) violate(format string, args ...any) {
	r.violations = append(r.violations, fmt.Sprintf(format, args...))
}

// mayBeIgnored reports whether the resource warns that the machine's answer depends on a choice that Kea
// does not reveal. Allowance: such a resource can be Ready, and its lease need not be pinned.
func (r *round) mayBeIgnored() bool {
	return slices.ContainsFunc(r.observed.Cautions, func(w reservation.Warning) bool { return w.Reason == "MayBeIgnored" })
}

// findExemption returns why the provider cannot know which hosts match the machine, or "".
func (r *round) findExemption() string {
	m := r.Machines[r.target]
	linked := r.linked()
	for i, other := range r.Machines {
		if i != r.target && slices.ContainsFunc(other.Identifiers, m.Sends) {
			return "two machines send one identifier"
		}
	}
	for _, h := range r.Hosts {
		if m.Sends(h.Identifier) && !slices.Contains(linked, h.Identifier) {
			return "no lease links " + h.Identifier.String()
		}
	}
	return ""
}

// linked returns the machine's identifiers that leases or embedded values link to the spec's identifier.
func (r *round) linked() []kea.Identifier {
	m := r.Machines[r.target]
	out := []kea.Identifier{r.resource.spec.Device}
	contains := func(a, b kea.Identifier) bool { return a.EmbeddedMAC() == b || a.DUID() == b }
	for i := 0; i < len(out); i++ {
		for _, id := range m.Identifiers {
			inLease := slices.ContainsFunc(r.leases, func(l kea.Lease) bool { return l.BelongsTo(out[i]) && l.BelongsTo(id) })
			if (inLease || contains(out[i], id) || contains(id, out[i])) && !slices.Contains(out, id) {
				out = append(out, id)
			}
		}
	}
	return out
}

// A claim is the reason why a machine gets an address.
type claim int

const (
	noClaim claim = iota // Kea offers any free address.
	expiredLease
	activeLeaseOrHost
)

// claim returns the claim of a machine to its address before the reconcile.
func (r *round) claim(i int) claim {
	m := r.Machines[i]
	a := r.before[i].Address
	l := slices.IndexFunc(r.leases, func(l kea.Lease) bool { return l.IPAddress == a && m.OwnsLease(l) })
	switch {
	case !r.repeatable[i]:
		return noClaim
	case l >= 0 && r.leases[l].Active(time.Now()), r.reservedByHand(m, a):
		return activeLeaseOrHost
	case l >= 0:
		return expiredLease
	default:
		return noClaim
	}
}

func (r *round) reservedByHand(m selectiontest.Machine, a netip.Addr) bool {
	return slices.ContainsFunc(r.Hosts, func(h kea.Reservation) bool { return m.Sends(h.Identifier) && h.HasAddress(a) })
}

// movedFreely reports whether Kea chose another subnet for a machine without a claim. Allowance: such a
// machine gets the host of whichever subnet Kea chooses.
func (r *round) movedFreely(i int) bool {
	return r.claim(i) == noClaim && r.after[i].Address.IsValid() && r.SubnetOf(r.before[i].Address) != r.SubnetOf(r.after[i].Address)
}

// checkOther checks (a).
func (r *round) checkOther(i int) {
	before := r.before[i]
	after := r.after[i]
	freed := after.Address == r.before[r.target].Address && after.Address != r.after[r.target].Address || r.reservedByHand(r.Machines[r.target], after.Address)
	switch {
	case before == after:
	case r.claim(i) != activeLeaseOrHost && r.observed.Observed != nil && r.observed.Observed.HasAddress(before.Address):
		// Allowance: the reservation can take a free address, even the last one or one with an expired lease.
	case after.Address.IsValid() && freed && (!before.Address.IsValid() || r.reservedByHand(r.Machines[i], after.Address)):
		// Allowance: a machine that waits for an address, or for its reserved address, can get a freed one.
	case r.claim(i) == noClaim && before.Address.IsValid() && after.Address.IsValid() && (before.Settings == after.Settings || r.movedFreely(i)):
	default:
		r.violate("(a) the answer of machine %d changed", i)
	}
}

// checkKept checks (b) and (e).
func (r *round) checkKept() {
	before := r.before[r.target]
	after := r.after[r.target]
	spec := r.resource.spec
	if !before.Address.IsValid() {
		return
	}
	if !after.Address.IsValid() {
		// Allowance: a reservation that Kea ignores can take the last free address.
		if r.observed.State != reservation.IgnoredByKea || r.claim(r.target) != noClaim || !slices.Contains(spec.Addresses, before.Address) {
			r.violate("(b) the machine lost its answer")
		}
		return
	}
	lost := func(before, after string) bool { return before != "" && before != after }
	if !r.movedFreely(r.target) && (lost(before.BootFile, after.BootFile) || lost(before.Option, after.Option) || lost(before.Prefix, after.Prefix) ||
		lost(before.Hostname, after.Hostname) && (!r.resource.setsHostname() || after.Hostname != specText)) {
		r.violate("(b) the machine lost a setting")
	}
	if after.Address == before.Address || slices.Contains(spec.Addresses, after.Address) || r.claim(r.target) == noClaim {
		return
	}
	// Allowance: an allocation cannot return the address of an expired lease in another subnet, in a guarded
	// pool, or under an identifier that leases do not show.
	if spec.Allocation != nil && r.claim(r.target) == expiredLease && !r.Simple {
		return
	}
	// Allowance: in a shared network, the selected subnet decides whether a stopped machine gets its expired
	// lease or the address that a hand-made host has for it.
	if r.Network != nil && r.claim(r.target) == expiredLease && r.reservedByHand(r.Machines[r.target], after.Address) {
		return
	}
	// Allowance: Kea may offer either of two active leases of the machine.
	if slices.ContainsFunc(r.leases, func(l kea.Lease) bool {
		return l.IPAddress == after.Address && r.Machines[r.target].OwnsLease(l) && l.Active(time.Now())
	}) {
		return
	}
	// A warning suffices if the machine's lease does not show the identifier.
	hidden := slices.ContainsFunc(r.leases, func(l kea.Lease) bool { return l.IPAddress == before.Address && !l.BelongsTo(spec.Device) })
	if spec.Allocation == nil || !hidden || len(r.observed.Cautions) == 0 {
		r.violate("(e) the machine was renumbered")
	}
}

// checkReserved checks (c).
func (r *round) checkReserved() {
	m := r.Machines[r.target]
	o := r.observed
	got := r.after[r.target]
	// Allowance: a reservation is Ready while another client's lease occupies the address. In DHCPv6, even
	// an expired lease occupies it.
	occupied := slices.ContainsFunc(r.leases, func(l kea.Lease) bool {
		return l.IPAddress == o.Address() && !m.OwnsLease(l) && (r.Family == kea.DHCPv6 || !selectiontest.Expired(l))
	})
	switch {
	case o.State != reservation.Reserved || occupied || r.mayBeIgnored():
	case got.Address != o.Address():
		r.violate("(c) the machine does not get the published address")
	case r.resource.setsHostname() && got.Hostname != specText, r.resource.setsOption() && got.Spare != specText:
		r.violate("(c) the machine does not get a setting of the spec")
	}
}

// checkQuiet checks (f).
func (r *round) checkQuiet() {
	m := r.Machines[r.target]
	o := r.observed
	spec := r.resource.spec
	contradictsHost := len(spec.Addresses) > 0 && !spec.Adopt &&
		slices.ContainsFunc(r.Hosts, func(h kea.Reservation) bool { return m.Sends(h.Identifier) && h.IPAddress.IsValid() })
	mayWait := len(spec.Addresses) == 0 && spec.Allocation == nil && r.claim(r.target) != activeLeaseOrHost
	quiet := len(o.Cautions) == 0 && (o.State == reservation.Reserved || o.State == reservation.AwaitingLease && mayWait)
	if r.Simple && !contradictsHost && !quiet {
		r.violate("(f) the reservation is blocked or has a warning, although nothing is wrong")
	}
}

func describe(rounds []*round) string {
	var lines []string
	for n, r := range rounds {
		o := r.observed
		lines = append(lines, fmt.Sprintf("round %d: %s %v %q, warnings %v %s",
			n+1, o.State, o.Addresses, o.Message, o.Cautions, r.exemption))
		if o.Observed != nil {
			lines = append(lines, "observed "+selectiontest.DescribeHost(*o.Observed))
		}
		lines = append(lines, selectiontest.DescribeLeases(r.leases))
		for i, before := range r.before {
			if before != r.after[i] {
				lines = append(lines, fmt.Sprintf("machine %d: %s, then %s", i, before, r.after[i]))
			} else if i == r.target {
				lines = append(lines, fmt.Sprintf("machine %d: %s, unchanged", i, before))
			}
		}
	}
	return strings.Join(lines, "\n")
}
