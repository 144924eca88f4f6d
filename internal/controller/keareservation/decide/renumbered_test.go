// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// outside is an address from a former prefix of the subnet's ID.
var outside = netip.MustParseAddr("10.123.1.50")

func withPrefix(prefix string) func(*decide.View) {
	return func(v *decide.View) { v.Subnet.Prefix = netip.MustParsePrefix(prefix) }
}

func inStatus(r *kea.Reservation) func(*decide.Desired) {
	return func(d *decide.Desired) {
		d.Past.LastObserved = r
		d.Past.Published = r.Addresses()
	}
}

func bySubnetID(d *decide.Desired) { d.Subnet = kea.SubnetRef{ID: subnet.ID} }

// TestRememberedAddress checks which remembered addresses take precedence over the device's lease.
func TestRememberedAddress(t *testing.T) {
	t.Parallel()
	leasedAddress := ip(60)
	withLease := func(change ...func(*decide.View)) decide.View {
		return view("database@kea1", append(change, leased(lease(leasedAddress, noon)))...)
	}
	underFormerID := func(v *decide.View) { v.Former = host(outside, ownedBy(me)) }
	for name, tc := range map[string]struct {
		view    decide.View
		desired decide.Desired
		want    netip.Addr
	}{
		"StatusInside":      {withLease(), desiredAt(none, inStatus(host(ip(50)))), ip(50)},
		"StatusOutside":     {withLease(), desiredAt(none, inStatus(host(outside))), leasedAddress},
		"TombstoneInside":   {withLease(lost(host(ip(50), ownedBy(me)))), desiredAt(none), ip(50)},
		"TombstoneOutside":  {withLease(lost(host(outside, ownedBy(me)))), desiredAt(none), leasedAddress},
		"FormerIDOutside":   {withLease(underFormerID), desiredAt(none), leasedAddress},
		"OnlyStatusInside":  {withLease(lost(host(outside, ownedBy(me)))), desiredAt(none, inStatus(host(ip(50)))), ip(50)},
		"StillInKea":        {withLease(has(host(outside, ownedBy(me)))), desiredAt(none), outside},
		"SpecHasNoPrefix":   {withLease(), desiredAt(none, inStatus(host(outside)), bySubnetID), outside},
		"SubnetWasWidened":  {withLease(withPrefix("10.123.0.0/23")), desiredAt(none, inStatus(host(outside))), outside},
		"SubnetWasNarrowed": {withLease(withPrefix("10.123.0.0/26")), desiredAt(none, inStatus(host(ip(200)))), ip(200)},
	} {
		t.Run(name, func(t *testing.T) {
			if got := decide.Address([]decide.View{tc.view}, tc.desired); got != tc.want {
				t.Errorf("Address(...): %s, want %s", got, tc.want)
			}
		})
	}
}

// TestStatusAfterRenumbering checks that the status gives up an address only while Kea has the subnet without it.
func TestStatusAfterRenumbering(t *testing.T) {
	t.Parallel()
	desired := desiredAt(none, inStatus(host(outside)))

	o := decide.Observe([]decide.View{view("database@kea1")}, desired, me)
	if o.State != decide.AwaitingLease || !slices.Equal(o.Obsolete, []netip.Addr{outside}) {
		t.Errorf("Observe(...): %s with the obsolete addresses %v, want AwaitingLease with %s", o.State, o.Obsolete, outside)
	}
	o = decide.Observe([]decide.View{view("database@kea1", noSubnet())}, desired, me)
	if len(o.Obsolete) > 0 {
		t.Errorf("Observe(...) without the subnet: the obsolete addresses are %v, want none", o.Obsolete)
	}
}
