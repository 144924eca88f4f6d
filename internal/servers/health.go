// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Health is whether a server serves. The zero value is that of a server that has not answered yet.
type Health string

// States of a server. doc.go has a picture of them.
const (
	// Up means that the server is known and answers.
	Up Health = "Up"
	// Suspect means that a command was not answered: no more are sent until a heartbeat decides. The last known
	// content of the server still holds.
	Suspect Health = "Suspect"
	// Down means that the server does not answer, or cannot be used as it is.
	Down Health = "Down"
	// Returning means that the server answers again, and is being read.
	Returning Health = "Returning"
)

// flapsAllowed is how often in a row a server may have served for less than a snapshot interval.
// After that it has to answer for a whole interval before it serves again, so that one that comes and
// goes costs little.
const flapsAllowed = 1

// health is the state machine of one server.
type health struct {
	state Health
	// since is when the server began to serve, or ceased to.
	since time.Time
	// changed means that it has begun to serve or ceased to since the set was opened.
	changed bool
	// flaps counts how often in a row it served for less than an interval.
	flaps int
	// returned is when it was first heard of after it had ceased to serve.
	returned time.Time
}

// serves reports whether the last known content of the server still holds.
func (h *health) serves() bool { return h.state == Up || h.state == Suspect }

// commandFailed records that a command was not answered, and reports whether that is news.
func (h *health) commandFailed() bool {
	if h.state != Up {
		return false
	}
	h.state = Suspect
	return true
}

// commandAnswered records that a command was answered.
func (h *health) commandAnswered() {
	if h.state == Suspect {
		h.state = Up
	}
}

// answered records that a heartbeat was answered.
func (h *health) answered(now time.Time) {
	switch h.state {
	case Suspect:
		h.state = Up
	case Down:
		h.state, h.returned = Returning, now
	case Up, Returning:
	}
}

// unsteady reports whether the server answers again, but has come and gone too often to be used at
// once.
func (h *health) unsteady(now time.Time, interval time.Duration) bool {
	return h.state == Returning && h.flaps > flapsAllowed && now.Sub(h.returned) < interval
}

// failed records that heartbeats are not answered, or that the server cannot be used as it is.
func (h *health) failed(now time.Time, interval time.Duration) {
	switch {
	case h.serves():
		h.flaps++
		if now.Sub(h.since) >= interval {
			h.flaps = 0
		}
		h.since, h.changed = now, true
	case h.state == "":
		h.since = now
	}
	h.state = Down
}

// read records that all that the server holds has been read.
func (h *health) read(now time.Time) {
	if !h.serves() {
		h.since, h.changed = now, h.changed || h.state != ""
	}
	h.state = Up
}

// Reasons why a server cannot be used as it is configured.
var (
	ErrNoDatabase       = errors.New("Kea has no hosts-database: configure hosts-database in Kea, or set hosts.storage to Auto or Memory")
	ErrDatabaseReadOnly = errors.New("Kea's hosts-database, or the first of several, is read-only: set hosts.storage to Memory, or make it writable in Kea's configuration")
	errDatabaseUnclear  = errors.New("cannot find out whether Kea has a hosts-database, since libdhcp_host_cache.so answers for one and the configuration cannot be read: set hosts.storage to Memory or Database")
	// errSeveralProcesses reports that a load balancer, or a name with several addresses, leads to
	// servers that each have reservations of their own.
	errSeveralProcesses = errors.New("answers come from more than one kea-dhcp4, as behind a load balancer: the url must lead to one; name each server by itself in spec.servers")
	ErrSubnetsLost      = errors.New("Kea has no subnets any more: its configuration may not have arrived yet; they are taken for removed if they do not come back within a minute")
	ErrNoSubnets        = errors.New("Kea has just started and has no subnets: its configuration may not have arrived yet; an empty configuration is accepted a minute after the start")
)

// Reasons why a server is not used now.
var (
	// errNoAnswer says that the first attempt to read a server has not ended.
	errNoAnswer = errors.New("it has not answered yet: check that kea-dhcp4 is running and not overloaded")
	errSuspect  = errors.New("it did not answer a command: check that kea-dhcp4 is running and not overloaded")
	errUnsteady = errors.New("it comes and goes: it is used again once it has answered for a whole snapshotInterval")
)

// notUsedError reports that a command was not sent, as the server cannot be used now.
type notUsedError struct {
	server string
	err    error
}

// Error names the server and the reason.
func (e *notUsedError) Error() string {
	return fmt.Sprintf("cannot use server %s: %v", e.server, e.err)
}

// Unwrap returns the reason.
func (e *notUsedError) Unwrap() error { return e.err }

// IsUnavailable reports whether an error means that a server does not answer, or is known not to.
func IsUnavailable(err error) bool {
	var unreachable *kea.UnreachableError
	var notUsed *notUsedError
	return errors.As(err, &unreachable) || errors.As(err, &notUsed)
}

// CheckUsable returns an error unless the last known content of the server still holds.
func (s *Server) CheckUsable() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.health.serves() {
		return nil
	}
	return &notUsedError{server: s.Name, err: cmp.Or(s.status.Err, errNoAnswer)}
}

// CheckAnswers returns an error if the server does not answer, so that callers send it no commands.
func (s *Server) CheckAnswers() error {
	if err := s.CheckUsable(); err != nil {
		return err
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.health.state == Suspect {
		return &notUsedError{server: s.Name, err: errSuspect}
	}
	return nil
}
