// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestOtherUser(t *testing.T) {
	here := At("10.0.0.0/24")
	scoped := At("10.0.0.0/24")
	scoped.Config = connection.Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "ns", Name: "kea"}
	otherScope := At("10.0.0.0/24")
	otherScope.Config = scoped.Config.In("other")
	otherKea := At("10.0.0.0/24")
	otherKea.Config = ClusterConfig("other")

	me := Machine("me", []string{MAC1}, Created("ns", 10))
	older := Machine("older", []string{MAC1}, Created("other", 5))
	oldest := Machine("oldest", []string{MAC2, MAC1}, Created("ns", 0))
	younger := Machine("younger", []string{MAC1}, Created("other", 20))
	const (
		olderText    = MAC1 + " belongs to NetworkConfiguration other/older, which is older: give each machine a unique MAC address"
		oldestText   = MAC1 + " belongs to NetworkConfiguration ns/oldest, which is older: give each machine a unique MAC address"
		reservedText = MAC1 + " belongs to NetworkConfiguration other/younger, which has it reserved: give each machine a unique MAC address"
		madeText     = MAC1 + " belongs to NetworkConfiguration other/younger, which has a KeaReservation for it: give each machine a unique MAC address"
		stillText    = MAC1 + " is still used by KeaReservation other/younger-020000000001 of NetworkConfiguration younger: waiting for that KeaReservation to be deleted"
	)

	wants := func(nc *vitistack.NetworkConfiguration, p *expand.Target) expand.Rival {
		return expand.Rival{Machine: nc, Assignment: expand.Assignment{Ours: true, Target: p}}
	}
	of := func(nc *vitistack.NetworkConfiguration, p *expand.Target, o ...ReservationOption) []expand.OtherChild {
		return []expand.OtherChild{{Reservation(nc, p, MAC1, o...), nc}}
	}
	withYounger := []expand.Rival{wants(younger, here)}
	waits := Reservation(me, here, MAC1)
	holds := Reservation(me, here, MAC1, WithAddress)
	refused := Unready(v1alpha1.ReasonOwnedByAnother, "it is marked as another's")
	cases := map[string]struct {
		reason string
		at     *expand.Target
		rivals []expand.Rival
		others []expand.OtherChild
		keeper expand.Child
		want   string
		yield  bool
	}{
		"NoRival": {reason: "An address that no other NetworkConfiguration names is free"},
		"Older": {
			reason: "If neither NetworkConfiguration has a KeaReservation, the older one gets the MAC address",
			rivals: []expand.Rival{wants(older, here)},
			want:   olderText,
		},
		"Younger": {reason: "A younger NetworkConfiguration without a KeaReservation does not block the MAC address", rivals: withYounger},
		"Oldest": {
			reason: "The message names the oldest of several NetworkConfigurations with the MAC address",
			rivals: []expand.Rival{wants(older, here), wants(oldest, here)},
			want:   oldestText,
		},
		"SameSecond": {
			reason: "The name breaks the tie between NetworkConfigurations created in the same second",
			rivals: []expand.Rival{
				wants(Machine("first", []string{MAC1}, Created("ns", 10)), here),
				wants(Machine("second", []string{MAC1}, Created("ns", 10)), here),
			},
			want: MAC1 + " belongs to NetworkConfiguration ns/first, which is older: give each machine a unique MAC address",
		},
		"OtherSubnet": {
			reason: "The same MAC address in another subnet is not a conflict",
			rivals: []expand.Rival{wants(older, At("10.1.0.0/24"))},
		},
		"OtherKea": {reason: "The same MAC address in another Kea is not a conflict", rivals: []expand.Rival{wants(older, otherKea)}},
		"OtherScope": {
			reason: "ProviderConfigs with the same name in different namespaces do not conflict",
			at:     scoped,
			rivals: []expand.Rival{wants(older, otherScope)},
		},
		"SameScope": {
			reason: "NetworkConfigurations that use the same ProviderConfig conflict over a MAC address",
			at:     scoped,
			rivals: []expand.Rival{wants(oldest, scoped)},
			want:   oldestText,
		},
		"NotOurs": {
			reason: "A NetworkConfiguration of another provider does not claim the MAC address",
			rivals: []expand.Rival{{Machine: older}},
		},
		"Homeless": {
			reason: "A NetworkConfiguration whose network is unknown does not claim the MAC address yet",
			rivals: []expand.Rival{{Machine: older, Assignment: expand.Assignment{Ours: true, Waiting: "waiting"}}},
		},
		"Deleted": {
			reason: "A NetworkConfiguration that is being deleted does not claim the MAC address",
			rivals: []expand.Rival{wants(Machine("older", []string{MAC1}, Created("other", 5), Deleted), here)},
		},
		"GivenUp": {
			reason: "A NetworkConfiguration that no longer lists the MAC address does not claim it",
			rivals: []expand.Rival{wants(Machine("older", []string{MAC2}, Created("other", 5)), here)},
		},

		"HeldHere": {
			reason: "A NetworkConfiguration keeps its reserved MAC address even if an older one lists the address",
			keeper: holds,
			rivals: []expand.Rival{wants(older, here)},
		},
		"HeldOnBothSides": {
			reason: "If both KeaReservations report a reservation, neither is removed, because a status can be stale or forged",
			keeper: holds,
			rivals: withYounger,
			others: of(younger, here, WithAddress),
		},
		"HeldByYounger": {
			reason: "An older NetworkConfiguration is blocked by a younger one that has the MAC address reserved",
			rivals: withYounger,
			others: of(younger, here, WithAddress),
			want:   reservedText,
		},
		"HeldByYoungerWhileWaiting": {
			reason: "A waiting KeaReservation yields to a KeaReservation whose reservation is in Kea",
			keeper: waits,
			rivals: withYounger,
			others: of(younger, here, WithAddress),
			want:   reservedText,
			yield:  true,
		},
		"HeldByOneThatDoesNotWantIt": {
			reason: "A waiting KeaReservation does not yield to the KeaReservation of a machine that no longer claims the MAC address",
			keeper: waits,
			others: of(younger, here, WithAddress),
			want:   stillText,
		},
		"HeldElsewhere": {
			reason: "A waiting KeaReservation does not yield to the KeaReservation of a machine that is moving to another subnet",
			keeper: waits,
			rivals: []expand.Rival{wants(younger, At("10.1.0.0/24"))},
			others: of(younger, here, WithAddress),
			want:   stillText,
		},
		"RefusedByKea": {
			reason: "A KeaReservation with reason OwnedByAnother yields to the KeaReservation that owns the reservation",
			keeper: Reservation(me, here, MAC1, refused),
			rivals: withYounger,
			others: of(younger, here, WithAddress),
			want:   reservedText,
			yield:  true,
		},
		"MadeByYounger": {
			reason: "An older NetworkConfiguration is blocked by the waiting KeaReservation of a younger one",
			rivals: withYounger,
			others: of(younger, here),
			want:   madeText,
		},
		"MadeByBoth": {
			reason: "If both KeaReservations are waiting for a lease, neither is blocked",
			keeper: waits,
			rivals: []expand.Rival{wants(older, here)},
			others: of(older, here),
		},
		"MadeBeforeOlderCame": {
			reason: "An existing KeaReservation is not blocked by an older NetworkConfiguration that has no KeaReservation",
			keeper: waits,
			rivals: []expand.Rival{wants(older, here)},
		},
		"ChildOfOther": {
			reason: "Another machine's terminating KeaReservation blocks the MAC address until it is deleted",
			others: of(younger, here, Terminating),
			want:   stillText,
		},
		"ChildElse": {reason: "A reservation in another subnet is not a conflict", others: of(younger, At("10.1.0.0/24"), WithAddress)},
		"OtherDevice": {
			reason: "A KeaReservation for another MAC address is not a conflict",
			others: []expand.OtherChild{{Reservation(younger, here, MAC2, WithAddress), younger}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.at == nil {
				tc.at = here
			}
			got, yield := expand.OtherUser(&expand.Situation{
				Machine: me,
				Rivals:  tc.rivals,
				Others:  tc.others,
			}, kea.HWAddress(MAC1), tc.at, tc.keeper)
			if got != tc.want || yield != tc.yield {
				t.Errorf("\n%s\notherUser(...): want %q, %t, got %q, %t", tc.reason, tc.want, tc.yield, got, yield)
			}
		})
	}
}
