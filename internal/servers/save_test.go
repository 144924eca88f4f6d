// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// idleRestartHandler restores nothing. A set saves only if it has a restart handler.
type idleRestartHandler struct{}

func (idleRestartHandler) BeforeSnapshot(_ context.Context, listed []kea.Subnet, _ bool) ([]kea.Subnet, error) {
	return listed, nil
}
func (idleRestartHandler) AfterRestart(context.Context, *mirror.Snapshot) error { return nil }
func (idleRestartHandler) NeedsSave() bool                                      { return false }

func persist(c *Config) {
	c.Persist = true
	c.RestartHandlers = []NewRestartHandler{func(*Server) RestartHandler { return idleRestartHandler{} }}
}

// TestSaveDuringChanges writes a reservation every 3 seconds for an hour.
func TestSaveDuringChanges(t *testing.T) {
	const gap, period = 3 * time.Second, time.Hour
	for name, tc := range map[string]struct {
		takes, stall, savedWithin time.Duration
	}{
		"1000Reservations":  {takes: 50 * time.Millisecond, savedWithin: 12 * time.Second},
		"50000Reservations": {takes: 2500 * time.Millisecond, savedWithin: 135 * time.Second},
		"OneStall":          {takes: 50 * time.Millisecond, stall: 5 * time.Second, savedWithin: 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx, transport := startScripted(t, persist, func(command string, n int) string {
					if command != "config-write" {
						return ""
					}
					time.Sleep(tc.takes)
					if n == 10 {
						time.Sleep(tc.stall)
					}
					return ""
				})
				s := fx.set.All()[0]
				keyOf := func(i int) mirror.Key { return mirror.Key{SubnetID: 1, ID: machine(i).Identifier} }
				for i := range int(period / gap) {
					s.MarkUnsaved(kea.TargetMemory, keyOf(i), nil)
					if due := i - int(tc.savedWithin/gap); due >= 0 && !s.IsSaved(keyOf(due)) {
						t.Fatalf("change %d is not saved after %s", due, tc.savedWithin)
					}
					fx.advance(gap)
				}
				busy := time.Duration(transport.commands("config-write")) * tc.takes
				if share := 100 * busy.Seconds() / period.Seconds(); share > 2.1 {
					t.Errorf("saves took %.1f%% of Kea's time, want about 2%% at most", share)
				}
			})
		})
	}
}

// TestSaveAfterRestart checks that the pause after slow saves ends when Kea loads another configuration.
func TestSaveAfterRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, _ := startScripted(t, persist, func(command string, n int) string {
			if command != "config-write" || n > 2 {
				return ""
			}
			time.Sleep(10 * time.Second)
			return `[{"result": 1, "text": "the disk is full"}]`
		})
		fx.set.All()[0].MarkUnsaved(kea.TargetMemory, mirror.Key{SubnetID: 1, ID: machine(0).Identifier}, nil)
		fx.advance(3 * time.Minute)
		if fx.set.Servers()[0].SaveErr == nil {
			t.Fatal("a third save has followed the slow saves without a pause")
		}
		fx.keas[0].Restart()
		fx.advance(30 * time.Second)
		if err := fx.set.Servers()[0].SaveErr; err != nil {
			t.Errorf("after the restart, the status still reports: %v", err)
		}
	})
}

// TestSaveWithReservationOutsideSubnet checks that Kea's file is saved only after the correction, although deleting a
// reservation does not make a snapshot read the configuration again.
func TestSaveWithReservationOutsideSubnet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, transport := startScripted(t, persist, func(string, int) string { return "" })
		outside := machine(1)
		outside.IPAddress = netip.MustParseAddr("10.65.0.1")
		fx.keas[0].PutReservation(kea.TargetMemory, outside)
		fx.keas[0].KeepInFile()
		fx.keas[0].Reload() // The next snapshot reads the configuration with the reservation.
		fx.advance(fx.config.Interval)
		fx.set.All()[0].MarkUnsaved(kea.TargetMemory, mirror.Key{SubnetID: 1, ID: machine(0).Identifier}, nil)
		for range 10 {
			fx.advance(fx.config.Interval)
			const want = "the reserved address 10.65.0.1 is outside its subnet 10.64.0.0/16"
			if err := fx.set.Servers()[0].SaveErr; err == nil || !strings.Contains(err.Error(), want) {
				t.Fatalf("got the error %v, want %q", err, want)
			}
		}
		if saves := transport.commands("config-write"); saves != 0 {
			t.Fatalf("got %d saves before the correction, want none", saves)
		}

		fx.keas[0].DropReservation(kea.TargetMemory, outside)
		for range 10 {
			fx.advance(fx.config.Interval)
			err := fx.set.Servers()[0].SaveErr
			if saves := transport.commands("config-write"); saves != 1 || err != nil {
				t.Fatalf("after the correction: got %d saves and the error %v, want one save", saves, err)
			}
		}
	})
}
