// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/servers"
)

const (
	loggedMAC = "02:00:00:00:00:01"
	restarted = "Kea server restarted or reloaded its configuration server=kea1"
)

// line returns a log line about the reservation of ns/a. A generation of 0 is omitted.
func line(msg, operation, names, address string, generation int, cause string, changes ...string) string {
	text := fmt.Sprintf("%s kind=KeaReservation resource=ns/a operation=%s servers=[%s] address=%s hwAddress=%s",
		msg, operation, names, address, loggedMAC)
	if generation != 0 {
		text += fmt.Sprintf(" generation=%d", generation)
	}
	return fmt.Sprintf("%s cause=%s changes=%v", text, cause, changes)
}

func changed(operation, names, address string, generation int, cause string, changes ...string) string {
	return line("Changed Kea", operation, names, address, generation, cause, changes...)
}

// added and removed return the changes for a reservation in memory that has only an address.
func added(address string) string {
	return fmt.Sprintf(`store: "" to "memory, subnet-id 1" ip-address: "" to %q`, address)
}

func removed(address string) string {
	return fmt.Sprintf(`store: "memory, subnet-id 1" to "" ip-address: %q to ""`, address)
}

func newLoggingFixture(t *testing.T) (*fixture, *logstest.Recorder) {
	fx := newFixture(t)
	log := &logstest.Recorder{}
	fx.config.Log = log
	t.Cleanup(fx.stop)
	return fx, log
}

func TestLog(t *testing.T) {
	const (
		first, second = "10.64.0.10", "10.64.0.11"
		want          = "want a " + loggedMAC + " "
		moved         = `ip-address: "10.64.0.10" to "10.64.0.11"`
	)
	cases := map[string]struct {
		release servers.Release
		// The lines of the steps in given are ignored.
		given, steps []string
		lines        []string
	}{
		"LifeCycle": {
			given: []string{"config servers=2", "start"},
			steps: []string{want + first, "tick 1m", want + second, "kea restart", "tick 1m", "delete a"},
			lines: []string{
				changed("create", "kea1 kea2", first, 1, "spec", added(first)),
				changed("update", "kea1 kea2", second, 2, "spec", moved),
				restarted,
				changed("restore", "kea1", second, 2, "restore", added(second)),
				changed("delete", "kea1 kea2", second, 3, "deletion", removed(second)),
			},
		},
		"DriftThatDiffersByServer": {
			given: []string{"config servers=2", "start", want + first + " hostname=a"},
			steps: []string{
				"kea put memory " + loggedMAC + " " + first + " hostname=x owner=a site=secret",
				"kea2 put memory " + loggedMAC + " " + first + " hostname=y owner=a",
				"tick 1m",
			},
			lines: []string{changed("update", "kea1 kea2", first, 1, "drift", `hostname: "x" to "a" on kea1`, `hostname: "y" to "a" on kea2`)},
		},
		"GenerationThatWasBlocked": {
			given: []string{"kea put memory 02:00:00:00:00:02 " + second, "start", want + first, want + second},
			steps: []string{"kea del memory 02:00:00:00:00:02", "tick 1m"},
			lines: []string{changed("update", "kea1", second, 2, "spec", moved)},
		},
		"PinnedLease": {
			given: []string{"start", want},
			steps: []string{"kea lease " + loggedMAC + " " + first, "tick 1m"},
			lines: []string{changed("create", "kea1", first, 1, "lease", added(first))},
		},
		"RestoreOfNewGeneration": {
			given: []string{"start", want + first, "kea fail any Refuse", "tick 1m", want + second, "kea restart"},
			steps: []string{"kea heal", "tick 1m"},
			lines: []string{restarted, changed("restore", "kea1", second, 2, "spec", added(second))},
		},
		"SecretOption": {
			given: []string{"config option-def=224", "start", want + first},
			steps: []string{want + first + " option=224:secret option=6:10.0.0.1"},
			lines: []string{changed("update", "kea1", first, 2, "spec", `option 224: "" to "(hidden)"`, `option 6: "" to "10.0.0.1"`)},
		},
		"OneServerRefuses": {
			given: []string{"config servers=2", "start", "kea2 fail reservation-add Reject"},
			steps: []string{want + first},
			lines: []string{changed("create", "kea1", first, 1, "spec", added(first))},
		},
		"ServerStopsAnswering": {
			given: []string{"start", "meanwhile reservation-add kea fail any Refuse"},
			steps: []string{want + first},
			lines: []string{line("Kea did not confirm a change", "create", "kea1", first, 1, "spec", added(first))},
		},
		"UpdateLosesReservation": {
			given: []string{"start", want + first, "meanwhile reservation-update kea put memory 02:00:00:00:00:02 " + second},
			steps: []string{want + second},
			lines: []string{
				changed("update", "kea1", first, 2, "spec", removed(first)),
				changed("rollback", "kea1", first, 2, "spec", added(first)),
			},
		},
		"WithdrawnAddress": {
			given: []string{"config not-unique", "start", "meanwhile reservation-add kea put memory 02:00:00:00:00:02 " + first},
			steps: []string{want + first},
			lines: []string{
				changed("create", "kea1", first, 1, "spec", added(first)),
				changed("rollback", "kea1", first, 1, "spec", removed(first)),
			},
		},
		"HoldAndEndedLease": {
			release: servers.Release{Delay: 10 * time.Minute, ExpireLease: true},
			given:   []string{"kea lease " + loggedMAC + " " + first, "start", want + first},
			steps:   []string{"delete a", "tick 11m", maintainHeld},
			lines: []string{
				changed("hold", "kea1", first, 2, "deletion"),
				changed("end-lease", "kea1", first, 0, "deletion", `expire: "2000-01-01T01:00:00Z" to ""`),
				changed("delete", "kea1", first, 0, "deletion", removed(first)),
			},
		},
		"RestoredHold": {
			release: servers.Release{Delay: time.Hour},
			given:   []string{"start", want + first, "delete a", "kea restart", "tick 1m"},
			steps:   []string{maintainHeld},
			lines:   []string{changed("restore", "kea1", first, 0, "restore", added(first))},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx, log := newLoggingFixture(t)
				fx.config.Release = tc.release
				for _, step := range tc.given {
					fx.step(step)
				}
				log.Reset()
				for _, step := range tc.steps {
					runLoggedStep(fx, step)
				}
				log.Expect(t, tc.lines...)
			})
		})
	}
}

// maintainHeld is a step that stands in for the provider's loop over held reservations.
const maintainHeld = "maintain held"

func runLoggedStep(fx *fixture, step string) {
	if step != maintainHeld {
		fx.step(step)
		return
	}
	fx.must(apply.MaintainHeld(fx.ctx, fx.set, decide.Others{
		HasSuccessor: func(string, uint32, kea.Identifier) bool { return false },
		NamesDevice:  func(kea.Identifier) bool { return false },
	}))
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
				for _, step := range []string{"start", "want a " + loggedMAC + " 10.64.0.10 import", "tick 1m", "kea restart", "tick 1m"} {
					fx.step(step)
				}
				var adopted, restored []string
				if database != nil {
					adopted = []string{`store: "memory, subnet-id 1" to "database, subnet-id 1"`}
					restored = []string{removed("10.64.0.10")} // The copy from the file hides the database.
				}
				log.Expect(t,
					changed("adopt", "kea1", "10.64.0.10", 1, "spec", adopted...),
					restarted,
					changed("restore", "kea1", "10.64.0.10", 1, "restore", restored...),
				)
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
