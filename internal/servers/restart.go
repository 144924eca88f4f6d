// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// The time between two polls is 1/pollShare of the time since the watch began, and at least
	// minPollGap. A watch that lasts for maxWatch has about 350 polls.
	minPollGap = 100 * time.Millisecond
	pollShare  = 100
	maxWatch   = 2 * time.Minute
	// idlePollGap is the time between the polls of a server whose exit closes no connection.
	idlePollGap = time.Second
)

// restartWatch schedules the polls of a server that seems to be restarting. Kea refuses to renew the
// leases of lost reservations from the moment that it has started, so the restore must not wait for
// the next heartbeat. A poll of a stopped Kea costs one refused connection.
//
// Polls do not affect the server's health. Otherwise every restart would count as an outage, with
// its status updates and its penalty for flapping.
type restartWatch struct {
	// began is when the watch began, and due is when the next poll is due. Both are zero between
	// watches.
	began, due time.Time
	// lastDisconnect is when the server last closed the connections.
	lastDisconnect time.Time
	// hidden is set if Kea's exit may close no connection. The server is then polled between watches
	// too. lastPoll is when the latest poll ended.
	hidden   bool
	lastPoll time.Time
}

// next returns when the next poll of a usable server is due, or the zero Time. answered is when the latest tick ended.
func (w *restartWatch) next(answered time.Time) time.Time {
	switch {
	case !w.due.IsZero() || !w.hidden:
		return w.due
	case w.lastPoll.After(answered):
		return w.lastPoll.Add(idlePollGap)
	default:
		return answered.Add(idlePollGap)
	}
}

// begin starts a watch, unless a watch is running.
func (w *restartWatch) begin(now time.Time) {
	if w.began.IsZero() {
		w.began = now
		w.due = now
	}
}

func (w *restartWatch) end() {
	w.began = time.Time{}
	w.due = time.Time{}
}

// disconnected starts a watch after the server has closed the connections, as Kea does when it
// exits. Repeated disconnects start no watch, because some proxies close the connection after every
// heartbeat.
func (w *restartWatch) disconnected(now time.Time, heartbeatGap time.Duration) {
	if now.Sub(w.lastDisconnect) > 2*heartbeatGap {
		w.begin(now)
	}
	w.lastDisconnect = now
}

// unanswered schedules the next poll, or ends a watch that has lasted too long.
func (w *restartWatch) unanswered(now time.Time) {
	elapsed := now.Sub(w.began)
	w.due = now.Add(max(minPollGap, elapsed/pollShare))
	if elapsed >= maxWatch {
		w.end()
	}
}

// observingAnswersOnly returns a configuration that omits unanswered commands from the metrics. The
// polls of one restart would otherwise trigger the alert about failing commands.
func observingAnswersOnly(c kea.Config) kea.Config {
	if observe := c.Observe; observe != nil {
		c.Observe = func(command string, took time.Duration, err error) {
			if !IsUnavailable(err) {
				observe(command, took, err)
			}
		}
	}
	return c
}

// seemsStopped reports whether an error means that Kea is not running. After a timeout, Kea may be hanging, and
// more commands would pile up in it.
func seemsStopped(err error) bool {
	return IsUnavailable(err) && !errors.Is(err, context.DeadlineExceeded)
}

// pollRestart asks a server for its status. If Kea has restarted or returned, a heartbeat
// follows immediately.
func (l *loop) pollRestart(ctx context.Context) {
	s := l.server
	current := s.current.Load()
	if current.err != nil {
		l.watch.end()
		return
	}
	client := current.polling
	asked := time.Now()
	if l.watch.began.IsZero() {
		client = current.client // This saves a TLS handshake per poll.
	}
	st, err := client.Status(ctx)
	l.watch.lastPoll = time.Now()
	if seemsStopped(err) {
		l.watch.begin(l.watch.lastPoll)
		l.watch.unanswered(l.watch.lastPoll)
		return
	}
	l.watch.end()
	if err != nil {
		return
	}
	returned := s.CheckUsable() != nil
	if returned || s.identity.process.restartedBy(st, asked, time.Now()) {
		l.tick.overdue = true
		l.watch.lastDisconnect = time.Time{} // Kea caused the disconnect, not a proxy that closes idle connections.
	}
}
