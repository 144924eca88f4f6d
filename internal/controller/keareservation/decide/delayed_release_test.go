// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestHeldInAnotherNamespace checks that the hold of another namespace is released only if another server has the
// resource's own reservation of the address. The resource's status is not sufficient.
func TestHeldInAnotherNamespace(t *testing.T) {
	t.Parallel()
	held := host(ip(50), ownedBy(ownership.Owner{Cluster: me.Cluster, Resource: "other/vm"}))
	held.Identifier = otherMAC
	held.UserContext = ownership.WithHold(held.UserContext, ownership.Hold{Since: noon, Until: noon.Add(time.Hour)})
	returned := view("memory@kea2", func(v *decide.View) { v.Holders = []kea.Reservation{*held} })
	for name, tc := range map[string]struct {
		view decide.View
		want int
	}{
		"OnlyInStatus":    {view("memory@kea1"), 0},
		"Unmarked":        {view("memory@kea1", has(host(ip(50)))), 0},
		"OnAnotherServer": {view("memory@kea1", has(host(ip(50), ownedBy(me)))), 1},
	} {
		desired := desiredAt(ip(50))
		desired.Past.Published = []netip.Addr{ip(50)}
		if got := decide.HeldInTheWay([]decide.View{tc.view, returned}, desired, me); len(got) != tc.want {
			t.Errorf("%s: %d reservations are released, want %d", name, len(got), tc.want)
		}
	}
}
