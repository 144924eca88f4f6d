// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestOneServerTwice checks that a server that the configuration lists twice is used once, and that its second
// name has an error. Its reservations do not conflict with themselves, and are deleted with their resources.
func TestOneServerTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t)
		fx.startKeas()
		again := fx.config.Servers[0].Kea
		again.URL = "http://localhost:8000"
		fx.config.Servers = append(fx.config.Servers, servers.ServerConfig{Name: "again", Kea: again})
		fx.start()
		defer fx.stop()
		fx.tick(fx.config.Interval) // The first reads are concurrent, so only the next heartbeat detects the duplicate.
		if err := fx.set.Servers()[1].Err; err == nil || !strings.Contains(err.Error(), "the same kea-dhcp4 process as server kea1") {
			t.Errorf("the second name: %v", err)
		}
		fx.step("want vm01 " + mac + " 10.64.0.50")
		fx.tick(2 * fx.config.Interval)
		// The state of the second name depends on which name was read first.
		if got := fx.state("vm01"); !strings.HasPrefix(got, "Reserved 10.64.0.50 (again is ") {
			t.Errorf("the resource is %q, want it Reserved and without the second name", got)
		}
		if got := fx.kea.Commands()["reservation-add"]; got != 1 {
			t.Errorf("%d reservation-add, want 1", got)
		}
		fx.step("remove again")
		fx.step("delete vm01")
		if got := fx.kea.Reservations(kea.TargetMemory); len(got) > 0 {
			t.Errorf("Kea has %+v", got)
		}
	})
}
