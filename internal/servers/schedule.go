// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"time"
)

const (
	// ticksPerSnapshot is the number of heartbeats per snapshot interval. At the default interval
	// of 30s, one small command every 5s detects a reload of Kea, and any restart that the
	// restartWatch misses.
	ticksPerSnapshot = 6
	// minGap is the minimum time between two ticks, and between two lease checks.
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
	pollRestart          action = "poll restart"
	save                 action = "save"
)

// tick is a heartbeat and the actions that follow it: reading the server, enqueuing and saving.
type tick struct {
	phase phase
	// began and ended are the times of the first and the latest action. took is how long the tick
	// has kept Kea busy.
	began, ended time.Time
	took         time.Duration
	// changed is set if Kea restarted or reloaded, or if the set was reconfigured.
	changed bool
	// requested is set if a caller asked for the next tick. overdue is set if a lease check was not
	// answered, or if a poll found that Kea is back.
	requested, overdue bool
}

// phase is the progress of a tick.
type phase int

const (
	tickEnded    phase = iota
	tickAnswered       // The server may be read.
	tickRead           // The server has been read, if that was due.
)

// state contains the inputs of next. A zero time means that nothing is scheduled.
type state struct {
	tick tick
	// usable means that the mirror of the server is trusted.
	usable bool
	// interval is the configured time between snapshots. snapshotEvery is the effective time, which
	// is longer for a large server.
	interval, snapshotEvery time.Duration
	// lastSnapshot is when the last snapshot began.
	lastSnapshot time.Time
	// configurationDue is when the wait for the configuration of a Kea that started without subnets ends.
	configurationDue time.Time
	// refusedAt is the start of the latest full read that failed although Kea answered.
	refusedAt time.Time
	// waiting means that devices wait for the server. enqueued is when such devices were last
	// enqueued without a snapshot.
	waiting  bool
	enqueued time.Time
	// leases is when the next lease check is due, and unsaved is when the next save is due.
	leases, unsaved time.Time
	// poll is when the next poll of the restartWatch is due.
	poll time.Time
}

// next returns the action that is due now, or wait and the time until which to wait.
func (s state) next(now time.Time) (action, time.Time) {
	if s.tick.phase == tickAnswered {
		switch {
		case s.tick.changed:
			return probeAndReadSnapshot, now
		case !s.usable && now.Sub(s.refusedAt) >= s.interval:
			// A server that was unreachable is read as soon as it answers. Other failures usually
			// need an administrator, so they are retried only once per interval.
			return probeAndReadSnapshot, now
		case !s.usable:
		case now.Sub(s.lastSnapshot) >= s.snapshotEvery:
			return readSnapshot, now
		case s.lastSnapshot.Before(s.configurationDue) && !now.Before(s.configurationDue):
			return readSnapshot, now // Only a snapshot ends the wait.
		case s.waiting && now.Sub(s.enqueued) >= s.interval:
			// These devices were reconciled while the server was Suspect. Enqueue them only once
			// per interval, because a server that answers nothing but heartbeats becomes Suspect
			// again.
			return enqueue, now
		}
	}
	maySave := s.usable && s.tick.phase != tickEnded
	saveDue := !s.unsaved.IsZero() && !now.Before(s.unsaved)
	if maySave && saveDue {
		return save, now
	}
	due := s.nextTick(now)
	what := heartbeat
	if !s.leases.IsZero() && s.leases.Before(due) {
		due = s.leases
		what = checkLeases
	}
	if !s.poll.IsZero() && s.poll.Before(due) && !s.tick.overdue {
		due = s.poll
		what = pollRestart
	}
	if now.Before(due) {
		return wait, due
	}
	return what, now
}

// heartbeatGap returns the regular time between two ticks.
func heartbeatGap(interval time.Duration) time.Duration {
	return max(interval/ticksPerSnapshot, minGap)
}

// nextTick returns when the next heartbeat is due.
func (s state) nextTick(now time.Time) time.Time {
	gap := heartbeatGap(s.interval)
	switch {
	case s.tick.overdue:
		return now // The heartbeat finds out what has happened.
	case s.tick.requested:
		gap = min(gap, max(minGap, 2*s.tick.took)) // Requested ticks use at most a third of Kea's time.
	}
	return s.tick.ended.Add(gap)
}

// state returns the state of the server.
func (l *loop) state() state {
	s := l.server
	out := state{
		tick:             l.tick,
		usable:           s.CheckUsable() == nil,
		interval:         s.current.Load().interval,
		snapshotEvery:    l.snapshots.every(),
		lastSnapshot:     s.mirror.LastSnapshot(s.Name),
		configurationDue: l.snapshots.reader.AwaitsConfigurationUntil(),
		enqueued:         l.lastEnqueue,
		unsaved:          s.nextSave(),
		poll:             l.watch.due,
	}
	if out.usable {
		out.poll = l.watch.next(l.tick.ended)
	}
	if at, waits := s.nextLeaseCheck(); waits {
		out.leases = at
	}
	out.waiting = s.awaitsReturn()
	if isRefusal(s.currentStatus().Err) {
		out.refusedAt = l.lastFullRead
	}
	return out
}

// isRefusal reports whether the error of a server means that the server answers, but cannot be read.
func isRefusal(err error) bool {
	return err != nil && !isUnreachable(err) && !errors.Is(err, errFlapping)
}
