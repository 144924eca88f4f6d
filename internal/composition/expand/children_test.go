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
			r.Spec.ForProvider.Subnet, r.Spec.ForProvider.IPAddress = subnet, address
		}
	}
	for name, tc := range map[string]struct {
		reason          string
		subnet, address string
		at              *expand.Target
		want            bool
	}{
		"Same":           {"It is there.", "10.0.0.0/24", "", At("10.0.0.0/24"), true},
		"OtherKea":       {"A reservation would stay in the former Kea.", "10.0.0.0/24", "10.0.0.5", otherKea, false},
		"Other":          {"Another network gives other addresses.", "10.0.0.0/24", "10.0.0.5", At("10.0.1.0/24"), false},
		"Wider":          {"The address is still in it.", "10.0.1.0/24", "10.0.1.5", At("10.0.0.0/23"), true},
		"WiderUnset":     {"So is the one that the machine gets.", "10.0.1.0/24", "", At("10.0.0.0/23"), true},
		"Narrower":       {"The address is still in it.", "10.0.0.0/23", "10.0.1.5", At("10.0.1.0/24"), true},
		"NarrowerUnset":  {"The machine may get one outside.", "10.0.0.0/23", "", At("10.0.1.0/24"), false},
		"NarrowerBeside": {"The address is in the other half.", "10.0.0.0/23", "10.0.1.5", At("10.0.0.0/24"), false},
		"Network":        {"It is the network's own address now.", "10.0.0.0/23", "10.0.1.0", At("10.0.1.0/24"), false},
		"Broadcast":      {"It is the broadcast address now.", "10.0.0.0/23", "10.0.0.255", At("10.0.0.0/24"), false},
		"Pair":           {"A /31 has neither.", "10.0.0.0/24", "10.0.0.4", At("10.0.0.4/31"), true},
		"ByID":           {"What a user made by subnet-id stays as it is.", "", "10.0.0.5", At("10.0.0.0/24"), false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := expand.InTarget(Reservation(Machine("vm", nil), At("10.0.0.0/24"), MAC1, with(tc.subnet, tc.address)), tc.at); got != tc.want {
				t.Errorf("%s\ninTarget(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}
