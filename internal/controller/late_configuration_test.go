// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestObstacleMayReturn restarts Kea without subnets. A resource that was refused a hand-made object must not create that
// object while a sidecar may still send it, or the resource would take the object over. Other resources do not wait.
func TestObstacleMayReturn(t *testing.T) {
	const device = `"subnet": "10.0.0.0/24", "hwAddress": "` + mac + `"`
	for _, tc := range []struct {
		kind   lifecycle.Kind
		spec   string
		reason xpv2.ConditionReason
	}{
		{keareservation.V4, device + `, "ipAddress": "10.0.0.77", "hostname": "other"`, v1alpha1.ReasonAlreadyExists},
		{keareservation.V4, device + `, "ipAddress": "10.0.0.5"`, v1alpha1.ReasonAddressDiffers},
		{keasubnet.V4, `"subnet": "10.1.0.0/24"`, v1alpha1.ReasonAlreadyExists},
	} {
		t.Run(tc.kind.Info().Name+"/"+string(tc.reason), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				fx.server.SetSubnets(keatest.Subnet(1, "10.0.0.0/24"), keatest.Subnet(2, "10.1.0.0/24"))
				fx.server.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:   1,
					Identifier: kea.HWAddress(mac),
					IPAddress:  netip.MustParseAddr("10.0.0.77"),
				})
				refused := fx.newResource(tc.kind, tc.spec)
				if _, err := fx.connect(refused).Observe(t.Context(), refused); err != nil {
					t.Fatal(err)
				}
				if reason := refused.GetCondition(xpv2.TypeReady).Reason; reason != tc.reason {
					t.Fatalf("the reason is %s, want %s", reason, tc.reason)
				}

				fx.server.SetSubnets([]keatest.SubnetConfig{}...)
				fx.server.Restart()
				fresh := fx.newResource(tc.kind, tc.spec)
				clientOfRefused := fx.connect(refused)
				clientOfFresh := fx.connect(fresh)
				// A KeaSubnet restores the reservation's subnet at once.
				if err := fx.client.AddSubnet(t.Context(), kea.SubnetConfig{ID: 1, Prefix: netip.MustParsePrefix("10.0.0.0/24")}); err != nil {
					t.Fatal(err)
				}

				synctest.Sleep(mirror.SubnetGrace * 3 / 4)
				fx.expectCreation(clientOfFresh, fresh)
				_, err := clientOfRefused.Observe(t.Context(), refused)
				if err == nil || !strings.Contains(err.Error(), "its configuration may not have arrived yet") {
					t.Errorf("in Kea's first minute, Observe returns %v, want a wait for the configuration", err)
				}

				synctest.Sleep(mirror.SubnetGrace / 2)
				fx.expectCreation(clientOfRefused, refused)
			})
		})
	}
}

// expectCreation checks that an observation makes the managed reconciler call Create.
func (fx *fixture) expectCreation(external lifecycle.ExternalClient, r lifecycle.Resource) {
	fx.t.Helper()
	if o, err := external.Observe(fx.t.Context(), r); err != nil || o.ResourceExists {
		fx.t.Errorf("Observe returns %t and %v, want a missing object", o.ResourceExists, err)
	}
}
