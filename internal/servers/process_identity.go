// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// process is the Kea process that answered a heartbeat. In containers every Kea has the same
// PID, so the start time is part of its identity.
type process struct {
	pid  int
	boot span
	// reload is the latest possible time at which the process loaded its configuration.
	reload time.Time
	// asked is when the heartbeat was sent.
	asked time.Time
}

// processOf returns the process that sent a status. Its start time is only known as a span, because
// Kea reports whole seconds and the answer takes time to arrive.
func processOf(st kea.Status, asked, answered time.Time) process {
	return process{
		pid:    st.PID,
		boot:   span{asked.Add(-st.Uptime - time.Second), answered.Add(-st.Uptime)},
		reload: answered.Add(-st.Reload),
		asked:  asked,
	}
}

// restartedBy reports whether a later status shows that Kea has restarted or reloaded since p
// answered.
func (p process) restartedBy(st kea.Status, asked, answered time.Time) bool {
	now := processOf(st, asked, answered)
	if now.pid != p.pid || now.boot.after(p.boot, 0) {
		return true
	}
	earliestReload := asked.Add(-st.Reload - time.Second)
	return earliestReload.After(p.reload)
}

// differs reports whether two heartbeats certainly found different processes.
func (p process) differs(o process) bool {
	return p.pid != o.pid || p.boot.after(o.boot, clockSlack) || o.boot.after(p.boot, clockSlack)
}

// isBeside reports whether p is a different process that was already running when the previous
// process answered. In that case p did not replace the previous process. Kea subtracts two times
// in whole seconds, so a process that has just started can report an uptime of one second.
func (p process) isBeside(last process) bool {
	if last.pid == 0 {
		return false // No process has answered before.
	}
	wasRunning := p.boot.latest.Add(time.Second).Before(last.asked)
	return wasRunning && p.differs(last)
}

// span is the period within which an event happened.
type span struct{ earliest, latest time.Time }

// clockSlack is how far Kea's clock and the provider's may drift apart between two heartbeats.
const clockSlack = time.Second

// after reports whether s is certainly later than o by more than slack.
func (s span) after(o span, slack time.Duration) bool { return s.earliest.After(o.latest.Add(slack)) }
