// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
)

// A benchmarkCase is one of the most frequent inputs of Decide: a reservation that is up to date, or a
// reservation that must be created.
type benchmarkCase struct {
	name    string
	views   []decide.View
	desired decide.Desired
	want    decide.State
	// maxAllocs is the limit of allocations per decision, slightly above the measured number.
	maxAllocs float64
}

func benchmarkCases() []benchmarkCase {
	leased := func(v *decide.View) { v.Leases = append(v.Leases, lease(ip(50), noon)) }
	observed := has(host(ip(50), ownedBy(me)))
	return []benchmarkCase{
		{"Reserved", []decide.View{view("memory@kea1", observed, leased)}, desiredAt(ip(50)), decide.Reserved, 22},
		{"ReservedOnPair", []decide.View{
			view("memory@kea1", observed, leased),
			view("memory@kea2", observed, leased),
		}, desiredAt(ip(50)), decide.Reserved, 38},
		{"New", []decide.View{view("memory@kea1", leased)}, desiredAt(none), decide.Pending, 25},
	}
}

// BenchmarkDecide measures one decision. Observing a pinned machine takes one decision, and pinning a
// machine takes a few.
func BenchmarkDecide(b *testing.B) {
	for _, tc := range benchmarkCases() {
		b.Run(tc.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if p := decide.Decide(tc.views, tc.desired, me); p.State != tc.want {
					b.Fatalf("Decide(...): %s %q, want %s", p.State, p.Message, tc.want)
				}
			}
		})
	}
}

// TestDecideAllocations checks that the allocations of a decision depend on the number of servers, and not
// on the number of their subnets, leases or identifiers.
func TestDecideAllocations(t *testing.T) {
	for _, tc := range benchmarkCases() {
		views := tc.views
		for i := range views {
			for n := range 200 {
				views[i].Subnets = append(views[i].Subnets, subnet)
				views[i].Leases = append(views[i].Leases, lease(ip(50), noon.Add(-time.Duration(n)*time.Minute)))
				views[i].Settings.Identifiers = append(views[i].Settings.Identifiers, fmt.Sprintf("identifier%d", n))
			}
			views[i].Settings.Identifiers = append(views[i].Settings.Identifiers, "hw-address")
		}
		if got := testing.AllocsPerRun(100, func() { decide.Decide(views, tc.desired, me) }); got > tc.maxAllocs {
			t.Errorf("%s: Decide(...) allocates %.0f times, want %.0f at most", tc.name, got, tc.maxAllocs)
		}
	}
}
