// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// slow makes Kea take its time for each command, and counts how many are sent at a time.
type slow struct {
	http.RoundTripper

	takes time.Duration
	// one has room for the command that Kea works on.
	one chan struct{}

	mu         sync.Mutex // guards what follows
	sent, most int
}

// RoundTrip sends a command when those before it are done.
func (s *slow) RoundTrip(r *http.Request) (*http.Response, error) {
	s.count(1)
	defer s.count(-1)
	select {
	case s.one <- struct{}{}:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	defer func() { <-s.one }()
	select {
	case <-time.After(s.takes):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	return s.RoundTripper.RoundTrip(r)
}

func (s *slow) count(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sent += n
	s.most = max(s.most, s.sent)
}

// TestSlowKea checks that a slow Kea is not mistaken for a hanging Kea, however many callers there
// are, and that every caller is served.
func TestSlowKea(t *testing.T) {
	const workers, timeout = 16, 10 * time.Second
	for _, takes := range []time.Duration{800 * time.Millisecond, 2 * time.Second} {
		t.Run(takes.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				k := &slow{RoundTripper: fx.config.Servers[0].Kea.Transport, takes: takes, one: make(chan struct{}, 1)}
				fx.config.Servers[0].Kea.Transport = k
				fx.config.Servers[0].Kea.Timeout = timeout
				fx.start()
				time.Sleep(time.Minute)
				since := fx.set.Servers()[0].Since

				var all sync.WaitGroup
				for i := range workers {
					all.Go(func() { applyOne(t, fx.set.All()[0], i) })
				}
				all.Wait()
				if st := fx.set.Servers()[0]; st.Err != nil || !st.Since.Equal(since) {
					t.Errorf("the server is %s since %s: %v", st.State, st.Since, st.Err)
				}
				if got := len(fx.keas[0].Reservations(kea.TargetMemory)); got != workers {
					t.Errorf("Kea has %d reservations, want %d", got, workers)
				}
				if k.most > 4 {
					t.Errorf("%d commands were sent at a time, want 4 at most", k.most)
				}
			})
		})
	}
}

// applyOne adds a reservation and reads it back, as a controller does.
func applyOne(t *testing.T, s *Server, i int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	r := machine(i)
	err := s.Client().AddReservation(ctx, kea.TargetMemory, r)
	if err == nil {
		_, err = s.FetchHost(ctx, kea.Store{Server: s.Name, Place: kea.TargetMemory}, mirror.Key{SubnetID: 1, ID: r.Identifier})
	}
	if err != nil {
		t.Errorf("%s: %v", r.Identifier, err)
	}
}
