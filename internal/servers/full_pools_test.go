// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestFullPools checks that each snapshot updates FullPools, and that a device that waits for a lease
// is notified only if the result has changed.
func TestFullPools(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const holder, waiting = 1, 2
		pool := kea.Pool{First: machine(holder).IPAddress, Last: machine(holder).IPAddress}
		fx := newFixture(t, 1)
		fx.keas[0].Configure(func(o *keatest.Options) { o.Subnets[0].Pools = []kea.Pool{pool} })
		fx.start()
		fx.markAwaitingLease(waiting)
		server := fx.set.All()[0]
		if got := server.FullPools(1); len(got) > 0 {
			t.Fatalf("FullPools(1) without leases: %v, want none", got)
		}

		for _, step := range []struct {
			reason   string
			change   func()
			want     []kea.Pool
			notified bool
		}{
			{
				reason:   "Another device leases the only address of the pool.",
				change:   func() { fx.addLease(holder) },
				want:     []kea.Pool{pool},
				notified: true,
			},
			{
				reason: "The pool stays full.",
				change: func() {},
				want:   []kea.Pool{pool},
			},
			{
				reason:   "The other device's lease is deleted.",
				change:   func() { fx.keas[0].RemoveLease(pool.First) },
				notified: true,
			},
		} {
			fx.takeNotified()
			step.change()
			fx.advance(2 * fx.config.Interval)
			if got := server.FullPools(1); !slices.Equal(got, step.want) {
				t.Errorf("%s\nFullPools(1): %v, want %v", step.reason, got, step.want)
			}
			_, notified := fx.takeNotified().Topics[mirror.DeviceTopic(machine(waiting).Identifier)]
			if notified != step.notified {
				t.Errorf("%s\nthe waiting device was notified: %t, want %t", step.reason, notified, step.notified)
			}
		}
	})
}

// TestFirstAddressOfNarrowSubnet checks that exclude-first-last-24 takes no address from a /31.
func TestFirstAddressOfNarrowSubnet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		narrow := keatest.Subnet(2, "10.200.0.0/31")
		first := narrow.Prefix.Addr()
		narrow.Pools = []kea.Pool{{First: first, Last: first}}
		fx := newFixture(t, 1)
		fx.keas[0].Configure(func(o *keatest.Options) {
			o.Subnets = append(o.Subnets, narrow)
			o.ExcludesFirstLast = true
		})
		fx.start()
		server := fx.set.All()[0]
		if full := server.FullPools(narrow.ID); len(full) > 0 {
			t.Errorf("got the full pools %v, want none", full)
		}
		layout, _ := fx.set.Mirror.Layout(server.Name, narrow.ID)
		if !allocation.SpaceOf(narrow.Prefix, kea.Pool{}, layout).Contains(first) {
			t.Errorf("%s cannot be allocated", first)
		}
	})
}

// TestFullPoolWithoutFirstAndLast checks that an address that Kea never leases does not count as free.
func TestFullPoolWithoutFirstAndLast(t *testing.T) {
	for _, excludes := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			pool := kea.Pool{First: machine(254).IPAddress, Last: machine(256).IPAddress}
			fx := newFixture(t, 1)
			fx.keas[0].Configure(func(o *keatest.Options) {
				o.Subnets[0].Pools = []kea.Pool{pool}
				o.ExcludesFirstLast = excludes
			})
			fx.addLease(254)
			fx.start()
			if full := fx.set.All()[0].FullPools(1); slices.Contains(full, pool) != excludes {
				t.Errorf("with exclude-first-last-24 %t: got the full pools %v", excludes, full)
			}
		})
	}
}
