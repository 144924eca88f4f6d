// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"time"
)

// TestNext checks the loop's next action for each state and time.
func TestNext(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	ago := func(d time.Duration) time.Time { return now.Add(-d) }
	const interval, never = 30 * time.Second, 1000 * time.Hour
	// The server was read ten seconds ago, and its last tick ended one second ago.
	idle := state{
		tick:          tick{began: ago(1100 * time.Millisecond), ended: ago(time.Second), took: 100 * time.Millisecond},
		usable:        true,
		interval:      interval,
		snapshotEvery: interval,
		lastSnapshot:  ago(10 * time.Second),
		enqueued:      ago(never),
	}
	for name, tc := range map[string]struct {
		reason string
		change func(*state)
		want   action
		wait   time.Duration
	}{
		"Start": {
			reason: "The loop begins with a heartbeat.",
			change: func(s *state) { *s = state{interval: interval, snapshotEvery: interval} },
			want:   heartbeat,
		},
		"Idle": {reason: "There are six heartbeats in an interval.", change: func(*state) {}, want: wait, wait: 4 * time.Second},
		"Tick": {
			reason: "A heartbeat is due 5s after the last tick ended.",
			change: func(s *state) { s.tick.ended = ago(5 * time.Second) },
			want:   heartbeat,
		},
		"Requested": {
			reason: "A requested heartbeat is sent immediately.",
			change: func(s *state) { s.tick.requested = true },
			want:   heartbeat,
		},
		"RequestedSoon": {
			reason: "Requested heartbeats are at least 200 ms apart.",
			change: func(s *state) {
				s.tick.requested = true
				s.tick.ended = ago(50 * time.Millisecond)
			},
			want: wait,
			wait: 150 * time.Millisecond,
		},
		"RequestedLong": {
			reason: "A requested heartbeat waits for twice the duration of the last tick.",
			change: func(s *state) {
				s.tick.requested = true
				s.tick.took = time.Second
			},
			want: wait,
			wait: time.Second,
		},
		"RequestedLonger": {
			reason: "A requested heartbeat is never later than the regular heartbeat.",
			change: func(s *state) {
				s.tick.requested = true
				s.tick.took = time.Minute
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"Overdue": {
			reason: "An unanswered lease check triggers an immediate heartbeat.",
			change: func(s *state) { s.tick.overdue = true },
			want:   heartbeat,
		},
		"Leases": {reason: "Leases are checked between two ticks.", change: func(s *state) { s.leases = now }, want: checkLeases},
		"LeasesSoon": {
			reason: "The loop waits only until the next lease check is due.",
			change: func(s *state) { s.leases = now.Add(time.Second) },
			want:   wait,
			wait:   time.Second,
		},
		"LeasesLater": {
			reason: "The loop waits only until the next heartbeat if the lease check is due later.",
			change: func(s *state) { s.leases = now.Add(time.Minute) },
			want:   wait,
			wait:   4 * time.Second,
		},
		"UnsavedBefore": {
			reason: "Nothing is saved before the server has answered a heartbeat.",
			change: func(s *state) { s.unsaved = ago(time.Second) },
			want:   wait,
			wait:   4 * time.Second,
		},

		"First": {
			reason: "A server that answers for the first time is read.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.usable = false
				s.lastSnapshot = time.Time{}
			},
			want: probeAndReadSnapshot,
		},
		"Changed": {
			reason: "A restarted server is probed and read.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.tick.changed = true
			},
			want: probeAndReadSnapshot,
		},
		"Unreachable": {
			reason: "A server that answers after being unreachable is probed and read.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.usable = false
			},
			want: probeAndReadSnapshot,
		},
		"Refused": {
			reason: "A server that answered with an error is not read again for one interval.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.usable = false
				s.refusedAt = ago(10 * time.Second)
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"RefusedBefore": {
			reason: "A server that answered with an error is read again after one interval.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.usable = false
				s.refusedAt = ago(interval)
			},
			want: probeAndReadSnapshot,
		},
		"RefusedAndRestarted": {
			reason: "A server that answered with an error is read again immediately after a restart.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.tick.changed = true
				s.usable = false
				s.refusedAt = ago(10 * time.Second)
			},
			want: probeAndReadSnapshot,
		},
		"Snapshot": {
			reason: "A snapshot is read once the interval has elapsed.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.lastSnapshot = ago(interval)
			},
			want: readSnapshot,
		},
		"SnapshotBig": {
			reason: "A snapshot is not read before the extended interval of a large server has elapsed.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.lastSnapshot = ago(interval)
				s.snapshotEvery = time.Minute
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"SnapshotWas": {
			reason: "At most one snapshot is read per tick.",
			change: func(s *state) {
				s.tick.phase = tickRead
				s.lastSnapshot = ago(time.Hour)
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"Waiting": {
			reason: "Devices that waited while the server was Suspect are enqueued once it answers.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.waiting = true
			},
			want: enqueue,
		},
		"WaitingAgain": {
			reason: "Waiting devices are enqueued at most once per interval.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.waiting = true
				s.enqueued = ago(10 * time.Second)
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"Unsaved": {
			reason: "Changes are saved.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.unsaved = now
			},
			want: save,
		},
		"UnsavedRead": {
			reason: "Changes are also saved in a tick that has read a snapshot.",
			change: func(s *state) {
				s.tick.phase = tickRead
				s.unsaved = now
			},
			want: save,
		},
		"UnsavedLater": {
			reason: "Changes are not saved before the save is due.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.unsaved = now.Add(time.Second)
			},
			want: wait,
			wait: 4 * time.Second,
		},
		"UnsavedDown": {
			reason: "Changes are not saved while the server is unusable.",
			change: func(s *state) {
				s.tick.phase = tickAnswered
				s.usable = false
				s.refusedAt = now
				s.unsaved = now
			},
			want: wait,
			wait: 4 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := idle
			tc.change(&s)
			if got, at := s.next(now); got != tc.want || at.Sub(now) != tc.wait {
				t.Errorf("%s\nnext(...): %s in %s, want %s in %s", tc.reason, got, at.Sub(now), tc.want, tc.wait)
			}
		})
	}
}
