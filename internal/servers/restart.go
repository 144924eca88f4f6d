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
}

// begin starts a watch, unless a watch is running.
func (w *restartWatch) begin(now time.Time) {
	if w.began.IsZero() {
		w.began, w.due = now, now
	}
}

func (w *restartWatch) end() { w.began, w.due = time.Time{}, time.Time{} }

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

// pollRestart asks a watched server for its status. If Kea has restarted or returned, a heartbeat
// follows immediately.
func (l *loop) pollRestart(ctx context.Context) {
	s := l.server
	current := s.current.Load()
	if current.err != nil {
		l.watch.end()
		return
	}
	asked := time.Now()
	st, err := current.polling.Status(ctx)
	if IsUnavailable(err) && !errors.Is(err, context.DeadlineExceeded) {
		l.watch.unanswered(time.Now())
		return
	}
	// A timeout ends the watch too, because more commands would pile up in a Kea that hangs.
	l.watch.end()
	if err == nil && (s.CheckUsable() != nil || s.identity.process.restartedBy(st, asked, time.Now())) {
		l.tick.overdue = true
	}
}
