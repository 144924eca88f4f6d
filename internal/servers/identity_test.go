// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// lateTransport delays every second answer.
type lateTransport struct {
	http.RoundTripper

	by time.Duration
	n  atomic.Int64
}

// RoundTrip implements http.RoundTripper.
func (l *lateTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if l.n.Add(1)%2 == 0 {
		time.Sleep(l.by)
	}
	return resp, err
}

// TestLateAnswers checks that late answers are mistaken neither for a restart nor for another
// process, although they make Kea's start time uncertain.
func TestLateAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t, 1)
		fx.config.Servers[0].Kea.Transport = &lateTransport{RoundTripper: fx.config.Servers[0].Kea.Transport, by: 5 * time.Second}
		fx.start()
		time.Sleep(time.Minute)
		since := fx.set.Servers()[0].Since
		time.Sleep(10 * time.Minute)
		if st := fx.set.Servers()[0]; st.State != Up || !st.Since.Equal(since) {
			t.Errorf("the server is %s since %s, and was Up since %s: %v", st.State, st.Since, since, st.Err)
		}
	})
}
