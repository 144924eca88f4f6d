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

// TestRestartAfterWidening: a subnet of Kea's file was adopted, and became wider. A restart brings the narrow one back, which
// becomes wider again.
func TestRestartAfterWidening(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		narrow := netip.MustParsePrefix("10.64.3.0/25")
		for _, k := range p.keas {
			k.SetSubnets(keatest.Subnet(1, "10.123.0.0/24"), keatest.Subnet(id, narrow.String()))
		}
		p.pass(2 * interval)
		p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: narrow}
		p.boots("a")
		p.reconcile()
		p.desired.Past.Subnet.Prefix = prefix // The status has it now.
		before := p.plan.State
		for _, k := range p.keas {
			k.Restart()
		}
		p.pass(2 * interval)
		if got := p.has(); got != "a a" || before != decide.Served || p.plan.State != decide.Served || p.plan.Observed.Prefix != prefix {
			t.Errorf("it was %s, and is %s %q; the servers have %q, want a a", before, p.plan.State, p.plan.Message, got)
		}
	})
}
