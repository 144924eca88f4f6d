// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestInitial: a server is as it was found until it begins to serve or ceases to; one that was added
// later never is.
func TestInitial(t *testing.T) {
	type seen struct {
		state   servers.Health
		initial bool
	}
	down := func(fx *fixture) { fx.kea.Fail(keatest.Fault{Kind: keatest.Refuse}) }
	up := func(fx *fixture) { fx.kea.ClearFaults() }
	unreadable := func(fx *fixture) {
		fx.kea.ClearFaults()
		fx.kea.Fail(keatest.Fault{Command: "reservation-get-page", Kind: keatest.Reject})
	}
	cases := map[string]struct {
		reason string
		before func(*fixture)
		steps  []func(*fixture)
		want   []seen
	}{
		"Up":   {"It serves from the beginning.", up, []func(*fixture){down, up}, []seen{{servers.Up, true}, {servers.Down, false}, {servers.Up, false}}},
		"Down": {"It does not serve at the beginning.", down, []func(*fixture){unreadable, up}, []seen{{servers.Down, true}, {servers.Down, true}, {servers.Up, false}}},
		"Added": {"Another one with its name was there before.", up, []func(*fixture){func(fx *fixture) {
			fx.config.Servers[0].Kea.URL = "http://other:8000"
			fx.reconfigure()
		}}, []seen{{servers.Up, true}, {servers.Up, false}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				fx.startKeas()
				tc.before(fx)
				fx.start()
				defer fx.stop()
				for i, want := range tc.want {
					if i > 0 {
						tc.steps[i-1](fx)
					}
					fx.tick(10 * time.Minute)
					st := fx.set.Servers()[0]
					if got := (seen{st.State, st.Initial}); got != want {
						t.Errorf("%s\nafter %d steps: %+v, want %+v", tc.reason, i, got, want)
					}
				}
			})
		})
	}
}
