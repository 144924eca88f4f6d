// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// newTenant returns a fixture whose server belongs to a namespace, and has n reservations of 10 KiB.
func newTenant(t *testing.T, share memory.Share, n int) *fixture {
	fx := newFixture(t, 1)
	fx.config.Memory = share
	fx.putLargeReservations(n, "x")
	return fx
}

// putLargeReservations adds or replaces n reservations of 10 KiB, which consist of a repeated letter.
func (fx *fixture) putLargeReservations(n int, letter string) {
	for i := range n {
		r := machine(i)
		r.UserContext = map[string]any{"comment": strings.Repeat(letter, 10<<10)}
		fx.keas[0].PutReservation(kea.TargetMemory, r)
	}
}

func (fx *fixture) expectUp(what string) {
	fx.t.Helper()
	if st := fx.set.Servers()[0]; st.State != Up {
		fx.t.Errorf("%s is %s: %v", what, st.State, st.Err)
	}
}

func (fx *fixture) expectExceeded(what string) {
	fx.t.Helper()
	if st := fx.set.Servers()[0]; st.State != Down || !memory.IsExceeded(st.Err) {
		fx.t.Errorf("%s is %s: %v; want it Down for lack of memory", what, st.State, st.Err)
	}
}

// TestMemoryOfTenants checks that a namespace that fills its share affects no other namespace, and that a
// stopped set returns its memory.
func TestMemoryOfTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		budget := memory.NewBudget(12 << 20)
		working := newTenant(t, budget.Share("working"), 10)
		working.start()

		first := newTenant(t, budget.Share("large"), 0)
		ctx, stopFirst := context.WithCancel(t.Context())
		defer stopFirst()
		set, err := New(first.config)
		if err != nil {
			t.Fatal(err)
		}
		first.set = set
		go set.Run(ctx)
		synctest.Wait()
		first.putLargeReservations(600, "x")
		first.advance(2 * first.config.Interval)
		first.expectUp("the first large server")

		second := newTenant(t, budget.Share("large"), 200)
		second.start()
		newcomer := newTenant(t, budget.Share("newcomer"), 10)
		newcomer.start()
		second.advance(3 * second.config.Interval)
		second.expectExceeded("the second large server")
		working.expectUp("the server of another namespace")
		newcomer.expectUp("the server of a newcomer")

		stopFirst()
		second.advance(2 * second.config.Interval)
		second.expectUp("the second large server, after the first has stopped,")
		if used := budget.Used(); used > 3<<20 {
			t.Errorf("%d bytes are in use for 220 reservations of 10 KiB", used)
		}
	})
}

// TestMemoryOfChangedServer checks that a server whose new content does not fit beside its mirror keeps the mirror at
// first, and is read again after the mirror has been discarded.
func TestMemoryOfChangedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newTenant(t, memory.NewBudget(12<<20).Share("ns"), 0)
		fx.start()
		fx.putLargeReservations(500, "x")
		fx.advance(2 * fx.config.Interval)
		fx.expectUp("the server")

		fx.putLargeReservations(500, "y")
		for range ticksPerSnapshot + 3 {
			if fx.set.Servers()[0].State == Up {
				fx.advance(heartbeatGap(fx.config.Interval))
			}
		}
		fx.expectExceeded("the changed server")
		if n := fx.set.Mirror.Reservations("kea1"); n != 500 {
			t.Errorf("the mirror contains %d reservations, want 500", n)
		}

		fx.takeNotified()
		fx.advance(3 * fx.config.Interval)
		fx.expectUp("the server, after its mirror was discarded,")
		if !fx.takeNotified().Everything {
			t.Error("the resources were not enqueued")
		}
	})
}

// TestMemoryOfSingleReads checks that reads between snapshots cannot fill the mirror beyond the share.
func TestMemoryOfSingleReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newTenant(t, memory.NewBudget(3<<20).Share("ns"), 0)
		fx.start()
		at := kea.Store{Server: "kea1", Place: kea.TargetMemory}
		for i := range 30 {
			r := machine(i)
			r.UserContext = map[string]any{"comment": strings.Repeat("x", 100<<10)}
			fx.keas[0].PutReservation(at.Place, r)
			k := mirror.Key{SubnetID: r.SubnetID, ID: r.Identifier}
			got, err := fx.set.All()[0].FetchHost(t.Context(), at, k)
			if memory.IsExceeded(err) && i > 10 {
				return
			}
			if err != nil {
				t.Fatalf("reservation %d: %v", i, err)
			}
			fx.set.Mirror.PutHost(at, k, got, "")
		}
		t.Error("3 MiB of reservations were read into a share of 2 MiB")
	})
}
