// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
)

// makeUnavailable makes servers refuse connections.
func makeUnavailable(keas ...*keatest.Server) {
	for _, k := range keas {
		k.Fail(keatest.Fault{Kind: keatest.Refuse})
	}
}

// bringBack makes servers answer again after a restart, which costs them the reservations that are not in
// their configuration files.
func bringBack(keas ...*keatest.Server) {
	for _, k := range keas {
		k.Restart()
		k.ClearFaults()
	}
}

// TestWritesWhileUnavailable: a resource that needs no change is not written to when its servers
// become unavailable, or return and get back their reservations. An error is written once, as its
// text stays the same.
func TestWritesWhileUnavailable(t *testing.T) {
	cases := map[string]struct {
		reason string
		// single means that there is one server, not two.
		single bool
		happen func(fx *apiFixture)
	}{
		"Restarted": {reason: "Nothing has changed for the resource.", happen: func(fx *apiFixture) { bringBack(fx.keas...) }},
		"OneUnavailable": {reason: "The other server has the reservation, and this one had it.", happen: func(fx *apiFixture) {
			makeUnavailable(fx.keas[1])
			fx.pass(5 * time.Minute)
			bringBack(fx.keas[1])
		}},
		"Edited": {reason: "The error has been told.", happen: func(fx *apiFixture) {
			makeUnavailable(fx.keas...)
			hostname := func(to *string) { fx.edit(func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.Hostname = to }) }
			hostname(new("b"))
			fx.pass(time.Minute)
			fx.writes = nil
			fx.pass(5 * time.Minute)
			fx.counting = false
			hostname(nil)
			bringBack(fx.keas...)
		}},
		"RestoreFails": {reason: "What was reserved is nothing new while a Secret is missing.", single: true, happen: func(fx *apiFixture) {
			fx.provider.sets.Fail(connection.DefaultRef, errors.New("no Secret"))
			fx.counting = false
			fx.keas[0].Restart()
			fx.keas[0].Fail(keatest.Fault{Kind: keatest.Hang, Command: "reservation-add", Times: 3})
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newAPIFixture(t, map[bool]int{true: 1, false: 2}[tc.single])
				create(address("10.123.0.50"))(fx)
				fx.pass(time.Minute)
				defer fx.provider.end()
				before := fx.holdings()
				fx.counting = true
				tc.happen(fx)
				fx.pass(5 * time.Minute)
				if len(fx.writes) > 0 {
					t.Errorf("%s\nwrites: %q, want none", tc.reason, fx.writes)
				}
				if diff := cmp.Diff(before, fx.holdings()); diff != "" {
					t.Errorf("%s\nKea and the resource, -before, +after:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// TestAbandon: a deleted resource waits for an unavailable server, and names that server, until the
// server is abandoned.
func TestAbandon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newAPIFixture(t, 2)
		create(address("10.123.0.50"))(fx)
		fx.pass(time.Minute)
		defer fx.provider.end()
		makeUnavailable(fx.keas[1])
		fx.pass(10 * time.Second)
		if err := fx.api.Delete(t.Context(), fx.get()); err != nil {
			t.Fatal(err)
		}
		fx.pass(5 * time.Minute)
		if got := strings.Join(fx.holdings(), "\n"); fx.get() == nil || !strings.Contains(got, "Synced=False ReconcileError") || !strings.Contains(got, "cannot remove the reservation from kea2,") {
			t.Fatalf("it does not wait for kea2:\n%s", got)
		}
		fx.edit(func(mg *v1alpha1.KeaReservation) {
			meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeyAbandon: "kea2"})
		})
		fx.pass(time.Minute)
		if fx.get() != nil {
			t.Errorf("it is still there, though kea2 is given up:\n%s", strings.Join(fx.holdings(), "\n"))
		}
	})
}

// TestRefusedRests: a resource that is refused as new is not tried again, which would report it each time,
// before the reason is gone.
func TestRefusedRests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newAPIFixture(t, 1)
		fx.startProvider()
		defer fx.provider.end()
		sets := fx.provider.sets
		sets.Fail(connection.DefaultRef, errors.New("no Secret"))
		create(address("10.123.0.50"))(fx)
		fx.pass(time.Minute)
		if c := fx.get().GetCondition(xpv2.TypeSynced); !strings.Contains(c.Message, "no Secret") || time.Until(fx.provider.due) < 5*time.Minute {
			t.Errorf("Synced says %q, and it is tried again in %s", c.Message, time.Until(fx.provider.due))
		}
		if _, _, err := sets.Open(t.Context(), connection.DefaultRef, servers.Config{}, "1"); err != nil {
			t.Fatal(err)
		}
		fx.pass(10 * time.Second)
		if got := fx.get().GetCondition(xpv2.TypeReady); got.Status != corev1.ConditionTrue {
			t.Errorf("then Ready is %s %s %q", got.Status, got.Reason, got.Message)
		}
	})
}
