// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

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
