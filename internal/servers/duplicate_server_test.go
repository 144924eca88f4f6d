// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"testing"
	"testing/synctest"
)

// TestDuplicateServer checks which two URLs count as one Kea process: in one provider configuration, in two
// configurations, and for the commands.
func TestDuplicateServer(t *testing.T) {
	cases := map[string]struct {
		prepare func(*fixture)
		same    bool
	}{
		"SamePID":       {prepare: func(*fixture) {}}, // As in two containers.
		"SameStartTime": {prepare: func(fx *fixture) { fx.keas[1].StartTogetherWith(fx.keas[0]) }},
		"SameProcess": {
			prepare: func(fx *fixture) { fx.config.Servers[1].Kea.Transport = fx.keas[0] },
			same:    true,
		},
	}
	for name, tc := range cases {
		runWithFixture := func(name string, test func(*fixture)) {
			t.Run(name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fx := newFixture(t, 2)
					tc.prepare(fx)
					test(fx)
				})
			})
		}
		runWithFixture(name+"/OneConfiguration", func(fx *fixture) {
			fx.start()
			fx.advance(fx.config.Interval)
			fx.expectDuplicate(tc.same)

			fx.keas[0].Restart()
			fx.advance(2 * fx.config.Interval)
			fx.expectDuplicate(tc.same)
		})
		runWithFixture(name+"/TwoConfigurations", func(fx *fixture) {
			second := fx.config
			second.Servers = fx.config.Servers[1:]
			fx.config.Servers = fx.config.Servers[:1]
			other := run(fx.t, second)
			fx.start()
			if fx.set.Shares(other) != tc.same || fx.set.Covers(other) != tc.same {
				fx.t.Errorf("Shares is %t and Covers is %t, want %t", fx.set.Shares(other), fx.set.Covers(other), tc.same)
			}
		})
		runWithFixture(name+"/ReadOnce", func(fx *fixture) {
			fx.readOnce(nil)
			fx.expectDuplicate(tc.same)
		})
	}
}

// expectDuplicate checks that the second server is reported as the same process as the first, or else is used.
func (fx *fixture) expectDuplicate(want bool) {
	fx.t.Helper()
	err := fx.set.Servers()[1].Err
	_, reported := errors.AsType[*sameServerError](err)
	if reported != want || (err == nil) == want {
		fx.t.Errorf("the second server has the error %v, want a duplicate: %t", err, want)
	}
}
