// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestReleaseWithHeldReservation checks that this cluster's held reservation leaves a tombstone, and that
// another cluster's held reservation blocks the deletion.
func TestReleaseWithHeldReservation(t *testing.T) {
	for cluster, deleted := range map[string]bool{"c1": true, "c2": false} {
		synctest.Test(t, func(t *testing.T) {
			fx := newStandalone(t, keatest.Options{}, false)
			log := &logstest.Recorder{}
			fx.config.Log = log
			fx.restartProvider()
			desired, id := numbered(5)
			fx.create(5)
			marker := ownership.WithMark(nil, ownership.Owner{Cluster: cluster, Resource: "web/vm"}, nil)
			fx.must(fx.admin.AddReservation(t.Context(), kea.TargetMemory, kea.Reservation{
				SubnetID:    id,
				Identifier:  kea.HWAddress("00:02:12:34:56:7d"),
				IPAddress:   netip.MustParseAddr("10.5.0.10"),
				UserContext: ownership.WithHold(marker, ownership.Hold{Since: time.Now(), Until: time.Now().Add(time.Hour)}),
			}))
			fx.advance(2 * interval)
			err := apply.Delete(t.Context(), fx.set, desired, false)
			if (err == nil) != deleted || fx.has(id) == deleted {
				t.Errorf("cluster %s: Delete returned %v, want deleted = %t", cluster, err, deleted)
			}
			if held := fx.set.Mirror.Held(); deleted && (len(held) != 1 || !held[0].Lost) {
				t.Errorf("the mirror has %+v, want one tombstone", held)
			}
			if lines := log.Lines("kind=KeaReservation resource=web/vm operation=delete"); (len(lines) == 1) != deleted {
				t.Errorf("cluster %s: the log has %q about the reservation, want deleted = %t", cluster, lines, deleted)
			}
		})
	}
}
