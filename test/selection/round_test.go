// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection/selectiontest"
)

// A round is one run of the provider, with Kea's answers to all machines before and after it.
type round struct {
	*selectiontest.Server
	spec spec
	// target is the index of the machine that the spec names.
	target int

	// leases are Kea's leases before the run.
	leases        []kea.Lease
	before, after []selectiontest.Answer
	// repeatable means that a machine got the same answer twice before the run.
	repeatable []bool
	status     status

	// exemption is why the provider cannot know which hosts match the machine, or "".
	exemption  string
	violations []string
}

func playRound(t *testing.T, s *selectiontest.Server, c *cluster, target int) *round {
	r := &round{Server: s, spec: c.spec, target: target}
	earlier := r.askAll()
	r.before = r.askAll()
	for i := range earlier {
		r.repeatable = append(r.repeatable, earlier[i] == r.before[i])
	}
	r.leases = s.Leases()
	r.exemption = r.findExemption()

	var err error
	r.status, err = c.runProvider(t.Context(), s.Config)
	if err != nil {
		t.Fatalf("%v\n%s\nfor machine %d, %s\n%s", err, s.Site, target, r.spec, selectiontest.DescribeLeases(r.leases))
	}
	r.after = r.askAll()
	r.check()
	return r
}

func (r *round) machine() selectiontest.Machine { return r.Machines[r.target] }

func (r *round) isExempt() bool { return r.exemption != "" }

func (r *round) askAll() (out []selectiontest.Answer) {
	for _, m := range r.Machines {
		out = append(out, r.Ask(m))
	}
	return out
}

func (r *round) violate(format string, args ...any) {
	r.violations = append(r.violations, fmt.Sprintf(format, args...))
}

func (r *round) findExemption() string {
	machine := r.machine()
	for i, other := range r.Machines {
		if i != r.target && slices.ContainsFunc(other.Identifiers, machine.Sends) {
			return "two machines send one identifier"
		}
	}
	linked := r.linkedIdentifiers()
	for _, h := range r.Hosts {
		if machine.Sends(h.Identifier) && !slices.Contains(linked, h.Identifier) {
			return "no lease links " + h.Identifier.String()
		}
	}
	return ""
}

// linkedIdentifiers returns the machine's identifiers that the provider can derive from the spec's identifier.
func (r *round) linkedIdentifiers() []kea.Identifier {
	linked := []kea.Identifier{r.spec.device}
	for i := 0; i < len(linked); i++ {
		for _, id := range r.machine().Identifiers {
			if r.areLinked(linked[i], id) && !slices.Contains(linked, id) {
				linked = append(linked, id)
			}
		}
	}
	return linked
}

// areLinked reports whether one identifier embeds the other, or one lease shows both.
func (r *round) areLinked(a, b kea.Identifier) bool {
	if embeds(a, b) || embeds(b, a) {
		return true
	}
	return slices.ContainsFunc(r.leases, func(l kea.Lease) bool { return l.BelongsTo(a) && l.BelongsTo(b) })
}

func embeds(outer, inner kea.Identifier) bool {
	return outer.EmbeddedMAC() == inner || outer.DUID() == inner
}

// A claim is the reason why a machine gets an address.
type claim int

const (
	noClaim claim = iota // Kea offers any free address.
	expiredLease
	activeLeaseOrHost
)

// claim returns the claim of a machine to its address before the run.
func (r *round) claim(i int) claim {
	machine := r.Machines[i]
	address := r.before[i].Address
	switch {
	case !r.repeatable[i]:
		return noClaim
	case r.hasActiveLease(machine, address), r.reservedByHand(machine, address):
		return activeLeaseOrHost
	case r.hasLease(machine, address):
		return expiredLease
	default:
		return noClaim
	}
}

func (r *round) hasLease(m selectiontest.Machine, a netip.Addr) bool {
	return slices.ContainsFunc(r.leases, func(l kea.Lease) bool { return l.IPAddress == a && m.OwnsLease(l) })
}

func (r *round) hasActiveLease(m selectiontest.Machine, a netip.Addr) bool {
	return slices.ContainsFunc(r.leases, func(l kea.Lease) bool {
		return l.IPAddress == a && m.OwnsLease(l) && l.Active(time.Now())
	})
}

func (r *round) reservedByHand(m selectiontest.Machine, a netip.Addr) bool {
	return slices.ContainsFunc(r.Hosts, func(h kea.Reservation) bool { return m.Sends(h.Identifier) && h.HasAddress(a) })
}

func describe(rounds []*round) string {
	var lines []string
	for n, r := range rounds {
		lines = append(lines, fmt.Sprintf("round %d: %s %s", n+1, r.status, r.exemption))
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
