// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Health is the availability of a server. The zero value means that it has not answered yet.
type Health string

// States of a server. The package documentation shows the transitions.
const (
	// Up means that the server has been read and answers.
	Up Health = "Up"
	// Suspect means that a command was not answered. Callers send no more commands until a
	// heartbeat succeeds, but the mirror of the server is still trusted.
	Suspect Health = "Suspect"
	// Down means that the server does not answer, or is unusable with its current configuration.
	Down Health = "Down"
	// Returning means that the server answers again and is being read.
	Returning Health = "Returning"
)

// flapsAllowed is how many times in a row a server may fail within one snapshot interval of
// becoming usable. After that it must answer for a whole interval before it is used again, which
// limits the cost of a flapping server.
const flapsAllowed = 1

// health is the state machine of one server.
type health struct {
	state Health
	// since is when the server last became usable or unusable.
	since time.Time
	// changed is set once the server has become usable or unusable after its initial state.
	changed bool
	// flaps counts the consecutive periods in which the server was usable for less than an
	// interval.
	flaps int
	// returned is when the server first answered after its latest outage.
	returned time.Time
}

// serves reports whether the mirror of the server is trusted.
func (h *health) serves() bool { return h.state == Up || h.state == Suspect }

// commandFailed records that a command was not answered, and reports whether the state changed.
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
		h.state = Returning
		h.returned = now
	case Up, Returning:
	}
}

// flapping reports whether the server answers again, but has flapped too often to be used yet.
func (h *health) flapping(now time.Time, interval time.Duration) bool {
	return h.state == Returning && h.flaps > flapsAllowed && now.Sub(h.returned) < interval
}

// failed records that heartbeats are not answered, or that the server is unusable.
func (h *health) failed(now time.Time, interval time.Duration) {
	switch {
	case h.serves():
		h.flaps++
		if now.Sub(h.since) >= interval {
			h.flaps = 0
		}
		h.since = now
		h.changed = true
	case h.state == "":
		h.since = now
	}
	h.state = Down
}

// read records a successful snapshot.
func (h *health) read(now time.Time) {
	if !h.serves() {
		h.since = now
		if h.state != "" {
			h.changed = true
		}
	}
	h.state = Up
}

// severalProcessesError reports that the URL reaches several servers, each with its own reservations
// and subnets. The cause is a load balancer or a host name with several addresses.
type severalProcessesError struct{ family kea.Family }

// Error names the remedy.
func (e severalProcessesError) Error() string {
	return fmt.Sprintf("the URL reaches more than one %s process, probably through a load balancer: list each Kea server with its own URL in %s",
		e.family.Daemon(), findings.ServersSetting(e.family))
}

// ErrSubnetsLost reports a server that answers, but has just lost all its subnets.
var ErrSubnetsLost = errors.New("Kea no longer has any subnets: its configuration may not have arrived yet; the subnets count as deleted unless they return within a minute")

// Errors of a server that is temporarily unavailable.
var (
	// ErrNoAnswer reports that the first attempt to read a server is still running.
	ErrNoAnswer = errors.New("the server has not answered yet: check that Kea is running and not overloaded")
	errSuspect  = errors.New("the server did not answer a command: check that Kea is running and not overloaded")
	errFlapping = errors.New("the server keeps failing and recovering: it is used again after it has answered for a whole snapshotInterval")
)

// notUsedError reports that a command was not sent because the server is unavailable.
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

// isUnreachable reports whether an error means that a server did not answer.
func isUnreachable(err error) bool {
	_, unreachable := errors.AsType[*kea.UnreachableError](err)
	return unreachable
}

// IsUnavailable reports whether an error means that a server did not answer, or that the command
// was not sent because the server is unavailable.
func IsUnavailable(err error) bool {
	var unreachable *kea.UnreachableError
	var notUsed *notUsedError
	return errors.As(err, &unreachable) || errors.As(err, &notUsed)
}
