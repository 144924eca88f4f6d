// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestInitial checks that a status is Initial until the server first becomes usable or unusable, and
// never for a server that was added later.
func TestInitial(t *testing.T) {
	type seen struct {
		state   Health
		initial bool
	}
	down := func(fx *fixture) { fx.keas[0].Fail(keatest.Fault{Kind: keatest.Refuse}) }
	up := func(fx *fixture) { fx.keas[0].ClearFaults() }
	unreadable := func(fx *fixture) {
		fx.keas[0].ClearFaults()
		fx.keas[0].Fail(keatest.Fault{Command: "reservation-get-page", Kind: keatest.Reject})
	}
	cases := map[string]struct {
		reason string
		before func(*fixture)
		steps  []func(*fixture)
		want   []seen
	}{
		"Up":   {"The status of a server that starts Up is Initial until the server goes Down.", up, []func(*fixture){down, up}, []seen{{Up, true}, {Down, false}, {Up, false}}},
		"Down": {"The status of a server that starts Down is Initial until the server comes Up.", down, []func(*fixture){unreadable, up}, []seen{{Down, true}, {Down, true}, {Up, false}}},
		"Added": {"The status of a server that replaces another server is not Initial.", up, []func(*fixture){func(fx *fixture) {
			fx.config.Servers[0].Kea.URL = "http://other:8000"
			if _, err := fx.set.Reconfigure(fx.config); err != nil {
				fx.t.Fatal(err)
			}
		}}, []seen{{Up, true}, {Up, false}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				tc.before(fx)
				fx.start()
				for i, want := range tc.want {
					if i > 0 {
						tc.steps[i-1](fx)
					}
					fx.advance(10 * time.Minute)
					st := fx.set.Servers()[0]
					if got := (seen{st.State, st.Initial}); got != want {
						t.Errorf("%s\nafter %d steps: %+v, want %+v", tc.reason, i, got, want)
					}
				}
			})
		})
	}
}

// TestTrackUnavailable checks that a caller learns whether servers are unavailable, and that its
// topics are notified when a server returns.
func TestTrackUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 2)
		fx.start()
		fx.takeNotified()
		check := func(when string, wantSome, wantAll bool) {
			t.Helper()
			if some, all := fx.set.TrackUnavailable("id/a", "ip/b"); some != wantSome || all != wantAll {
				t.Errorf("%s: TrackUnavailable(...): some %t, all %t, want %t, %t", when, some, all, wantSome, wantAll)
			}
		}
		check("both serve", false, false)
		fx.keas[1].Fail(keatest.Fault{Kind: keatest.Refuse})
		fx.advance(fx.config.Interval)
		check("one serves", true, false)
		fx.keas[0].Fail(keatest.Fault{Kind: keatest.Refuse})
		fx.advance(fx.config.Interval)
		check("none serves", true, true)
		for _, k := range fx.keas {
			k.ClearFaults()
		}
		fx.advance(2 * fx.config.Interval)
		check("both serve again", false, false)
		if diff := cmp.Diff(mirror.TopicsChanged("id/a", "ip/b").Topics, fx.takeNotified().Topics); diff != "" {
			t.Errorf("Enqueued: -want, +got:\n%s", diff)
		}
	})
}
