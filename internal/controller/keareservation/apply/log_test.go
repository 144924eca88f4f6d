// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
)

const (
	loggedMAC = "02:00:00:00:00:01"
	restarted = "Kea server restarted or reloaded its configuration server=kea1"
)

// changed returns the log line for a change of the reservation of ns/a.
func changed(operation, names, address string) string {
	return fmt.Sprintf("Changed Kea kind=KeaReservation resource=ns/a operation=%s servers=[%s] address=%s hwAddress=%s",
		operation, names, address, loggedMAC)
}

func newLoggingFixture(t *testing.T) (*fixture, *logstest.Recorder) {
	fx := newFixture(t)
	log := &logstest.Recorder{}
	fx.config.Log = log
	t.Cleanup(fx.stop)
	return fx, log
}

func TestLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, log := newLoggingFixture(t)
		fx.servers = 2
		for _, step := range []string{
			"start", "want a " + loggedMAC + " 10.64.0.10", "tick 1m", "want a " + loggedMAC + " 10.64.0.11", "kea restart", "tick 1m", "delete a",
		} {
			fx.step(step)
		}
		log.Expect(t,
			changed("create", "kea1 kea2", "10.64.0.10"),
			changed("update", "kea1 kea2", "10.64.0.11"),
			restarted,
			changed("restore", "kea1", "10.64.0.11"),
			changed("delete", "kea1 kea2", "10.64.0.11"),
		)
	})
}

// TestLogAdoption checks that a reservation from Kea's configuration file is adopted only once,
// although every restart brings it back without the ownership marker.
func TestLogAdoption(t *testing.T) {
	for name, database := range map[string]*keatest.Database{"Memory": nil, "MovedToDatabase": keatest.NewDatabase()} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx, log := newLoggingFixture(t)
				fx.options.Database = database
				fx.startKeas()
				fx.kea.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:   1,
					Identifier: kea.HWAddress(loggedMAC),
					IPAddress:  netip.MustParseAddr("10.64.0.10"),
				})
				fx.kea.KeepInFile()
				for _, step := range []string{"start", "want a " + loggedMAC + " 10.64.0.10", "tick 1m", "kea restart", "tick 1m"} {
					fx.step(step)
				}
				log.Expect(t, changed("adopt", "kea1", "10.64.0.10"), restarted, changed("restore", "kea1", "10.64.0.10"))
			})
		})
	}
}

func TestLogMassRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, log := newLoggingFixture(t)
		fx.start()
		for i := range 50 {
			fx.step(fmt.Sprintf("want vm%d 02:00:00:00:00:%02x 10.64.0.%d", i, i, 10+i))
		}
		for _, step := range []string{"tick 1m", "kea restart", "tick 1m", "tick 1m"} {
			fx.step(step)
		}
		for text, want := range map[string]int{"operation=create": 50, "operation=restore": 11, "Changed Kea (summary) count=40 ": 1} {
			if got := len(log.Lines(text)); got != want {
				t.Errorf("%d lines contain %q, want %d", got, text, want)
			}
		}
	})
}
