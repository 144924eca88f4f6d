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
	// A server that was read ten seconds ago, a second after its last tick.
	idle := state{
		tick: tick{began: ago(1100 * time.Millisecond), ended: ago(time.Second), took: 100 * time.Millisecond}, usable: true,
		interval: interval, snapshotEvery: interval, lastSnapshot: ago(10 * time.Second), enqueued: ago(never),
	}
	for name, tc := range map[string]struct {
		reason string
		change func(*state)
		want   action
		wait   time.Duration
	}{
		"Start":     {reason: "It begins with a heartbeat.", change: func(s *state) { *s = state{interval: interval, snapshotEvery: interval} }, want: heartbeat},
		"Idle":      {reason: "There are six heartbeats in an interval.", change: func(*state) {}, want: wait, wait: 4 * time.Second},
		"Tick":      {reason: "Then the next one is due.", change: func(s *state) { s.tick.ended = ago(5 * time.Second) }, want: heartbeat},
		"Requested": {reason: "One that is asked for comes at once.", change: func(s *state) { s.tick.requested = true }, want: heartbeat},
		"RequestedSoon": {
			reason: "But not more often than five times a second.",
			change: func(s *state) { s.tick.requested, s.tick.ended = true, ago(50*time.Millisecond) }, want: wait, wait: 150 * time.Millisecond,
		},
		"RequestedLong": {
			reason: "Nor so often that Kea has no time for DHCP.", change: func(s *state) { s.tick.requested, s.tick.took = true, time.Second }, want: wait, wait: time.Second,
		},
		"RequestedLonger": {
			reason: "It does not come later than it would.", change: func(s *state) { s.tick.requested, s.tick.took = true, time.Minute }, want: wait, wait: 4 * time.Second,
		},
		"Overdue":       {reason: "A heartbeat finds out why leases were not answered.", change: func(s *state) { s.tick.overdue = true }, want: heartbeat},
		"Leases":        {reason: "Leases are checked between two ticks.", change: func(s *state) { s.leases = now }, want: checkLeases},
		"LeasesSoon":    {reason: "As soon as that is due.", change: func(s *state) { s.leases = now.Add(time.Second) }, want: wait, wait: time.Second},
		"LeasesLater":   {reason: "A tick that is due before comes first.", change: func(s *state) { s.leases = now.Add(time.Minute) }, want: wait, wait: 4 * time.Second},
		"UnsavedBefore": {reason: "Nothing is saved before the server has answered a heartbeat.", change: func(s *state) { s.unsaved = ago(time.Second) }, want: wait, wait: 4 * time.Second},

		"First":       {reason: "A server that answers for the first time is read.", change: func(s *state) { s.tick.phase, s.usable, s.lastSnapshot = tickAnswered, false, time.Time{} }, want: probeAndReadSnapshot},
		"Changed":     {reason: "So is one that was restarted.", change: func(s *state) { s.tick.phase, s.tick.changed = tickAnswered, true }, want: probeAndReadSnapshot},
		"Unreachable": {reason: "And one that was not reached.", change: func(s *state) { s.tick.phase, s.usable = tickAnswered, false }, want: probeAndReadSnapshot},
		"Refused": {
			reason: "One that answered with an error is left alone for an interval.",
			change: func(s *state) { s.tick.phase, s.usable, s.refusedAt = tickAnswered, false, ago(10*time.Second) }, want: wait, wait: 4 * time.Second,
		},
		"RefusedBefore": {reason: "Then it is tried again.", change: func(s *state) { s.tick.phase, s.usable, s.refusedAt = tickAnswered, false, ago(interval) }, want: probeAndReadSnapshot},
		"RefusedAndRestarted": {
			reason: "Or once it was restarted.",
			change: func(s *state) {
				s.tick.phase, s.tick.changed, s.usable, s.refusedAt = tickAnswered, true, false, ago(10*time.Second)
			}, want: probeAndReadSnapshot,
		},
		"Snapshot": {reason: "A snapshot is due.", change: func(s *state) { s.tick.phase, s.lastSnapshot = tickAnswered, ago(interval) }, want: readSnapshot},
		"SnapshotBig": {reason: "Not where it takes much of Kea's time.", change: func(s *state) {
			s.tick.phase, s.lastSnapshot, s.snapshotEvery = tickAnswered, ago(interval), time.Minute
		}, want: wait, wait: 4 * time.Second},
		"SnapshotWas": {reason: "There is one in a tick, however long it takes.", change: func(s *state) { s.tick.phase, s.lastSnapshot = tickRead, ago(time.Hour) }, want: wait, wait: 4 * time.Second},
		"Waiting":     {reason: "Devices waited for the server while it was Suspect.", change: func(s *state) { s.tick.phase, s.waiting = tickAnswered, true }, want: enqueue},
		"WaitingAgain": {
			reason: "They are enqueued once per interval.", change: func(s *state) { s.tick.phase, s.waiting, s.enqueued = tickAnswered, true, ago(10*time.Second) }, want: wait, wait: 4 * time.Second,
		},
		"Unsaved":      {reason: "Changes are saved.", change: func(s *state) { s.tick.phase, s.unsaved = tickAnswered, now }, want: save},
		"UnsavedRead":  {reason: "Also after the server has been read.", change: func(s *state) { s.tick.phase, s.unsaved = tickRead, now }, want: save},
		"UnsavedLater": {reason: "Not while there are more.", change: func(s *state) { s.tick.phase, s.unsaved = tickAnswered, now.Add(time.Second) }, want: wait, wait: 4 * time.Second},
		"UnsavedDown":  {reason: "Nor where the server cannot be used.", change: func(s *state) { s.tick.phase, s.usable, s.refusedAt, s.unsaved = tickAnswered, false, now, now }, want: wait, wait: 4 * time.Second},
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
