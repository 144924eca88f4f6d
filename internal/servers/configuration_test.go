// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSlowConfiguration checks that config-get may take longer than other commands.
func TestSlowConfiguration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, _ := startScripted(t, func(*Config) {}, func(command string, _ int) string {
			if command == "config-get" {
				time.Sleep(2 * kea.DefaultTimeout)
			}
			return ""
		})
		fx.advance(3 * kea.DefaultTimeout)
		if fx.set.Mirror.Settings("kea1").Configuration == nil {
			t.Errorf("the configuration is unknown: %v", fx.set.Servers()[0].Err)
		}
	})
}

// TestConfigurationTimesOut checks that config-get, which pauses DHCP, is rarely repeated after timeouts.
func TestConfigurationTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.keas[0].Fail(keatest.Fault{Command: "config-get", Kind: keatest.Hang})
		fx.start()
		fx.advance(10 * time.Minute)
		if sent := fx.keas[0].Commands(); sent["config-get"] != 2 || sent["subnet4-list"] != 2 {
			t.Errorf("want two snapshots in 10 minutes, got the commands %v", sent)
		}
		if err := fx.set.Servers()[0].Err; !strings.Contains(text(err), "raise spec.timeout") {
			t.Errorf("the server's error has no remedy: %v", err)
		}
		fx.keas[0].ClearFaults()
		fx.advance(5 * time.Minute)
		if status := fx.set.Servers()[0]; status.State != Up {
			t.Errorf("the server is %s after the fault: %v", status.State, status.Err)
		}
	})
}

// TestConfigurationAnswerIsLost checks that a single timeout causes no pause, because a restore may be waiting.
func TestConfigurationAnswerIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.keas[0].Fail(keatest.Fault{Command: "config-get", Kind: keatest.Hang, Times: 1})
		began := time.Now()
		fx.start()
		const timeoutAndHeartbeat = 3*kea.DefaultTimeout + 5*time.Second
		fx.advance(timeoutAndHeartbeat - time.Since(began))
		if status := fx.set.Servers()[0]; status.State != Up {
			t.Errorf("the server is %s after %s: %v", status.State, timeoutAndHeartbeat, status.Err)
		}
	})
}

func TestConfigurationTooLarge(t *testing.T) {
	skipIfShort(t)
	synctest.Test(t, func(t *testing.T) {
		fx, transport := startScripted(t, persist, func(command string, _ int) string {
			if command == "config-get" {
				return `[{"arguments": {"Dhcp4": {` + strings.Repeat(" ", kea.MaxConfiguration) + `}}, "result": 0}]`
			}
			return ""
		})
		fx.set.All()[0].MarkUnsaved(kea.TargetMemory, mirror.Key{SubnetID: 1, ID: machine(0).Identifier}, nil)
		fx.advance(5 * time.Minute)
		status := fx.set.Servers()[0]
		if !status.Serves() || !strings.Contains(text(status.LimitErr), "to a hosts-database") {
			t.Errorf("want a usable server whose problem has a remedy, got %+v", status)
		}
		if sent := transport.commands("config-get"); sent != 1 {
			t.Errorf("config-get was sent %d times, want once", sent)
		}
	})
}
