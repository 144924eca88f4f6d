// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestSubnetChangeChecksReservations sets reservations-out-of-pool, which would make Kea ignore a reservation in the pool.
func TestSubnetChangeChecksReservations(t *testing.T) {
	const refusal = "the reserved address 10.1.0.100 is inside pool"
	reserved := netip.MustParseAddr("10.1.0.100")
	for name, tc := range map[string]struct {
		// inKea adds the reservation after the provider's last snapshot.
		inKea    bool
		recorded []lifecycle.RecordedReservation
		unknown  error
		// want is a part of the error, or "" if the change is written.
		want string
	}{
		"NoReservation": {},
		"InKea":         {inKea: true, want: refusal},
		"OnlyRecorded": {
			recorded: []lifecycle.RecordedReservation{{Resource: "ns/vm", Device: kea.HWAddress(mac), Addresses: []netip.Addr{reserved}}},
			want:     refusal,
		},
		"Unknown": {unknown: errors.New("they are not loaded yet"), want: "because they are not loaded yet"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				r := fx.createResource(keasubnet.V4, `"subnet": "10.1.0.0/24", "subnetId": 2, "pools": [{"pool": "10.1.0.100 - 10.1.0.109"}]`)
				fx.updateSpec(r, `"reservationsOutOfPool": true`)
				fx.reservations = func(context.Context, connection.Ref, kea.Subnet) ([]lifecycle.RecordedReservation, error) {
					return tc.recorded, tc.unknown
				}
				external := fx.connect(r)
				if tc.inKea {
					host := kea.Reservation{SubnetID: 2, Identifier: kea.HWAddress(mac), IPAddress: reserved}
					if err := fx.client.AddReservation(t.Context(), kea.TargetMemory, host); err != nil {
						t.Fatal(err)
					}
				}

				_, err := external.Update(t.Context(), r)

				if !strings.Contains(fmt.Sprint(err), tc.want) {
					t.Errorf("Update returns %v, want %q", err, tc.want)
				}
				inKea, err := fx.client.SubnetConfig(t.Context(), 2)
				if isWritten := inKea.ReservationsOutOfPool != nil; err != nil || isWritten != (tc.want == "") {
					t.Errorf("the change is written: %t, with the error %v", isWritten, err)
				}
			})
		})
	}
}
