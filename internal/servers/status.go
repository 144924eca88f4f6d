// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// ServerStatus is the status of a server, as its provider configuration reports it.
type ServerStatus struct {
	Name    string
	Version string
	// Storage is where reservations are written, or "" until that is known.
	Storage kea.Target
	// HA lists the server's high-availability relationships, and HAState is the state of the first.
	// Both are empty without the hook library.
	HAState string
	HA      []kea.HAStatus
	// State is the server's availability, and Since is when it last became usable or unusable. A
	// Suspect server is reported as Up.
	State Health
	Since time.Time
	// Initial means that the server is still in its first state since the set was created, so it
	// may have been in that state before Since. A server that was added later is not Initial.
	Initial bool
	// LastRead is when the latest successful snapshot began, or zero. Reservations is the number of
	// host reservations in that snapshot.
	LastRead     time.Time
	Reservations int
	// MissingHooks lists the required hook libraries that the server does not load.
	MissingHooks []string
	// Warnings describe harmful settings in Kea, and checks that were not possible.
	Warnings []string
	// Err is why the server is unusable. It is nil if State is Up.
	Err error
	// SubnetsErr is ErrSubnetsLost while the server lists none of its former subnets, and nil
	// otherwise. The server remains usable.
	SubnetsErr error
	// SaveErr is why Kea's configuration file cannot be saved. It is nil after a successful save,
	// and without Config.Persist.
	SaveErr error
}

func (s *Server) currentStatus() ServerStatus {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.status
}

// newAnnouncements limits status announcements, because each causes a write to the API server and a
// server may report something new all the time. The burst of ten covers any outage and recovery.
// After that, one announcement is allowed every five seconds.
func newAnnouncements() *rate.Limiter { return rate.NewLimiter(rate.Every(5*time.Second), 10) }

// steady returns last if next differs from it only in the numbers of Kea's answer, such as times.
// Otherwise it returns next.
func steady(last, next error) error {
	var rejected *kea.RejectedError
	var malformed *kea.MalformedError
	if (errors.As(next, &rejected) || errors.As(next, &malformed)) && letters(text(last)) == letters(text(next)) {
		return last
	}
	return next
}

// letters returns the letters of a text.
func letters(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return r
		}
		return -1
	}, s)
}

// updateStatus calls update with s.mu held, and announces the status if it differs from the last
// announced status.
func (s *Server) updateStatus(update func(*ServerStatus)) {
	s.mu.Lock()
	before := s.status
	update(&s.status)
	s.status.Err, s.status.SaveErr = steady(before.Err, s.status.Err), steady(before.SaveErr, s.status.SaveErr)
	s.status.State, s.status.Since, s.status.Initial = reported(s.health.state), s.health.since, !s.health.changed
	changed := !sameStatus(s.announced, s.status) && s.announcements.Allow()
	if changed {
		s.announced = s.status
	}
	s.mu.Unlock()
	if changed {
		s.Notify(mirror.Changes{Servers: true})
	}
}

// sameStatus reports whether two statuses are equal. It ignores LastRead, which changes with every
// snapshot.
func sameStatus(a, b ServerStatus) bool {
	return a.Version == b.Version && a.Storage == b.Storage && slices.Equal(a.HA, b.HA) && slices.Equal(a.MissingHooks, b.MissingHooks) &&
		a.State == b.State && a.Since.Equal(b.Since) && a.Reservations == b.Reservations &&
		slices.Equal(a.Warnings, b.Warnings) && text(a.Err) == text(b.Err) && text(a.SubnetsErr) == text(b.SubnetsErr) && text(a.SaveErr) == text(b.SaveErr)
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// reported returns the state to report. Suspect is reported as Up, because the next heartbeat
// resolves it within moments.
func reported(h Health) Health {
	if h == Suspect {
		return Up
	}
	return h
}

// failed records why the server is unusable. If the server changes between unreachable and
// reachable but unusable, the resources that wait for it are enqueued. Other resources keep their
// last observed state.
func (s *Server) failed(err error) {
	var before, now *kea.UnreachableError
	var waited bool
	s.updateStatus(func(st *ServerStatus) {
		s.health.failed(time.Now(), s.interval())
		waited = st.Err != nil && errors.As(st.Err, &before) != errors.As(err, &now)
		st.Err = err
	})
	if waited {
		s.Notify(s.takeOnReturn())
	}
}

// recovered records a successful snapshot, and reports whether the server was unusable before.
func (s *Server) recovered() (returned bool) {
	lastRead, reservations := s.mirror.LastSnapshot(s.Name), s.mirror.Reservations(s.Name)
	s.updateStatus(func(st *ServerStatus) {
		returned = !s.health.serves()
		s.health.read(time.Now())
		st.Err = nil
		st.LastRead, st.Reservations = lastRead, reservations
	})
	return returned
}
