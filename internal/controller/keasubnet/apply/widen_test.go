// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestRestartAfterWidening adopts and widens a subnet from Kea's configuration file. A restart of Kea
// loads the narrow prefix, and the provider must widen it again.
func TestRestartAfterWidening(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		narrow := netip.MustParsePrefix("10.64.3.0/25")
		for _, k := range p.keas {
			k.SetSubnets(keatest.Subnet(1, "10.123.0.0/24"), keatest.Subnet(id, narrow.String()))
		}
		p.advance(2 * interval)
		p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: narrow}
		p.setBootFile("a")
		p.reconcile()
		p.desired.Past.Subnet.Prefix = prefix // The status records the wider prefix.
		before := p.plan.State
		for _, k := range p.keas {
			k.Restart()
		}
		p.advance(2 * interval)
		isWidened := p.plan.State == decide.Served && p.plan.Observed.Prefix == prefix
		if got := p.subnetsInKea(); got != "a a" || before != decide.Served || !isWidened {
			t.Errorf("it was %s, and is %s %q; the servers have %q, want a a", before, p.plan.State, p.plan.Message, got)
		}
	})
}
