// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"maps"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestHealthEnqueues checks that a server that returns from an outage enqueues only the devices that could not
// be served during the outage.
func TestHealthEnqueues(t *testing.T) {
	const reserved = 20
	for name, tc := range map[string]struct {
		reason string
		config string
		fault  string
	}{
		"Unreachable": {"When an unreachable server recovers, only the device added during the outage is enqueued.", "servers=1", "kea fail any Refuse"},
		"Hanging":     {"When a hanging server recovers, only the device added during the outage is enqueued.", "servers=1", "kea fail any Hang"},
		"OneOfTwo":    {"When one of two servers recovers, only the device added during the outage is enqueued.", "servers=2", "kea2 fail any Refuse"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				var enqueued mirror.Changes
				notify := fx.config.Notify
				fx.config.Notify = func(c mirror.Changes) {
					notify(c)
					fx.mu.Lock()
					defer fx.mu.Unlock()
					enqueued.Merge(c)
				}
				fx.step("config " + tc.config)
				fx.start()
				defer fx.stop()
				for i := range reserved {
					hw, ip := machine(i)
					fx.step("want m" + strconv.Itoa(i) + " " + hw.Value + " " + ip)
				}
				fx.tick(fx.config.Interval)
				fx.mu.Lock()
				enqueued = mirror.Changes{}
				fx.mu.Unlock()
				fx.step(tc.fault)
				fx.tick(fx.config.Interval)
				hw, ip := machine(reserved)
				fx.step("want late " + hw.Value + " " + ip)
				fx.tick(fx.config.Interval)
				for _, k := range fx.keas {
					k.ClearFaults()
				}
				fx.tick(2 * fx.config.Interval)
				if state := fx.state("late"); state != "Reserved "+ip {
					t.Errorf("%s The resource that came meanwhile is %q", tc.reason, state)
				}
				fx.mu.Lock()
				defer fx.mu.Unlock()
				maps.DeleteFunc(enqueued.Topics, func(t mirror.Topic, _ string) bool { return strings.HasPrefix(string(t), "ip/") })
				enqueued.Servers = false
				if diff := cmp.Diff(mirror.TopicsChanged(mirror.DeviceTopic(hw)), enqueued); diff != "" {
					t.Errorf("%s Enqueued: -want, +got:\n%s", tc.reason, diff)
				}
			})
		})
	}
}
