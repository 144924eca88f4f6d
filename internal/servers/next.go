// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// ticksPerSnapshot is how many heartbeats there are in a snapshot interval: a restart of Kea,
	// and the lease of a device that waits for one, is noticed this much sooner than other changes,
	// at one small command each.
	ticksPerSnapshot = 6
	// minGap is the least time between two ticks, and between two checks of leases.
	minGap = 200 * time.Millisecond
)

// An action is what the loop of a server does next.
type action string

const (
	wait                 action = "wait"
	heartbeat            action = "heartbeat"
	probeAndReadSnapshot action = "probe and read snapshot"
	readSnapshot         action = "read snapshot"
	enqueue              action = "enqueue"
	checkLeases          action = "check leases"
	save                 action = "save"
)

// tick is a heartbeat, and what follows from it: reading the server, enqueuing devices, saving.
type tick struct {
	phase phase
	// began and ended are the times of its first and its last action, and took is how long it has kept Kea busy.
	began, ended time.Time
	took         time.Duration
	// changed is set if Kea was restarted or reloaded, or is to be used in another way.
	changed bool
	// requested is set if a caller has asked for the next tick, and overdue if a check for leases was not answered.
	requested, overdue bool
}

// phase is how far a tick has come.
type phase int

const (
	tickEnded    phase = iota
	tickAnswered       // The server may be read.
	tickRead           // It has been read, if that was due.
)

// state is what the next action of a server depends on. Times are zero where there is nothing to do.
type state struct {
	tick tick
	// usable means that the last known content of the server holds.
	usable bool
	// interval is the configured time between two snapshots, and snapshotEvery the one that Kea has time for.
	interval, snapshotEvery time.Duration
	// lastSnapshot is when the last snapshot began.
	lastSnapshot time.Time
	// refusedAt is when the last attempt to read a server in full began that failed though Kea answered.
	refusedAt time.Time
	// waiting means that devices wait for the server. enqueued is when such devices were last
	// enqueued without a snapshot.
	waiting  bool
	enqueued time.Time
	// leases is when leases are to be checked, and unsaved when reservations in memory are to be saved.
	leases, unsaved time.Time
}

// next returns what is to be done now, or until when to wait.
func (s state) next(now time.Time) (action, time.Time) {
	if s.tick.phase == tickAnswered {
		switch {
		case s.tick.changed:
			return probeAndReadSnapshot, now
		case !s.usable && now.Sub(s.refusedAt) >= s.interval:
			// One that could not be reached, and now answers its heartbeat, is read at once. Any other failure is one
			// that Kea answered: as a rule a person has to do something, and reading all hosts at every tick does not
			// help.
			return probeAndReadSnapshot, now
		case !s.usable:
		case now.Sub(s.lastSnapshot) >= s.snapshotEvery:
			return readSnapshot, now
		case s.waiting && now.Sub(s.enqueued) >= s.interval:
			// They were reconciled while the server was Suspect. Not more often, as a server that answers heartbeats
			// and nothing else makes it so again.
			return enqueue, now
		}
	}
	if s.tick.phase != tickEnded && s.usable && !s.unsaved.IsZero() && !now.Before(s.unsaved) {
		return save, now
	}
	due, what := s.nextTick(now), heartbeat
	if !s.leases.IsZero() && s.leases.Before(due) {
		due, what = s.leases, checkLeases
	}
	if now.Before(due) {
		return wait, due
	}
	return what, now
}

// nextTick returns when the next heartbeat is due.
func (s state) nextTick(now time.Time) time.Time {
	gap := max(s.interval/ticksPerSnapshot, minGap)
	switch {
	case s.tick.overdue:
		return now // It finds out what is wrong.
	case s.tick.requested:
		gap = min(gap, max(minGap, 2*s.tick.took)) // Ticks that are asked for take Kea a third of the time at most.
	}
	return s.tick.ended.Add(gap)
}

// state returns the state of the server.
func (s *Server) state() state {
	out := state{
		tick: s.tick, usable: s.CheckUsable() == nil, interval: s.interval(), snapshotEvery: s.snapshotEvery(),
		lastSnapshot: s.mirror.LastSnapshot(s.Name), enqueued: s.lastEnqueue, unsaved: s.nextSave(saveDelay),
	}
	if at, waits := s.nextLeaseCheck(); waits {
		out.leases = at
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	out.waiting = !s.onReturn.Empty()
	var unreachable *kea.UnreachableError
	if err := s.status.Err; err != nil && !errors.As(err, &unreachable) && !errors.Is(err, errUnsteady) {
		out.refusedAt = s.lastFullRead
	}
	return out
}
