// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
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
		blocked map[kea.Identifier]blocker
		unsure  bool
	}
	here, there := at("10.0.0.0/24"), at("10.1.0.0/24")
	alias := at("10.0.0.0/24")
	alias.config = clusterConfig("alias")
	networks := []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}
	static := []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0, allocation("static", ""))}
	both := nc("vm", []string{mac1, mac2, mac1})
	one := nc("vm", []string{mac1})
	first, second := kr(both, here, mac1), kr(both, here, mac2)
	outdated := kr(both, here, mac1, unlabelled)
	leaving := kr(both, here, mac1, going)
	leftover := kr(both, here, "02:00:00:00:00:99")
	foreign := kr(both, here, mac1, func(r *v1alpha1.KeaReservation) {
		r.OwnerReferences[0].Name, r.OwnerReferences[0].UID = "another", "another"
	})
	forged := kr(one, here, mac1, func(r *v1alpha1.KeaReservation) { r.Namespace = "other" })
	younger := nc("younger", []string{mac1}, made("other", 5))
	youngerWants := []rival{{nc: younger, assignment: assignment{ours: true, target: here}}}
	youngerHolds := []otherChild{{kr(younger, here, mac1, holding), younger}}
	duplicate := blocker{reason: reasonDuplicate, message: mac1 + " belongs to NetworkConfiguration other/younger, which has it reserved: give each machine a unique MAC address"}

	old := kr(one, there, mac1, holding)
	next := func(o ...krOption) *v1alpha1.KeaReservation {
		return kr(one, here, mac1, append(o, moved)...)
	}
	refused := unready(v1alpha1.ReasonOwnedByAnother, "it is marked as another's")
	aliased := kr(one, alias, mac1, holding)
	alone := func(rs ...*v1alpha1.KeaReservation) situation {
		return situation{nc: one, networks: networks, named: named(rs...), owned: rs}
	}

	cases := map[string]struct {
		reason string
		s      situation
		owner  string
		want   want
	}{
		"New": {
			reason: "Each device gets a reservation, and each only one",
			s:      situation{nc: both, networks: networks},
			want:   want{ours: true, apply: []string{first.Name, second.Name}},
		},
		"Done": {
			reason: "What is as wanted is left alone",
			s:      situation{nc: both, networks: networks, named: named(first, second), owned: []*v1alpha1.KeaReservation{first, second}},
			want:   want{ours: true},
		},
		"Outdated": {
			reason: "Only what differs is applied",
			s:      situation{nc: both, networks: networks, named: named(outdated, second), owned: []*v1alpha1.KeaReservation{outdated, second}},
			want:   want{ours: true, apply: []string{first.Name}},
		},
		"OutdatedMoved": {
			reason: "One that was moved keeps its name", s: alone(next(unlabelled)),
			want: want{ours: true, apply: []string{next().Name}},
		},
		"Leftover": {
			reason: "A device that is gone from the spec loses its reservation",
			s:      situation{nc: both, networks: networks, named: named(first, second), owned: []*v1alpha1.KeaReservation{first, second, leftover}},
			want:   want{ours: true, remove: []gone{{leftover.Name, false}}},
		},
		"LostByCRD": {
			reason: "A device that is gone without an edit was removed by no user",
			s: situation{
				nc: nc("vm", nil, saying(reported1(addressed("10.0.0.5"))), func(nc *vitistack.NetworkConfiguration) {
					nc.Status.Conditions = []metav1.Condition{{Type: "Ready"}}
				}),
				networks: networks, owned: []*v1alpha1.KeaReservation{kr(one, here, mac1, holding)},
			},
			want: want{ours: true, remove: []gone{{first.Name, true}}},
		},
		"Wider": {
			reason: "A network that has become wider keeps its reservations",
			s: situation{
				nc: one, networks: []vitistack.NetworkNamespace{nn("net", "10.0.0.9/23", 0)}, named: named(kr(one, here, mac1, holding)),
				owned: []*v1alpha1.KeaReservation{kr(one, here, mac1, holding)},
			},
			want: want{ours: true, apply: []string{first.Name}},
		},
		"Move": {
			reason: "For another network a second one is made", s: alone(old),
			want: want{ours: true, apply: []string{newName(&situation{nc: one, owned: []*v1alpha1.KeaReservation{old}}, kea.HWAddress(mac1))}},
		},
		"MoveAwaits":   {reason: "A machine that is off keeps its address until it has another one", s: alone(old, next(waiting)), want: want{ours: true}},
		"MoveReserved": {reason: "Then the first one goes", s: alone(old, next(holding)), want: want{ours: true, remove: []gone{{old.Name, true}}}},
		"MoveInUse": {
			reason: "An address that is not reserved may be in use", want: want{ours: true},
			s: alone(kr(one, there, mac1, unready(v1alpha1.ReasonAddressConflict, ""), leased("10.1.0.5")), next(waiting)),
		},
		"MoveNothing": {reason: "One without an address has none to lose", s: alone(kr(one, there, mac1, waiting), next(waiting)), want: want{ours: true, remove: []gone{{old.Name, false}}}},
		"MoveBack": {
			reason: "The one of before is still there", s: alone(next(), kr(one, here, mac1, holding), kr(one, there, mac1, moved)),
			want: want{ours: true, remove: []gone{{next().Name, false}, {kr(one, there, mac1, moved).Name, false}}},
		},
		"MoveByEdit": {
			reason: "A user who names another network means it", want: want{ours: true, remove: []gone{{old.Name, false}}},
			s: situation{nc: nc("vm", []string{mac1}, inNetwork("net")), networks: networks, owned: []*v1alpha1.KeaReservation{kr(one, there, mac1, holding, unlabelled), next(holding)}},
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
			reason: "Kubernetes collects what belongs to a NetworkConfiguration of before", s: situation{nc: one, networks: networks, named: named(kr(nc("vm", nil, func(nc *vitistack.NetworkConfiguration) { nc.UID = "before" }), here, mac1))},
			want: want{ours: true, apply: []string{"vm-020000000001-c4bb6719"}},
		},
		"Leaving": {
			reason: "What is being deleted is neither deleted again nor applied",
			s:      situation{nc: both, networks: networks, named: named(leaving, second), owned: []*v1alpha1.KeaReservation{leaving, second}},
			want:   want{ours: true, apply: []string{"vm-020000000001-c4bb6719"}},
		},
		"Foreign": {
			reason: "A reservation with another controller is not touched",
			s:      situation{nc: both, networks: networks, named: named(foreign, second), owned: []*v1alpha1.KeaReservation{second}},
			want: want{ours: true, blocked: map[kea.Identifier]blocker{kea.HWAddress(mac1): {
				reason:  reasonForeign,
				message: "KeaReservation vm-020000000001 is not controlled by this NetworkConfiguration: delete it or recreate it under another name, because the provider needs this name",
			}}},
		},
		"ForgedInOtherNamespace": {
			reason: "An owner is in the same namespace",
			s:      situation{nc: one, networks: networks, orphans: []*v1alpha1.KeaReservation{forged}},
			want:   want{ours: true, apply: []string{first.Name}},
		},
		"Orphan": {
			reason: "What was made for it is taken over",
			s:      situation{nc: one, networks: networks, orphans: []*v1alpha1.KeaReservation{next(orphaned)}},
			want:   want{ours: true, apply: []string{next().Name}},
		},
		"OrphanElsewhere": {
			reason: "An orphan in another place is not ours to delete",
			s:      situation{nc: one, networks: networks, named: named(kr(one, there, mac1, orphaned)), orphans: []*v1alpha1.KeaReservation{kr(one, there, mac1, orphaned)}},
			want: want{ours: true, blocked: map[kea.Identifier]blocker{kea.HWAddress(mac1): {
				reason:  reasonForeign,
				message: "KeaReservation vm-020000000001 is not controlled by this NetworkConfiguration: delete it or recreate it under another name, because the provider needs this name",
			}}},
		},
		"OlderWants": {
			reason: "An older NetworkConfiguration that names a running machine's address takes nothing",
			s: situation{
				nc: younger, networks: []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}, named: named(youngerHolds[0].KeaReservation),
				owned:  []*v1alpha1.KeaReservation{youngerHolds[0].KeaReservation},
				rivals: []rival{{nc: one, assignment: assignment{ours: true, target: here}}},
			},
			want: want{ours: true},
		},
		"Duplicate": {
			reason: "A reservation that waits goes in favour of one that Kea has; the others do not",
			s:      situation{nc: both, networks: networks, rivals: youngerWants, others: youngerHolds, named: named(first), owned: []*v1alpha1.KeaReservation{first}},
			want: want{
				ours: true, apply: []string{second.Name}, remove: []gone{{first.Name, false}},
				blocked: map[kea.Identifier]blocker{kea.HWAddress(mac1): duplicate},
			},
		},
		"DuplicateInNewPlace": {
			reason: "A move to a place where another one has the address changes nothing",
			s:      situation{nc: one, networks: networks, rivals: youngerWants, others: youngerHolds, named: named(old), owned: []*v1alpha1.KeaReservation{old}},
			want:   want{ours: true, blocked: map[kea.Identifier]blocker{kea.HWAddress(mac1): duplicate}},
		},
		"Homeless": {
			reason: "While the network is not known, reservations of devices that are still there stay",
			s:      situation{nc: both, named: named(first, second), owned: []*v1alpha1.KeaReservation{first, leftover}},
			want:   want{ours: true, remove: []gone{{leftover.Name, false}}},
		},
		"NotOurs": {
			reason: "What a user gives to another provider keeps no reservation",
			s: situation{
				nc: nc("vm", []string{mac1}, provider("other")), networks: networks,
				named: named(first), owned: []*v1alpha1.KeaReservation{first, leaving},
			},
			want: want{remove: []gone{{first.Name, false}}},
		},
		"NotOursByNetwork": {
			reason: "Nor does what another object gives away, but that was read: what Kea has counts",
			s:      situation{nc: one, networks: static, owned: []*v1alpha1.KeaReservation{kr(one, here, mac1, holding), kr(one, here, mac2)}},
			want:   want{remove: []gone{{first.Name, true}, {second.Name, false}}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.s.markedBy = map[kea.Identifier]string{kea.HWAddress(mac1): tc.owner}
			p := policy{config: clusterConfig("default")}.decide(&tc.s)
			got := want{ours: p.assignment.ours, blocked: p.blocked, unsure: p.unsure}
			for _, a := range p.apply {
				got.apply = append(got.apply, a.name)
			}
			for _, r := range p.remove {
				got.remove = append(got.remove, gone{r.Name, r.read})
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{}, blocker{}, gone{}), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("\n%s\ndecide(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestArrivesWhileRead covers a KeaReservation that reaches the cache, or gains its owner, while
// the situation is being read. It must be neither created again nor treated as foreign.
func TestArrivesWhileRead(t *testing.T) {
	here, there := at("10.0.0.0/24"), at("10.1.0.0/24")
	vm := nc("vm", []string{mac1})
	observed, adopted := kr(vm, here, mac1), kr(vm, here, mac1, orphaned)
	cases := map[string]struct {
		reason   string
		named    map[string]*v1alpha1.KeaReservation
		observed *v1alpha1.KeaReservation
		apply    int
	}{
		"Created":      {"It came before its name was looked up.", named(observed), observed, 0},
		"CreatedLater": {"It came after its name was looked up.", nil, observed, 0},
		"Adopted":      {"It was adopted after its name was looked up.", named(adopted), observed, 0},
		"Moved":        {"It has another name.", nil, kr(vm, here, mac1, moved), 0},
		"Elsewhere":    {"It is in another place, which it leaves once there is an address here.", named(kr(vm, there, mac1, holding)), kr(vm, there, mac1, holding), 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := &situation{nc: vm, networks: []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}, named: tc.named}
			for range 2 {
				if !s.addOwn(tc.observed) || len(s.owned) != 1 {
					t.Fatalf("%s\n%d are owned, want 1", tc.reason, len(s.owned))
				}
			}
			got := policy{config: clusterConfig("default")}.decide(s)
			if len(got.apply) != tc.apply || len(got.remove)+len(got.blocked) > 0 {
				t.Errorf("%s\ndecide(): apply %+v, remove %+v, blocked %+v", tc.reason, got.apply, got.remove, got.blocked)
			}
		})
	}
}
