// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestDHCPv6RenewalIsNotified checks that Config.Notify receives a renewal that a snapshot finds,
// although the renewal changes no topic.
func TestDHCPv6RenewalIsNotified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const duid = "00:02:01"
		mac := machine(1).Identifier
		fx := newFixture6(t)
		fx.keas[0].AddLease(lease6(1, duid, mac))
		// The fixture merges notifications, and Merge ignores Renewed.
		fx.config.Notify = func(c mirror.Changes) {
			fx.mu.Lock()
			defer fx.mu.Unlock()
			fx.notified.Renewed = append(fx.notified.Renewed, c.Renewed...)
		}
		fx.start()
		fx.advance(time.Minute)
		if got := fx.takeNotified().Renewed; len(got) > 0 {
			t.Errorf("got the renewals %+v before the lease was renewed", got)
		}

		fx.keas[0].AddLease(lease6(1, duid, mac))
		fx.advance(3 * fx.config.Interval)
		got := fx.takeNotified().Renewed
		if len(got) != 1 || got[0].IPAddress != ip6(1) || got[0].DUID != duid {
			t.Errorf("got the renewals %+v, want one renewal of %s by %s", got, ip6(1), duid)
		}
	})
}
