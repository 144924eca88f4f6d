// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
)

// TestInPlace checks that a KeaReservation is updated in place whenever the validation rule of
// spec.forProvider allows it.
func TestInPlace(t *testing.T) {
	otherKea := At("10.0.0.0/24")
	otherKea.Config = ClusterConfig("other")
	with := func(subnet, address string) ReservationOption {
		return func(r *v1alpha1.KeaReservation) {
			r.Spec.ForProvider.Subnet = subnet
			r.Spec.ForProvider.IPAddress = address
		}
	}
	for name, tc := range map[string]struct {
		reason          string
		subnet, address string
		at              *expand.Target
		want            bool
	}{
		"Same":           {"A KeaReservation in the target subnet is updated in place.", "10.0.0.0/24", "", At("10.0.0.0/24"), true},
		"OtherKea":       {"A KeaReservation is not moved to another Kea in place, because its reservation would stay in the former Kea.", "10.0.0.0/24", "10.0.0.5", otherKea, false},
		"Other":          {"A KeaReservation is not moved to a disjoint subnet in place.", "10.0.0.0/24", "10.0.0.5", At("10.0.1.0/24"), false},
		"Wider":          {"A KeaReservation is updated in place if the wider subnet contains its address.", "10.0.1.0/24", "10.0.1.5", At("10.0.0.0/23"), true},
		"WiderUnset":     {"A KeaReservation without an address is updated in place if the subnet becomes wider.", "10.0.1.0/24", "", At("10.0.0.0/23"), true},
		"Narrower":       {"A KeaReservation is updated in place if the narrower subnet contains its address.", "10.0.0.0/23", "10.0.1.5", At("10.0.1.0/24"), true},
		"NarrowerUnset":  {"A KeaReservation without an address is not narrowed in place, because its lease may be outside the new subnet.", "10.0.0.0/23", "", At("10.0.1.0/24"), false},
		"NarrowerBeside": {"A KeaReservation is not updated in place if its address is outside the narrower subnet.", "10.0.0.0/23", "10.0.1.5", At("10.0.0.0/24"), false},
		"Network":        {"A KeaReservation is not updated in place if its address becomes the network address.", "10.0.0.0/23", "10.0.1.0", At("10.0.1.0/24"), false},
		"Broadcast":      {"A KeaReservation is not updated in place if its address becomes the broadcast address.", "10.0.0.0/23", "10.0.0.255", At("10.0.0.0/24"), false},
		"Pair":           {"Both addresses of a /31 are usable, because a /31 has no network or broadcast address.", "10.0.0.0/24", "10.0.0.4", At("10.0.0.4/31"), true},
		"ByID":           {"A KeaReservation that selects its subnet by ID is not updated in place.", "", "10.0.0.5", At("10.0.0.0/24"), false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := expand.InTarget(Reservation(Machine("vm", nil), At("10.0.0.0/24"), MAC1, with(tc.subnet, tc.address)), tc.at); got != tc.want {
				t.Errorf("%s\ninTarget(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}
