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

// slowTransport delays each command as a busy Kea does, and counts the concurrent commands.
type slowTransport struct {
	http.RoundTripper

	takes time.Duration
	// executing is a semaphore, because Kea executes one command at a time.
	executing chan struct{}

	mu                     sync.Mutex // guards the fields below
	inFlight, mostInFlight int
}

// RoundTrip sends a command after the earlier commands have been answered.
func (s *slowTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	s.count(1)
	defer s.count(-1)
	select {
	case s.executing <- struct{}{}:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	defer func() { <-s.executing }()
	select {
	case <-time.After(s.takes):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	return s.RoundTripper.RoundTrip(r)
}

func (s *slowTransport) count(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inFlight += n
	s.mostInFlight = max(s.mostInFlight, s.inFlight)
}

// TestSlowKea checks that a slow Kea is not mistaken for a hanging Kea, however many callers there
// are, and that every caller is served.
func TestSlowKea(t *testing.T) {
	const workers, timeout = 16, 10 * time.Second
	for _, takes := range []time.Duration{800 * time.Millisecond, 2 * time.Second} {
		t.Run(takes.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, 1)
				k := &slowTransport{RoundTripper: fx.config.Servers[0].Kea.Transport, takes: takes, executing: make(chan struct{}, 1)}
				fx.config.Servers[0].Kea.Transport = k
				fx.config.Servers[0].Kea.Timeout = timeout
				fx.start()
				time.Sleep(time.Minute)
				since := fx.set.Servers()[0].Since

				var all sync.WaitGroup
				for i := range workers {
					all.Go(func() { addAndReadBack(t, fx.set.All()[0], i) })
				}
				all.Wait()
				if st := fx.set.Servers()[0]; st.Err != nil || !st.Since.Equal(since) {
					t.Errorf("the server is %s since %s: %v", st.State, st.Since, st.Err)
				}
				if got := len(fx.keas[0].Reservations(kea.TargetMemory)); got != workers {
					t.Errorf("Kea has %d reservations, want %d", got, workers)
				}
				if k.mostInFlight > 4 {
					t.Errorf("%d commands were sent at a time, want 4 at most", k.mostInFlight)
				}
			})
		})
	}
}

// addAndReadBack adds a reservation and reads it back, as a controller does.
func addAndReadBack(t *testing.T, s *Server, i int) {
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
