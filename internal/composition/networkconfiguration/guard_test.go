// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/connection"
)

func TestLimitOf(t *testing.T) {
	cases := map[string]struct{ all, percent, want int }{
		"Few":      {4, 10, 5},
		"Fifty":    {50, 10, 5},
		"Many":     {1000, 10, 100},
		"Rounded":  {1009, 10, 100},
		"NoShare":  {1000, 0, 5},
		"OneThird": {300, 33, 99},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := limitOf(tc.all, tc.percent); got != tc.want {
				t.Errorf("limitOf(%d, %d): want %d, got %d", tc.all, tc.percent, tc.want, got)
			}
		})
	}
}

// TestDisabledGuard checks that 100% also admits KeaReservations that were created after the count.
func TestDisabledGuard(t *testing.T) {
	var all []expand.Removal
	for i := range 2 * minRemovals {
		vm := Machine(fmt.Sprintf("m%d", i), []string{MAC1})
		all = append(all, expand.Removal{Child: Reservation(vm, At("10.0.0.0/24"), MAC1), Limited: true})
	}
	none := func(connection.Ref) bool { return false }
	count := func(connection.Ref) int { return 1 }
	if admitted, _ := newGuard(100).split(all, false, Epoch, none, count); len(admitted) != len(all) {
		t.Errorf("split(...): %d admitted, want %d", len(admitted), len(all))
	}
}

// TestGuard uses machines m1, m2, … with one KeaReservation each. The provider configuration has 60
// KeaReservations, so 10% allows six removals.
func TestGuard(t *testing.T) {
	type step struct {
		reason    string
		after     time.Duration
		machines  int // number of the last machine
		from      int // number of the first machine; 0 means 1
		byUser    bool
		confirmed bool
		before    bool // the status already reports unconfirmed removals
		want      []string
	}
	machines := func(from, to int) []string {
		var out []string
		for i := from; i <= to; i++ {
			out = append(out, fmt.Sprintf("m%d", i))
		}
		return out
	}
	cases := map[string][]step{
		"Few": {
			{reason: "Removals up to the limit of 10% are admitted", machines: 6, want: machines(1, 6)},
			{
				reason:   "Repeated removals of the same KeaReservations are counted once",
				after:    time.Second,
				machines: 6,
				want:     machines(1, 6),
			},
			{reason: "The limit resets after a minute", after: time.Minute, from: 7, machines: 12, want: machines(7, 12)},
		},
		"Many": {
			{reason: "Removals above the limit of 10% are held", machines: 60, want: machines(1, 6)},
			{reason: "Held removals stay held in later minutes", after: 2 * time.Minute, from: 7, machines: 60, before: true},
			{
				reason:   "A new removal within a minute of a held removal is held, because it may have the same cause",
				after:    50 * time.Second,
				from:     61,
				machines: 61,
			},
			{reason: "Each held removal extends the hold by a minute", after: 50 * time.Second, from: 62, machines: 62},
			{
				reason:   "After a minute without held removals, removals up to the limit are admitted again",
				after:    time.Minute,
				from:     63,
				machines: 70,
				want:     machines(63, 68),
			},
		},
		"Confirmed": {
			{reason: "Removals above the limit of 10% are held", machines: 60, want: machines(1, 6)},
			{reason: "Confirmed removals are admitted immediately", from: 7, machines: 59, confirmed: true, want: machines(7, 59)},
			{reason: "An unconfirmed removal stays held", from: 60, machines: 60},
		},
		"User": {
			{reason: "Removals that a user requests are never held", machines: 60, byUser: true, want: machines(1, 60)},
			{reason: "Removals that a user requests do not count toward the limit", from: 61, machines: 66, want: machines(61, 66)},
			{reason: "Moves above the limit are held", from: 67, machines: 70},
			{
				reason:   "Removals that a user requests are admitted while other removals are held",
				from:     71,
				machines: 80,
				byUser:   true,
				want:     machines(71, 80),
			},
		},
		"Restart": {
			{reason: "Removals that were held before a restart stay held", from: 1, machines: 3, before: true},
			{reason: "New removals are held while removals from before a restart are held", from: 4, machines: 10},
		},
	}
	for name, steps := range cases {
		t.Run(name, func(t *testing.T) {
			g := newGuard(10)
			now := Epoch
			count := func(connection.Ref) int { return 60 }
			for _, s := range steps {
				now = now.Add(s.after)
				var got []string
				for i := max(1, s.from); i <= s.machines; i++ {
					vm := Machine(fmt.Sprintf("m%d", i), []string{MAC1})
					all := []expand.Removal{{Child: Reservation(vm, At("10.0.0.0/24"), MAC1), Limited: !s.byUser}}
					admitted, unconfirmed := g.split(all, s.before, now, func(connection.Ref) bool { return s.confirmed }, count)
					if len(admitted)+len(unconfirmed) != len(all) {
						t.Fatalf("split(...): %d admitted, %d held", len(admitted), len(unconfirmed))
					}
					if len(admitted) > 0 {
						got = append(got, vm.Name)
					}
				}
				if diff := cmp.Diff(s.want, got); diff != "" {
					t.Errorf("\n%s\nsplit(...): -want, +got:\n%s", s.reason, diff)
				}
			}
		})
	}
}

// TestGuardCounts checks which KeaReservations are counted, and when.
func TestGuardCounts(t *testing.T) {
	g := newGuard(10)
	vm := Machine("vm", []string{MAC1})
	other := At("10.0.0.0/24")
	other.Config = connection.Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "ns", Name: "own"}
	all := []expand.Removal{
		{Child: Reservation(vm, At("10.0.0.0/24"), MAC1), Limited: true},
		{Child: Reservation(vm, other, MAC2), Limited: true},
		{Child: Reservation(vm, other, MAC1), Limited: false},
	}
	var counted []string
	count := func(ref connection.Ref) int {
		counted = append(counted, ref.Key())
		return 0
	}
	none := func(connection.Ref) bool { return false }
	for range 2 {
		if admitted, _ := g.split(all, false, Epoch, none, count); len(admitted) != len(all) {
			t.Errorf("split(...): %d admitted", len(admitted))
		}
	}
	if diff := cmp.Diff([]string{"ClusterProviderConfig//default", "ProviderConfig/ns/own"}, slices.Sorted(slices.Values(counted))); diff != "" {
		t.Errorf("Each configuration is counted once a minute: -want, +got:\n%s", diff)
	}
}

// TestConfirm checks that removals can be confirmed on their provider configuration.
func TestConfirm(t *testing.T) {
	annotated := func(o client.Object, value string) client.Object {
		o.SetAnnotations(map[string]string{annotationConfirmRemovals: value})
		return o
	}
	kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(
		annotated(config("yes", ""), "true"), annotated(config("no", ""), "yes"),
		annotated(&v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "own"}}, "true"),
	).Build()
	own := connection.Ref{Kind: v1alpha1.ProviderConfigKind, Name: "own"}
	for ref, want := range map[connection.Ref]bool{
		ClusterConfig("yes"): true,
		ClusterConfig("no"):  false,
		ClusterConfig("own"): false,
		own.In("ns"):         true,
		own.In("other"):      false,
		{}:                   false,
	} {
		if got := configConfirms(t.Context(), kube, ref); got != want {
			t.Errorf("configConfirms(%+v): %t, want %t", ref, got, want)
		}
	}
}

// TestWithRemovalsHeld checks that machines with unconfirmed removals are enqueued when a provider
// configuration changes, because the user may have confirmed the removals.
func TestWithRemovalsHeld(t *testing.T) {
	unconfirmed := Machine("held", []string{MAC1})
	unconfirmed.Status.Conditions = []metav1.Condition{{Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue}}
	w := &enqueuer{machines: machinesOf(t, fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(unconfirmed, Machine("vm", []string{MAC2})).Build())}
	for namespace, want := range map[string]requestSet{
		"":                    {client.ObjectKeyFromObject(unconfirmed): true},
		unconfirmed.Namespace: {client.ObjectKeyFromObject(unconfirmed): true},
		"other":               {},
	} {
		if diff := cmp.Diff(want, w.withRemovalsHeld(namespace)); diff != "" {
			t.Errorf("withRemovalsHeld(%q): -want, +got:\n%s", namespace, diff)
		}
	}
}
