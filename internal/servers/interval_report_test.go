// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestIntervalReport(t *testing.T) {
	const s = time.Second
	var r intervalReport
	for _, step := range []struct {
		reason             string
		configured, actual time.Duration
		reservations       int
		want               time.Duration
	}{
		{"The configured interval is not reported.", 30 * s, 30 * s, 0, 0},
		{"A slightly longer interval is not reported.", 30 * s, 39 * s, 20_000, 0},
		{"A longer interval is reported when the status changes anyway.", 30 * s, 62 * s, 50_000, 60 * s},
		{"A variation does not change the report.", 30 * s, 90 * s, 50_000, 60 * s},
		{"One slow snapshot does not change the report.", 30 * s, 200 * s, 50_000, 60 * s},
		{"A normal snapshot confirms the report.", 30 * s, 55 * s, 50_000, 60 * s},
		{"The first of three slow snapshots does not change the report.", 30 * s, 200 * s, 50_000, 60 * s},
		{"The second slow snapshot does not change the report.", 30 * s, 200 * s, 50_000, 60 * s},
		{"The third slow snapshot changes the report.", 30 * s, 200 * s, 50_000, 200 * s},
		{"A new configured interval changes the report.", 300 * s, 300 * s, 50_000, 0},
	} {
		if got := r.update(step.configured, step.actual, step.reservations); got != step.want {
			t.Errorf("%s Got %s, want %s.", step.reason, got, step.want)
		}
	}
}

// TestDistanceKeepsInterval checks that time in the network does not count as Kea's time.
func TestDistanceKeepsInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.putReservations(10)
		d := startDistant(fx, time.Second, time.Millisecond)
		every := fx.set.All()[0].loop.snapshots.every()
		if st := fx.set.Servers()[0]; every != fx.config.Interval || st.SnapshotInterval != 0 {
			t.Errorf("with a distant Kea, the interval is %s and the status has %s, want %s and 0",
				every, st.SnapshotInterval, fx.config.Interval)
		}

		d.mu.Lock()
		d.takes = 2 * time.Second
		d.mu.Unlock()
		fx.keas[0].PutReservation(kea.TargetMemory, machine(10))
		fx.advance(time.Minute + 30*time.Second)
		every = fx.set.All()[0].loop.snapshots.every()
		if st := fx.set.Servers()[0]; every <= 2*fx.config.Interval || st.SnapshotInterval != every.Round(intervalPrecision) {
			t.Errorf("with a slow Kea, the interval is %s and the status has %s, want a longer interval in both",
				every, st.SnapshotInterval)
		}
	})
}
