// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"errors"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const reservationSpec = `"subnet": "10.0.0.0/24", "hwAddress": "` + mac + `", "ipAddress": "10.0.0.5"`

var errUnconfirmed = errors.New("the owner's CRD was deleted")

// loseOwner deletes a resource together with its owner's CRD.
func (fx *fixture) loseOwner(r lifecycle.Resource) {
	r.SetDeletionTimestamp(new(metav1.Now()))
	fx.unconfirmed = errUnconfirmed
}

// expectKept reconciles a resource that waits for its owner, and compares Kea's content afterwards.
func (fx *fixture) expectKept(r lifecycle.Resource, after string, want map[string]string) {
	fx.t.Helper()
	external := fx.connect(r)
	if o, err := external.Observe(fx.t.Context(), r); err != nil || !o.ResourceExists {
		fx.t.Errorf("after %s, Observe returns %t and %v, want the resource to stay", after, o.ResourceExists, err)
	}
	if _, err := external.Delete(fx.t.Context(), r); !errors.Is(err, errUnconfirmed) {
		fx.t.Errorf("after %s, Delete returns %v, want %v", after, err, errUnconfirmed)
	}
	if diff := cmp.Diff(want, fx.getContent()); diff != "" {
		fx.t.Errorf("Kea's content after %s (-want +got):\n%s", after, diff)
	}
}

// TestKeep checks that a resource whose owner's CRD was deleted keeps its object in Kea, and restores the object.
func TestKeep(t *testing.T) {
	for kind, spec := range map[lifecycle.Kind]string{
		keareservation.V4: reservationSpec,
		keasubnet.V4:      `"subnet": "10.1.0.0/24"`,
	} {
		t.Run(kind.Info().Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				r := fx.createResource(kind, spec)
				want := fx.getContent()

				fx.loseOwner(r)
				fx.expectKept(r, "the deletion", want)
				fx.server.Restart()
				fx.expectKept(r, "a restart", want)
			})
		})
	}
}

// TestKeepCorrectsOlderAddress restarts a Kea whose file has the reservation with another address.
func TestKeepCorrectsOlderAddress(t *testing.T) {
	markedBy := func(resource string) map[string]any {
		return ownership.WithMark(nil, ownership.Owner{Cluster: "c1", Resource: resource}, nil)
	}
	for name, tc := range map[string]struct {
		userContext map[string]any
		isCorrected bool
	}{
		"HandMade":       {isCorrected: true},
		"SavedEarlier":   {userContext: markedBy("ns/a"), isCorrected: true},
		"OfAnotherOwner": {userContext: markedBy("ns/b")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				r := fx.createResource(keareservation.V4, reservationSpec)
				want := fx.getContent()
				fx.loseOwner(r)

				fx.server.Restart()
				older := kea.Reservation{
					SubnetID:    1,
					Identifier:  kea.HWAddress(mac),
					IPAddress:   netip.MustParseAddr("10.0.0.4"),
					UserContext: tc.userContext,
				}
				if err := fx.client.AddReservation(t.Context(), kea.TargetMemory, older); err != nil {
					t.Fatal(err)
				}
				if !tc.isCorrected {
					want = fx.getContent()
				}
				fx.expectKept(r, "a restart", want)
			})
		})
	}
}
