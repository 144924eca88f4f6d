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
	vm, other := Machine("vm", []string{MAC1}), Machine("other", []string{MAC1}, Created("ns", -5))
	gone := Reservation(vm, here, MAC1, Holding, Terminating)
	for name, tc := range map[string]struct {
		reason   string
		networks []vitistack.NetworkNamespace
		owned    []*v1alpha1.KeaReservation
		rivals   []expand.Rival
		want     bool
	}{
		"Deleted":   {"A user has deleted it.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, nil, nil, true},
		"Wider":     {"Its network is another one by now, and has the address.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/23", 0)}, nil, nil, true},
		"Unknown":   {"Its network is restored from a backup, and has no status yet.", []vitistack.NetworkNamespace{Network("net", "", 0)}, nil, nil, true},
		"Moved":     {"It belongs to a network that the machine has left.", []vitistack.NetworkNamespace{Network("net", "10.1.0.0/24", 0)}, nil, nil, false},
		"GivenAway": {"The machine is another component's.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0, Allocation("static", ""))}, nil, nil, false},
		"Duplicate": {"There is another one.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, []*v1alpha1.KeaReservation{Reservation(vm, here, MAC1, Moved)}, nil, false},
		"Contested": {"Another machine gets the address.", []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, nil, []expand.Rival{{Machine: other, Assignment: expand.Assignment{Ours: true, Target: here}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &expand.Situation{Machine: vm, Networks: tc.networks, Owned: expand.Children(append(tc.owned, gone)), Rivals: tc.rivals}
			if got := (expand.Policy{Config: ClusterConfig("default")}).Recreates(s, kea.HWAddress(MAC1), gone); got != tc.want {
				t.Errorf("%s\nrecreates(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}
