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

// ServerStatus is what is reported about a server in the status of its provider configuration.
type ServerStatus struct {
	Name    string
	Version string
	// Storage is where reservations are written; "" until that is known.
	Storage kea.Target
	// HAState is the state of the first of HA, the high-availability relationships that the server
	// takes part in; empty without the hook library.
	HAState string
	HA      []kea.HAStatus
	// State is whether the server serves, and Since is when it began to, or ceased to. A Suspect
	// server is reported as Up.
	State Health
	Since time.Time
	// Initial means that the server has neither begun to serve nor ceased to since the set was
	// opened: it may have been so before Since. A server that was added later is not Initial.
	Initial bool
	// LastRead is when all that the server holds was last read, and Reservations is how many host
	// reservations there were; the zero time if it has not been read yet.
	LastRead     time.Time
	Reservations int
	// MissingHooks are hook libraries that the provider needs and the server does not load.
	MissingHooks []string
	// Warnings say which reservations Kea is configured to ignore, and which checks were not possible.
	Warnings []string
	// Err is why the server cannot be used; nil if State is Up.
	Err error
	// SubnetsErr is ErrSubnetsLost while the server lists none of the subnets that it listed
	// before; nil otherwise. The server can be used.
	SubnetsErr error
	// SaveErr is why reservations in memory could not be saved to Kea's configuration file; nil if
	// they were, or are not to be.
	SaveErr error
}

func (s *Server) currentStatus() ServerStatus {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.status
}

// A server may word its errors differently each time, or say something new all the time. That must not
// cause a write to the API server each time: an error keeps its first text, and changes are announced ten
// times in a row, which is more than a server has when it comes or goes, and then every five seconds.
func newAnnouncements() *rate.Limiter { return rate.NewLimiter(rate.Every(5*time.Second), 10) }

// steady returns the last error if the next one differs from it only in times and numbers in an answer.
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

// updateStatus changes the status, and announces it if it differs from the last announced status.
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

// sameStatus reports whether there is nothing new to report. LastRead is not news: it changes with each snapshot.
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

// reported returns the state that is worth a report: whether a Suspect server is Up or Down turns out
// in a moment.
func reported(h Health) Health {
	if h == Suspect {
		return Up
	}
	return h
}

// failed records why the server cannot be used. If this changes whether the server answers, the
// devices that wait for it are enqueued. The last known content holds for all others.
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

// recovered records that all of the server has been read, and reports whether it did not serve before.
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
