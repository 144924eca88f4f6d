// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestDecide(t *testing.T) {
	type gone struct {
		name string
		read bool // and not a user's doing
	}
	type want struct {
		ours    bool
		apply   []string
		remove  []gone
		blocked map[kea.Identifier]expand.Blocker
		unsure  bool
	}
	here, there := At("10.0.0.0/24"), At("10.1.0.0/24")
	alias := At("10.0.0.0/24")
	alias.Config = ClusterConfig("alias")
	networks := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}
	static := []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0, Allocation("static", ""))}
	both := Machine("vm", []string{MAC1, MAC2, MAC1})
	one := Machine("vm", []string{MAC1})
	first, second := Reservation(both, here, MAC1), Reservation(both, here, MAC2)
	outdated := Reservation(both, here, MAC1, Unlabelled)
	leaving := Reservation(both, here, MAC1, Terminating)
	leftover := Reservation(both, here, "02:00:00:00:00:99")
	foreign := Reservation(both, here, MAC1, func(r *v1alpha1.KeaReservation) {
		r.OwnerReferences[0].Name, r.OwnerReferences[0].UID = "another", "another"
	})
	forged := Reservation(one, here, MAC1, func(r *v1alpha1.KeaReservation) { r.Namespace = "other" })
	younger := Machine("younger", []string{MAC1}, Created("other", 5))
	youngerWants := []expand.Rival{{Machine: younger, Assignment: expand.Assignment{Ours: true, Target: here}}}
	youngerHolds := []expand.OtherChild{{Reservation(younger, here, MAC1, Holding), younger}}
	duplicate := expand.Blocker{Duplicate: true, Message: MAC1 + " belongs to NetworkConfiguration other/younger, which has it reserved: give each machine a unique MAC address"}

	old := Reservation(one, there, MAC1, Holding)
	next := func(o ...ReservationOption) *v1alpha1.KeaReservation {
		return Reservation(one, here, MAC1, append(o, Moved)...)
	}
	refused := Unready(v1alpha1.ReasonOwnedByAnother, "it is marked as another's")
	aliased := Reservation(one, alias, MAC1, Holding)
	alone := func(rs ...*v1alpha1.KeaReservation) expand.Situation {
		return expand.Situation{Machine: one, Networks: networks, Named: Named(rs...), Owned: expand.Children(rs)}
	}

	cases := map[string]struct {
		reason string
		s      expand.Situation
		owner  string
		want   want
	}{
		"New": {
			reason: "Each device gets a reservation, and each only one",
			s:      expand.Situation{Machine: both, Networks: networks},
			want:   want{ours: true, apply: []string{first.Name, second.Name}},
		},
		"Done": {
			reason: "What is as wanted is left alone",
			s:      expand.Situation{Machine: both, Networks: networks, Named: Named(first, second), Owned: []expand.Child{first, second}},
			want:   want{ours: true},
		},
		"Outdated": {
			reason: "Only what differs is applied",
			s:      expand.Situation{Machine: both, Networks: networks, Named: Named(outdated, second), Owned: []expand.Child{outdated, second}},
			want:   want{ours: true, apply: []string{first.Name}},
		},
		"OutdatedMoved": {
			reason: "One that was moved keeps its name", s: alone(next(Unlabelled)),
			want: want{ours: true, apply: []string{next().Name}},
		},
		"Leftover": {
			reason: "A device that is gone from the spec loses its reservation",
			s:      expand.Situation{Machine: both, Networks: networks, Named: Named(first, second), Owned: []expand.Child{first, second, leftover}},
			want:   want{ours: true, remove: []gone{{leftover.Name, false}}},
		},
		"LostByCRD": {
			reason: "A device that is gone without an edit was removed by no user",
			s: expand.Situation{
				Machine: Machine("vm", nil, WithStatus(Reported(Addressed("10.0.0.5"))), func(nc *vitistack.NetworkConfiguration) {
					nc.Status.Conditions = []metav1.Condition{{Type: "Ready"}}
				}),
				Networks: networks, Owned: []expand.Child{Reservation(one, here, MAC1, Holding)},
			},
			want: want{ours: true, remove: []gone{{first.Name, true}}},
		},
		"Wider": {
			reason: "A network that has become wider keeps its reservations",
			s: expand.Situation{
				Machine: one, Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.9/23", 0)}, Named: Named(Reservation(one, here, MAC1, Holding)),
				Owned: []expand.Child{Reservation(one, here, MAC1, Holding)},
			},
			want: want{ours: true, apply: []string{first.Name}},
		},
		"Move": {
			reason: "For another network a second one is made", s: alone(old),
			want: want{ours: true, apply: []string{expand.NewName(&expand.Situation{Machine: one, Owned: []expand.Child{old}}, kea.HWAddress(MAC1))}},
		},
		"MoveAwaits":   {reason: "A machine that is off keeps its address until it has another one", s: alone(old, next(Waiting)), want: want{ours: true}},
		"MoveReserved": {reason: "Then the first one goes", s: alone(old, next(Holding)), want: want{ours: true, remove: []gone{{old.Name, true}}}},
		"MoveInUse": {
			reason: "An address that is not reserved may be in use", want: want{ours: true},
			s: alone(Reservation(one, there, MAC1, Unready(v1alpha1.ReasonAddressConflict, ""), Leased("10.1.0.5")), next(Waiting)),
		},
		"MoveNothing": {reason: "One without an address has none to lose", s: alone(Reservation(one, there, MAC1, Waiting), next(Waiting)), want: want{ours: true, remove: []gone{{old.Name, false}}}},
		"MoveBack": {
			reason: "The one of before is still there", s: alone(next(), Reservation(one, here, MAC1, Holding), Reservation(one, there, MAC1, Moved)),
			want: want{ours: true, remove: []gone{{next().Name, false}, {Reservation(one, there, MAC1, Moved).Name, false}}},
		},
		"MoveByEdit": {
			reason: "A user who names another network means it", want: want{ours: true, remove: []gone{{old.Name, false}}},
			s: expand.Situation{Machine: Machine("vm", []string{MAC1}, InNetwork("net")), Networks: networks, Owned: []expand.Child{Reservation(one, there, MAC1, Holding, Unlabelled), next(Holding)}},
		},
		"Alias": {
			reason: "Where both places are one, the new one gets what the old one leaves", s: alone(aliased, next(refused)), owner: "ns/" + aliased.Name,
			want: want{ours: true, remove: []gone{{aliased.Name, true}}},
		},
		"AliasUnknown": {reason: "That is found out later if Kea's servers are not known yet", s: alone(aliased, next(refused)), want: want{ours: true, unsure: true}},
		"OwnedByThird": {
			reason: "A reservation that is someone else's is no reason to give up ours", s: alone(aliased, next(refused)), owner: "ns/another",
			want: want{ours: true},
		},
		"OwnedByOldElsewhere": {
			reason: "Nor is what is left of ours in a network where it was long ago", s: alone(old, next(refused)), owner: "ns/" + old.Name,
			want: want{ours: true},
		},
		"Namesake": {
			reason: "Kubernetes collects what belongs to a NetworkConfiguration of before", s: expand.Situation{Machine: one, Networks: networks, Named: Named(Reservation(Machine("vm", nil, func(nc *vitistack.NetworkConfiguration) { nc.UID = "before" }), here, MAC1))},
			want: want{ours: true, apply: []string{"vm-020000000001-c4bb6719"}},
		},
		"Leaving": {
			reason: "What is being deleted is neither deleted again nor applied",
			s:      expand.Situation{Machine: both, Networks: networks, Named: Named(leaving, second), Owned: []expand.Child{leaving, second}},
			want:   want{ours: true, apply: []string{"vm-020000000001-c4bb6719"}},
		},
		"Foreign": {
			reason: "A reservation with another controller is not touched",
			s:      expand.Situation{Machine: both, Networks: networks, Named: Named(foreign, second), Owned: []expand.Child{second}},
			want: want{ours: true, blocked: map[kea.Identifier]expand.Blocker{kea.HWAddress(MAC1): {
				Message: "KeaReservation vm-020000000001 is not controlled by this NetworkConfiguration: delete it or recreate it under another name, because the provider needs this name",
			}}},
		},
		"ForgedInOtherNamespace": {
			reason: "An owner is in the same namespace",
			s:      expand.Situation{Machine: one, Networks: networks, Orphans: []expand.Child{forged}},
			want:   want{ours: true, apply: []string{first.Name}},
		},
		"Orphan": {
			reason: "What was made for it is taken over",
			s:      expand.Situation{Machine: one, Networks: networks, Orphans: []expand.Child{next(Orphaned)}},
			want:   want{ours: true, apply: []string{next().Name}},
		},
		"OrphanElsewhere": {
			reason: "An orphan in another place is not ours to delete",
			s:      expand.Situation{Machine: one, Networks: networks, Named: Named(Reservation(one, there, MAC1, Orphaned)), Orphans: []expand.Child{Reservation(one, there, MAC1, Orphaned)}},
			want: want{ours: true, blocked: map[kea.Identifier]expand.Blocker{kea.HWAddress(MAC1): {
				Message: "KeaReservation vm-020000000001 is not controlled by this NetworkConfiguration: delete it or recreate it under another name, because the provider needs this name",
			}}},
		},
		"OlderWants": {
			reason: "An older NetworkConfiguration that names a running machine's address takes nothing",
			s: expand.Situation{
				Machine: younger, Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, Named: Named(youngerHolds[0].Child),
				Owned:  []expand.Child{youngerHolds[0].Child},
				Rivals: []expand.Rival{{Machine: one, Assignment: expand.Assignment{Ours: true, Target: here}}},
			},
			want: want{ours: true},
		},
		"Duplicate": {
			reason: "A reservation that waits goes in favour of one that Kea has; the others do not",
			s:      expand.Situation{Machine: both, Networks: networks, Rivals: youngerWants, Others: youngerHolds, Named: Named(first), Owned: []expand.Child{first}},
			want: want{
				ours: true, apply: []string{second.Name}, remove: []gone{{first.Name, false}},
				blocked: map[kea.Identifier]expand.Blocker{kea.HWAddress(MAC1): duplicate},
			},
		},
		"DuplicateInNewPlace": {
			reason: "A move to a place where another one has the address changes nothing",
			s:      expand.Situation{Machine: one, Networks: networks, Rivals: youngerWants, Others: youngerHolds, Named: Named(old), Owned: []expand.Child{old}},
			want:   want{ours: true, blocked: map[kea.Identifier]expand.Blocker{kea.HWAddress(MAC1): duplicate}},
		},
		"Homeless": {
			reason: "While the network is not known, reservations of devices that are still there stay",
			s:      expand.Situation{Machine: both, Named: Named(first, second), Owned: []expand.Child{first, leftover}},
			want:   want{ours: true, remove: []gone{{leftover.Name, false}}},
		},
		"NotOurs": {
			reason: "What a user gives to another provider keeps no reservation",
			s: expand.Situation{
				Machine: Machine("vm", []string{MAC1}, Provider("other")), Networks: networks,
				Named: Named(first), Owned: []expand.Child{first, leaving},
			},
			want: want{remove: []gone{{first.Name, false}}},
		},
		"NotOursByNetwork": {
			reason: "Nor does what another object gives away, but that was read: what Kea has counts",
			s:      expand.Situation{Machine: one, Networks: static, Owned: []expand.Child{Reservation(one, here, MAC1, Holding), Reservation(one, here, MAC2)}},
			want:   want{remove: []gone{{first.Name, true}, {second.Name, false}}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.s.MarkedBy = map[kea.Identifier]string{kea.HWAddress(MAC1): tc.owner}
			p := expand.Policy{Config: ClusterConfig("default")}.Decide(&tc.s)
			got := want{ours: p.Assignment.Ours, blocked: p.Blocked, unsure: p.Unsure}
			for _, a := range p.Apply {
				got.apply = append(got.apply, a.Name)
			}
			for _, r := range p.Remove {
				got.remove = append(got.remove, gone{r.GetName(), r.Indirect})
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{}, expand.Blocker{}, gone{}), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("\n%s\ndecide(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestArrivesWhileRead covers a KeaReservation that reaches the cache, or gains its owner, while
// the situation is being read. It must be neither created again nor treated as foreign.
func TestArrivesWhileRead(t *testing.T) {
	here, there := At("10.0.0.0/24"), At("10.1.0.0/24")
	vm := Machine("vm", []string{MAC1})
	observed, adopted := Reservation(vm, here, MAC1), Reservation(vm, here, MAC1, Orphaned)
	cases := map[string]struct {
		reason   string
		named    map[string]expand.Child
		observed *v1alpha1.KeaReservation
		apply    int
	}{
		"Created":      {"It came before its name was looked up.", Named(observed), observed, 0},
		"CreatedLater": {"It came after its name was looked up.", nil, observed, 0},
		"Adopted":      {"It was adopted after its name was looked up.", Named(adopted), observed, 0},
		"Moved":        {"It has another name.", nil, Reservation(vm, here, MAC1, Moved), 0},
		"Elsewhere":    {"It is in another place, which it leaves once there is an address here.", Named(Reservation(vm, there, MAC1, Holding)), Reservation(vm, there, MAC1, Holding), 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := &expand.Situation{Machine: vm, Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}, Named: tc.named}
			for range 2 {
				if !s.AddOwn(tc.observed) || len(s.Owned) != 1 {
					t.Fatalf("%s\n%d are owned, want 1", tc.reason, len(s.Owned))
				}
			}
			got := expand.Policy{Config: ClusterConfig("default")}.Decide(s)
			if len(got.Apply) != tc.apply || len(got.Remove)+len(got.Blocked) > 0 {
				t.Errorf("%s\ndecide(): apply %+v, remove %+v, blocked %+v", tc.reason, got.Apply, got.Remove, got.Blocked)
			}
		})
	}
}
