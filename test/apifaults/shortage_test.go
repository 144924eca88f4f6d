// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestWritesDuringShortage checks which changes update the counts of reserved and leased addresses
// in the status of a resource that waits for a free address.
func TestWritesDuringShortage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, &reservations, 1)
		other := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("00:02:00:00:00:09"), IPAddress: ip("10.123.0.93")}
		fx.keas[0].AddLease(kea.Lease{
			HWAddress:     other.Identifier,
			IPAddress:     other.IPAddress,
			SubnetID:      1,
			CLTT:          time.Now(),
			ValidLifetime: 24 * time.Hour,
		})
		allocate := func(first string) func(resource.Managed) {
			return func(mg resource.Managed) {
				mg.(*v1alpha1.KeaReservation).Spec.ForProvider.Allocate = &v1alpha1.Allocation{First: first, Last: "10.123.0.93"}
			}
		}
		steps(reserve("a", allocate("10.123.0.91")), settle)(fx)
		defer func() { fx.provider.end() }()
		fx.counting = true
		expect := func(after string, writes int, counts string) {
			t.Helper()
			fx.writes = nil
			fx.advance(12 * time.Minute) // Includes a poll.
			if got := fx.get("a").GetCondition(xpv2.TypeReady).Message; len(fx.writes) != writes || !strings.Contains(got, counts) {
				t.Errorf("after %s: %d writes and the message %q, want %d and %q", after, len(fx.writes), got, writes, counts)
			}
		}

		fx.keas[0].PutReservation(kea.TargetMemory, other)
		stopProvider(fx)
		expect("a change of the counts and a restart", 0, "(2 reserved, 1 leased")

		stored := fx.get("a").(*v1alpha1.KeaReservation)
		stored.Status.AtProvider.Problems = nil
		fx.must(fx.api.Status().Update(t.Context(), stored))
		expect("an upgrade from a version without addressShortage", 1, "(3 reserved, 0 leased")

		fx.keas[0].DropReservation(kea.TargetMemory, other)
		expect("another change of the counts", 0, "(3 reserved, 0 leased")

		fx.edit("a", allocate("10.123.0.90"))
		expect("a change of the range", 1, "(3 reserved, 1 leased")
	})
}
