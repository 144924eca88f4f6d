// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestRestoreLastGood(t *testing.T) {
	t.Parallel()
	twoDomains := kea.OptionData{Name: "domain-name", Data: "a.example,b.example"}
	vendor := kea.OptionData{Code: 43, Data: "010141", CSVFormat: new(false)}
	last := host(ip(50), withOptions(keaDNS, keaRouters))
	restored := host(ip(50), withOptions(keaDNS, keaRouters), ownedBy(me))
	reloaded := view("memory@kea1", has(host(ip(49)))) // A reload has brought back the unmarked reservation.
	outside := netip.MustParseAddr("10.124.0.50")
	refusing := func(r *kea.Reservation) func(*decide.View) {
		return func(v *decide.View) { v.Refusal = &mirror.Refusal{Want: *r} }
	}
	cases := map[string]struct {
		view    decide.View
		options []kea.OptionData
		adopted bool
		last    *kea.Reservation
		want    *kea.Reservation // nil if nothing is written.
	}{
		"NewResource": {view: view("memory@kea1")},
		"StillInKea":  {view: view("memory@kea1", has(restored)), last: last},
		"FromStatus":  {view: view("memory@kea1"), last: last, want: restored},
		"TombstoneFirst": {
			view: view("memory@kea1", lost(host(ip(49), ownedBy(me)))),
			last: last,
			want: host(ip(49), ownedBy(me)),
		},
		"MarksManagedOptions": {
			view:    view("memory@kea1"),
			options: []kea.OptionData{{Name: "routers", Data: "10.123.0.2"}},
			last:    last,
			want:    host(ip(50), withOptions(keaDNS, keaRouters), ownedBy(me, "option-data/dhcp4/3")),
		},
		"ContentFromSpec": {
			view:    view("memory@kea1"),
			options: []kea.OptionData{vendor},
			last:    host(ip(50), withOptions(opaque())),
			want:    host(ip(50), withOptions(vendor), ownedBy(me, "option-data/dhcp4/43")),
		},
		"OptionsRefused": {view: view("memory@kea1", refusing(restored)), last: last, want: host(ip(50), ownedBy(me))},
		"AddressTaken": {
			view: view("memory@kea1", withHolders(kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(50)})),
			last: last,
		},
		"OtherPrefix":      {view: view("memory@kea1", lost(host(outside, ownedBy(me))))},
		"AddressNotUsable": {view: view("memory@kea1"), last: host(ip(255))},
		"OtherOwner":       {view: view("memory@kea1", func(v *decide.View) { v.ForeignTombstone = true }), last: last},

		"Reloaded":                {view: reloaded, adopted: true, last: host(ip(50)), want: host(ip(50), ownedBy(me))},
		"ReloadedWithOtherPrefix": {view: reloaded, adopted: true, last: host(outside)},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			desired := desiredAt(ip(51), options(append(tc.options, twoDomains)...))
			desired.Past.Managed = tc.adopted
			desired.Past.LastObserved = tc.last
			p := decide.Decide([]decide.View{tc.view}, desired, me)
			if p.State != decide.InvalidOption {
				t.Errorf("state %s, want InvalidOption", p.State)
			}
			var got *kea.Reservation
			if len(p.Steps) > 0 {
				got = new(onlyStep(t, p).Want)
			}
			if diff := cmp.Diff(tc.want, got, equate()); diff != "" {
				t.Errorf("restored reservation: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestStatusCannotPlantReplacedValues restores a reservation from a status that a tenant has written.
func TestStatusCannotPlantReplacedValues(t *testing.T) {
	desired := desiredAt(ip(50))
	desired.Past.Managed = true
	desired.Past.LastObserved = host(ip(50))
	desired.Past.UserContext = `{"crossplane":{"manages":["hostname"],"replaced":{"hostname":"planted","next-server":"10.0.0.9"}}}`
	got := onlyStep(t, decide.Decide([]decide.View{view("memory@kea1")}, desired, me)).Want
	if diff := cmp.Diff(host(ip(50), ownedBy(me)), &got, equate()); diff != "" {
		t.Errorf("restored reservation: -want, +got:\n%s", diff)
	}
}
