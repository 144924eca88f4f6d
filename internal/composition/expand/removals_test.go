// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestRecreates checks that a reservation stays in Kea only if its KeaReservation will be
// recreated.
func TestRecreates(t *testing.T) {
	here := At("10.0.0.0/24")
	vm := Machine("vm", []string{MAC1})
	other := Machine("other", []string{MAC1}, Created("ns", -5))
	gone := Reservation(vm, here, MAC1, WithAddress, Terminating)
	for name, tc := range map[string]struct {
		reason   string
		networks []vitistack.NetworkNamespace
		owned    []*v1alpha1.KeaReservation
		rivals   []expand.Rival
		want     bool
	}{
		"Deleted":   {"A KeaReservation that a user deleted is recreated.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, nil, nil, true},
		"Wider":     {"A KeaReservation is recreated if its network has become wider.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/23", 0)}, nil, nil, true},
		"Unknown":   {"A KeaReservation is recreated if its NetworkNamespace has no prefix yet, as after a restore.", []vitistack.NetworkNamespace{Network("net", "", 0)}, nil, nil, true},
		"Moved":     {"A KeaReservation is not recreated in a network that the machine has left.", []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)}, nil, nil, false},
		"GivenAway": {"A KeaReservation is not recreated if another component serves the machine.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0, Allocation("static", ""))}, nil, nil, false},
		"Duplicate": {"A KeaReservation is not recreated if the device has another KeaReservation.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, []*v1alpha1.KeaReservation{Reservation(vm, here, MAC1, Moved)}, nil, false},
		"Contested": {"A KeaReservation is not recreated if an older machine claims the MAC address.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, nil, []expand.Rival{{
			Machine:    other,
			Assignment: expand.Assignment{Ours: true, Target: here},
		}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &expand.Situation{Machine: vm, Networks: tc.networks, Owned: expand.Children(append(tc.owned, gone)), Rivals: tc.rivals}
			if got := (expand.Policy{Config: ClusterConfig("default")}).Recreates(s, kea.HWAddress(MAC1), gone); got != tc.want {
				t.Errorf("%s\nrecreates(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}
