// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestPublishedAddress asks for an address that another resource has published.
func TestPublishedAddress(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		view  decide.View
		last  *kea.Reservation
		state decide.State
		adds  netip.Addr
	}{
		"NewResource":   {view: view("memory@kea1"), state: decide.AddressConflict},
		"Swap":          {view: view("memory@kea1"), last: host(ip(51)), state: decide.AddressConflict, adds: ip(51)},
		"BothPublished": {view: view("memory@kea1"), last: host(ip(50)), state: decide.Pending, adds: ip(50)},
		"AlreadyInKea":  {view: view("memory@kea1", has(host(ip(50), ownedBy(me)))), state: decide.Reserved},
	} {
		t.Run(name, func(t *testing.T) {
			desired := desiredAt(ip(50))
			desired.Past.LastObserved = tc.last
			desired.Others.PublishedBy = func(kea.Subnet, netip.Addr) string { return "dhcp/other" }
			p := decide.Decide([]decide.View{tc.view}, desired, me)
			var adds netip.Addr
			if len(p.Steps) > 0 {
				adds = onlyStep(t, p).Want.IPAddress
			}
			if p.State != tc.state || adds != tc.adds {
				t.Errorf("state %s with a step for %s, want %s and %s", p.State, adds, tc.state, tc.adds)
			}
		})
	}
}
