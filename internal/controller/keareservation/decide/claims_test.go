// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestClaims plans a reservation while another resource has a claim for the device.
func TestClaims(t *testing.T) {
	t.Parallel()
	unchanged := func(*decide.Desired) {}
	empty := view("memory@kea1")
	for name, tc := range map[string]struct {
		view    decide.View
		claimed kea.Subnet
		change  func(*decide.Desired)
		want    decide.State
	}{
		"LostByKea":        {empty, subnet, unchanged, decide.OwnedByAnother},
		"ReturnedFromFile": {view("memory@kea1", has(host(ip(50)))), subnet, unchanged, decide.OwnedByAnother},
		"SamePrefix":       {empty, kea.Subnet{ID: 2, Prefix: subnet.Prefix}, unchanged, decide.OwnedByAnother},
		"SameID":           {empty, kea.Subnet{ID: subnet.ID}, unchanged, decide.OwnedByAnother},
		"OtherPrefix":      {empty, kea.Subnet{ID: subnet.ID, Prefix: netip.MustParsePrefix("10.124.0.0/24")}, unchanged, decide.Pending},
		"Adopt":            {empty, subnet, adopt, decide.Pending},
		"MutualClaims":     {empty, subnet, func(d *decide.Desired) { d.Past.Managed = true }, decide.Pending},
		"OwnMarker":        {view("memory@kea1", has(host(ip(49), ownedBy(me)))), subnet, unchanged, decide.Pending},
	} {
		t.Run(name, func(t *testing.T) {
			desired := desiredAt(ip(50), tc.change)
			desired.Others.Claims = func(kea.Identifier) []decide.Claim {
				return []decide.Claim{{Resource: vm02.Resource, Subnet: tc.claimed, Device: mac, Addresses: []netip.Addr{ip(51)}}}
			}
			p := decide.Decide([]decide.View{tc.view}, desired, me)
			if p.State != tc.want || (len(p.Steps) > 0) != (tc.want == decide.Pending) {
				t.Errorf("got %s %q with %d steps, want %s", p.State, p.Message, len(p.Steps), tc.want)
			}
		})
	}
}
