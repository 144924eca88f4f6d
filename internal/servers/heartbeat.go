// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// process is the kea-dhcp4 process that answered a heartbeat. In containers every Kea has the same
// PID, so the start time is part of its identity.
type process struct {
	pid  int
	boot span
	// reload is the latest possible time at which the process loaded its configuration, and uptime
	// is the time since then.
	reload time.Time
	uptime time.Duration
	// asked is when the heartbeat was sent.
	asked time.Time
}

// processOf returns the process that sent a status. Its start time is only known as a span, because
// Kea reports whole seconds and the answer takes time to arrive.
func processOf(st kea.Status, asked, answered time.Time) process {
	return process{
		pid: st.PID, boot: span{asked.Add(-st.Uptime - time.Second), answered.Add(-st.Uptime)},
		reload: answered.Add(-st.Reload), uptime: min(st.Uptime, st.Reload), asked: asked,
	}
}

// differs reports whether two heartbeats certainly found different processes.
func (p process) differs(o process) bool {
	return p.pid != o.pid || p.boot.after(o.boot, clockSlack) || o.boot.after(p.boot, clockSlack)
}

// isBeside reports whether p is a different process that was already running when the previous
// process answered. In that case p did not replace the previous process.
func (p process) isBeside(last process) bool {
	return last.pid != 0 && p.differs(last) && p.boot.latest.Before(last.asked)
}

// span is the period within which an event happened.
type span struct{ earliest, latest time.Time }

// clockSlack is how far Kea's clock and the provider's may drift apart between two heartbeats.
const clockSlack = time.Second

// after reports whether s is certainly later than o by more than slack.
func (s span) after(o span, slack time.Duration) bool { return s.earliest.After(o.latest.Add(slack)) }

// heartbeat reads the server's status, and reports whether Kea has restarted or reloaded since the
// previous heartbeat, which discards its unsaved changes. A failed command is retried once, because
// the failure may be transient and an outage can enqueue 50,000 resources.
func (s *Server) heartbeat(ctx context.Context) (restarted bool, err error) {
	asked := time.Now()
	st, err := s.Client().Status(ctx)
	if _, ok := errors.AsType[*kea.UnreachableError](err); ok {
		asked = time.Now()
		st, err = s.Client().Status(ctx)
	}
	if err != nil {
		return false, err
	}
	answered := time.Now()
	s.roundTrip = min(cmp.Or(s.roundTrip, answered.Sub(asked)), answered.Sub(asked))
	last, now := s.process, processOf(st, asked, answered)
	restarted = now.pid != last.pid || now.boot.after(last.boot, 0) || asked.Add(-st.Reload-time.Second).After(last.reload)
	another := now.isBeside(last) && !s.isSameProcess(ctx, now.pid)
	s.process = now
	s.confirmSave(restarted)
	haState := ""
	if len(st.HA) > 0 {
		haState = st.HA[0].State
	}
	s.updateStatus(func(status *ServerStatus) { status.HAState, status.HA = haState, st.HA })
	if another {
		return true, errSeveralProcesses
	}
	if restarted && !last.asked.IsZero() {
		s.set.log.Info("Kea server restarted or reloaded its configuration", "server", s.Name)
	}
	return restarted, nil
}

// isSameProcess reports whether the process that answers is the known process although its start
// time seems to differ. That happens when Kea's clock is set, because Kea derives its uptime from
// it.
func (s *Server) isSameProcess(ctx context.Context, pid int) bool {
	known := s.currentInstance()
	if pid != s.process.pid || known == "" {
		return false
	}
	instance, err := s.Client().Instance(ctx)
	return err == nil && instance == known
}
