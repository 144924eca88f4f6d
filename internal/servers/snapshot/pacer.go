// SPDX-License-Identifier: Apache-2.0

package snapshot

import "time"

// maxPacerPause exceeds 50 times the duration of a save with 100,000 reservations in memory.
const maxPacerPause = 10 * time.Minute

// A Pacer limits a recurring task to 2% of Kea's time. The zero value allows the task immediately.
type Pacer struct {
	took time.Duration
	next time.Time
}

// Record records that the task has just ended. The shorter of the last two durations determines the pause, so that
// a single stall of Kea or of the network does not suspend the task for minutes.
func (p *Pacer) Record(took time.Duration) {
	usual := min(took, p.took)
	pause := 50 * usual
	p.took = took
	p.next = time.Now().Add(min(pause, maxPacerPause))
}

// Next returns the earliest time at which the task may run again.
func (p *Pacer) Next() time.Time { return p.next }
