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
	waits, holds := Reservation(me, here, MAC1), Reservation(me, here, MAC1, Holding)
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
		"Older":   {reason: "Of two that have nothing, the older one has it", rivals: []expand.Rival{wants(older, here)}, want: olderText},
		"Younger": {reason: "The younger one waits", rivals: withYounger},
		"Oldest":  {reason: "The oldest is named, who is before all others", rivals: []expand.Rival{wants(older, here), wants(oldest, here)}, want: oldestText},
		"SameSecond": {
			reason: "The name decides between two of the same age",
			rivals: []expand.Rival{wants(Machine("first", []string{MAC1}, Created("ns", 10)), here), wants(Machine("second", []string{MAC1}, Created("ns", 10)), here)},
			want:   MAC1 + " belongs to NetworkConfiguration ns/first, which is older: give each machine a unique MAC address",
		},
		"OtherSubnet": {reason: "Another subnet has room for it", rivals: []expand.Rival{wants(older, At("10.1.0.0/24"))}},
		"OtherKea":    {reason: "Another Kea has room for it", rivals: []expand.Rival{wants(older, otherKea)}},
		"OtherScope":  {reason: "A ProviderConfig of the same name in another namespace is another one", at: scoped, rivals: []expand.Rival{wants(older, otherScope)}},
		"SameScope":   {reason: "A ProviderConfig is the same one in a namespace", at: scoped, rivals: []expand.Rival{wants(oldest, scoped)}, want: oldestText},
		"NotOurs":     {reason: "One that is not ours makes no reservation", rivals: []expand.Rival{{Machine: older}}},
		"Homeless":    {reason: "One whose place is not known makes no reservation yet", rivals: []expand.Rival{{Machine: older, Assignment: expand.Assignment{Ours: true, Waiting: "waiting"}}}},
		"Deleted":     {reason: "One that is being deleted makes no reservation any more", rivals: []expand.Rival{wants(Machine("older", []string{MAC1}, Created("other", 5), Deleted), here)}},
		"GivenUp":     {reason: "One that no longer names it does not want it", rivals: []expand.Rival{wants(Machine("older", []string{MAC2}, Created("other", 5)), here)}},

		"HeldHere": {
			reason: "Who holds it keeps it, whatever an older one wants", keeper: holds, rivals: []expand.Rival{wants(older, here)},
		},
		"HeldOnBothSides": {
			reason: "A status can be old, or written by a tenant: no reservation is removed for it", keeper: holds,
			rivals: withYounger, others: of(younger, here, Holding),
		},
		"HeldByYounger": {
			reason: "The older one waits for a younger one that holds it", rivals: withYounger, others: of(younger, here, Holding), want: reservedText,
		},
		"HeldByYoungerWhileWaiting": {
			reason: "A reservation that waits goes in favour of one that is in Kea",
			keeper: waits, rivals: withYounger, others: of(younger, here, Holding), want: reservedText, yield: true,
		},
		"HeldByOneThatDoesNotWantIt": {
			reason: "A rival that is being deleted, or is not the provider's, replaces nothing",
			keeper: waits, others: of(younger, here, Holding), want: stillText,
		},
		"HeldElsewhere": {
			reason: "Nor does one that wants it in another place",
			keeper: waits, rivals: []expand.Rival{wants(younger, At("10.1.0.0/24"))}, others: of(younger, here, Holding), want: stillText,
		},
		"RefusedByKea": {
			reason: "Kea has it for the other one", keeper: Reservation(me, here, MAC1, refused),
			rivals: withYounger, others: of(younger, here, Holding), want: reservedText, yield: true,
		},
		"MadeByYounger": {
			reason: "A reservation that was made and waits is not overtaken either", rivals: withYounger, others: of(younger, here), want: madeText,
		},
		"MadeByBoth": {
			reason: "Of two that wait, the first that Kea has a lease for gets it", keeper: waits, rivals: []expand.Rival{wants(older, here)}, others: of(older, here),
		},
		"MadeBeforeOlderCame": {
			reason: "An older one takes nothing that has been made", keeper: waits, rivals: []expand.Rival{wants(older, here)},
		},
		"ChildOfOther": {reason: "A reservation that is still there is in the way, even a younger one's", others: of(younger, here, Terminating), want: stillText},
		"ChildElse":    {reason: "A reservation in another subnet is not in the way", others: of(younger, At("10.1.0.0/24"), Holding)},
		"OtherDevice":  {reason: "One for another device is not in the way", others: []expand.OtherChild{{Reservation(younger, here, MAC2, Holding), younger}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.at == nil {
				tc.at = here
			}
			got, yield := expand.OtherUser(&expand.Situation{Machine: me, Rivals: tc.rivals, Others: tc.others}, kea.HWAddress(MAC1), tc.at, tc.keeper)
			if got != tc.want || yield != tc.yield {
				t.Errorf("\n%s\notherUser(...): want %q, %t, got %q, %t", tc.reason, tc.want, tc.yield, got, yield)
			}
		})
	}
}
