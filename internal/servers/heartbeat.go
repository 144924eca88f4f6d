// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// process is the running kea-dhcp4 that a heartbeat found. In a container every Kea has the same pid: the time of
// its start identifies it.
type process struct {
	pid  int
	boot span
	// reload is the latest time at which it can have read its configuration, and uptime the time since it did.
	reload time.Time
	uptime time.Duration
	// asked is when the heartbeat was sent.
	asked time.Time
}

// processOf returns the process of an answer. Its start is known to a span, as an uptime is in whole seconds
// and an answer takes time.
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

// span is when something happened, as far as that is known.
type span struct{ earliest, latest time.Time }

// clockSlack is by how much two clocks may drift apart from one heartbeat to the next.
const clockSlack = time.Second

// after reports whether it was later for certain, by more than the slack.
func (s span) after(o span, slack time.Duration) bool { return s.earliest.After(o.latest.Add(slack)) }

// heartbeat asks the server how it is, and reports whether it was restarted or reloaded since the
// last time, which costs it its reservations in memory. It asks twice, because a single failure may
// be transient and enqueuing 50,000 resources is costly.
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

// isSameProcess reports whether the kea-dhcp4 that answers is the identified one, although its start seems to be
// another one: the clock was set, by which Kea counts its uptime.
func (s *Server) isSameProcess(ctx context.Context, pid int) bool {
	known := s.currentInstance()
	if pid != s.process.pid || known == "" {
		return false
	}
	instance, err := s.Client().Instance(ctx)
	return err == nil && instance == known
}
