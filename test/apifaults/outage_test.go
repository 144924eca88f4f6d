// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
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

// restartAndClearFaults restarts servers and makes them available. They lose the reservations that
// are not in their configuration files.
func restartAndClearFaults(keas ...*keatest.Server) {
	for _, k := range keas {
		k.Restart()
		k.ClearFaults()
	}
}

// TestWritesWhileUnavailable checks that an outage and the subsequent restore cause no writes to a
// resource that needs no change. An error is written once, because its text stays the same.
func TestWritesWhileUnavailable(t *testing.T) {
	cases := map[string]struct {
		reason string
		// single means that there is one server, not two.
		single bool
		act    func(fx *fixture)
	}{
		"Restarted": {reason: "A restart changes nothing for the resource.", act: func(fx *fixture) { restartAndClearFaults(fx.keas...) }},
		"OneUnavailable": {
			reason: "The outage of one of two servers causes no write if both servers have the reservation.",
			act: func(fx *fixture) {
				makeUnavailable(fx.keas[1])
				fx.advance(5 * time.Minute)
				restartAndClearFaults(fx.keas[1])
			},
		},
		"Edited": {
			reason: "An error that the status already reports is not written again.",
			act: func(fx *fixture) {
				makeUnavailable(fx.keas...)
				fx.edit("a", hostname(new("b")))
				fx.advance(time.Minute)
				fx.writes = nil
				fx.advance(5 * time.Minute)
				fx.counting = false
				fx.edit("a", hostname(nil))
				restartAndClearFaults(fx.keas...)
			},
		},
		"RestoreFails": {
			reason: "A missing Secret does not block the restore of an existing reservation.",
			single: true,
			act: func(fx *fixture) {
				fx.provider.sets.Fail(connection.DefaultRef, errors.New("no Secret"))
				fx.counting = false
				fx.keas[0].Restart()
				fx.keas[0].Fail(keatest.Fault{Kind: keatest.Hang, Command: "reservation-add", Times: 3})
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				serverCount := 2
				if tc.single {
					serverCount = 1
				}
				fx := newFixture(t, &reservations, serverCount)
				reserve("a", address("10.123.0.50"))(fx)
				fx.advance(time.Minute)
				defer fx.provider.end()
				before := fx.state()
				fx.counting = true
				tc.act(fx)
				fx.advance(5 * time.Minute)
				if len(fx.writes) > 0 {
					t.Errorf("%s\nwrites: %q, want none", tc.reason, fx.writes)
				}
				if diff := cmp.Diff(before, fx.state()); diff != "" {
					t.Errorf("%s\nKea and the resource, -before, +after:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// TestAbandon checks that a deleted resource waits for an unavailable server, and names that server,
// until the server is abandoned.
func TestAbandon(t *testing.T) {
	for name, tc := range map[string]struct {
		kind    *kind
		create  func(*fixture)
		message string
	}{
		"KeaReservation": {&reservations, reserve("a", address("10.123.0.50")), "cannot remove the reservation from kea2,"},
		"KeaSubnet":      {&subnets, createSubnet("a"), "cannot delete the subnet while server kea2 is unavailable"},
		"KeaSubnet6":     {&subnets6, createSubnet("a"), "cannot delete the subnet while server kea2 is unavailable"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, tc.kind, 2)
				steps(tc.create, whileKea2IsDown(deleteA))(fx)
				defer fx.provider.end()
				fx.advance(5 * time.Minute)
				c := fx.get("a").GetCondition(xpv2.TypeSynced)
				if c.Reason != xpv2.ReasonReconcileError || !strings.Contains(c.Message, tc.message) {
					t.Fatalf("Synced is %s %q, want an error that contains %q", c.Reason, c.Message, tc.message)
				}
				fx.edit("a", func(mg resource.Managed) {
					meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeyAbandon: "kea2"})
				})
				fx.advance(time.Minute)
				for _, mg := range fx.list() {
					t.Errorf("the resource remains although kea2 is abandoned: %s", mg.GetCondition(xpv2.TypeSynced).Message)
				}
			})
		})
	}
}

// TestRefusedRests checks that a new resource whose provider configuration is broken is not retried
// until the configuration is repaired. Each retry would report the error again.
func TestRefusedRests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, &reservations, 1)
		fx.startProvider()
		defer fx.provider.end()
		sets := fx.provider.sets
		sets.Fail(connection.DefaultRef, errors.New("no Secret"))
		reserve("a", address("10.123.0.50"))(fx)
		fx.advance(time.Minute)
		synced := fx.get("a").GetCondition(xpv2.TypeSynced)
		nextReconcile := time.Until(fx.provider.queue["a"].due)
		if !strings.Contains(synced.Message, "no Secret") || nextReconcile < 5*time.Minute {
			t.Errorf("Synced reports %q, and the next reconcile is in %s", synced.Message, nextReconcile)
		}
		if _, _, err := sets.Open(t.Context(), connection.DefaultRef, servers.Config{}, "1"); err != nil {
			t.Fatal(err)
		}
		fx.advance(10 * time.Second)
		if got := fx.get("a").GetCondition(xpv2.TypeReady); got.Status != corev1.ConditionTrue {
			t.Errorf("with the Secret, Ready is %s %s %q", got.Status, got.Reason, got.Message)
		}
	})
}
