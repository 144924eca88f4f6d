// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"net/http"
	"sync"
	"syscall"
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

// TestCorrectedURL lets the URL of one server reach the other server for a while, as a wrong DNS record does.
func TestCorrectedURL(t *testing.T) {
	cases := map[string]struct {
		misdirected int
		// corrected returns what the URL reaches after the correction.
		corrected func(*fixture) http.RoundTripper
	}{
		"SecondServer": {1, func(fx *fixture) http.RoundTripper { return fx.keas[1] }},
		"SecondServerRestarted": {1, func(fx *fixture) http.RoundTripper {
			fx.keas[1].Restart()
			return fx.keas[1]
		}},
		"FirstServer":        {0, func(fx *fixture) http.RoundTripper { return fx.keas[0] }},
		"FirstServerStopped": {0, func(*fixture) http.RoundTripper { return stoppedServer{} }},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 2)
				fx.keas[1].StartTogetherWith(fx.keas[0])
				route := &changingRoute{to: fx.keas[tc.misdirected]}
				fx.config.Servers[tc.misdirected].Kea.Transport = route
				fx.start()
				fx.advance(fx.config.Interval)
				fx.expectDuplicate(false)

				route.change(fx.keas[1-tc.misdirected])
				fx.advance(2 * fx.config.Interval)
				fx.expectDuplicate(true)

				route.change(tc.corrected(fx))
				fx.advance(2 * fx.config.Interval)
				fx.expectDuplicate(false)
			})
		})
	}
}

// A changingRoute forwards requests to a server that the test can replace.
type changingRoute struct {
	mu sync.Mutex // guards to
	to http.RoundTripper
}

func (r *changingRoute) change(to http.RoundTripper) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.to = to
}

func (r *changingRoute) RoundTrip(request *http.Request) (*http.Response, error) {
	r.mu.Lock()
	to := r.to
	r.mu.Unlock()
	return to.RoundTrip(request)
}

type stoppedServer struct{}

func (stoppedServer) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, syscall.ECONNREFUSED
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
