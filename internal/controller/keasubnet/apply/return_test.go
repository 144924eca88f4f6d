// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"errors"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestEnqueuedAfterReturn checks that a subnet is not enqueued while its returning server is still
// being read. The reconcile would report the error of an outage that has already ended.
func TestEnqueuedAfterReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var returning atomic.Pointer[servers.Server]
		var enqueued atomic.Bool
		p, stop := newPair(t, hotStandby, func(c *servers.Config) {
			c.Notify = func(changes mirror.Changes) {
				if _, ok := changes.Topics[mirror.ConfigTopic(prefix)]; ok && returning.Load() != nil {
					enqueued.Store(true)
					if err := returning.Load().CheckUsable(); err != nil {
						t.Errorf("the subnet was enqueued too early: %v", err)
					}
				}
			}
		})
		defer stop()
		p.reconcile()
		p.keas[0].Fail(keatest.Fault{Kind: keatest.Refuse})
		p.advance(2 * interval)

		returning.Store(p.set.All()[0])
		p.keas[0].Restart()
		p.keas[0].ClearFaults()
		p.advance(2 * interval)
		if !enqueued.Load() {
			t.Error("the subnet was never enqueued")
		}
	})
}

// TestReplacedSubnetStaysLost checks that a restart does not restore a subnet that an administrator has replaced.
func TestReplacedSubnetStaysLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		initial := p.subnetsInKea()
		p.reconcile()
		wider := kea.SubnetConfig{ID: 99, Prefix: netip.PrefixFrom(prefix.Addr(), prefix.Bits()-1).Masked()}
		for _, s := range p.set.All() {
			if err := errors.Join(s.Client().DeleteSubnet(t.Context(), decide.IDOf(prefix)), s.Client().AddSubnet(t.Context(), wider)); err != nil {
				t.Fatal(err)
			}
		}
		p.advance(3 * interval)
		if plan, err := apply.Observe(t.Context(), p.set, p.desired); err != nil || plan.State != decide.Overlaps {
			t.Fatalf("got the state %s and the error %v, want %s", plan.State, err, decide.Overlaps)
		}

		for _, k := range p.keas {
			k.Restart()
		}
		p.advance(2 * interval)
		if got := p.subnetsInKea(); got != initial {
			t.Errorf("after the restart, Kea has %q, want %q", got, initial)
		}
	})
}
