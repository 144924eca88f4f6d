// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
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
