// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// minWindow is the number of concurrent commands for a near or slow Kea. After maxRun commands
	// without a pause, the next command waits until all have been answered, or until no answer has
	// come for maxSilence. A command whose connection hangs must not block the others.
	minWindow  = 3
	maxRun     = 6
	maxSilence = 100 * time.Millisecond
	// minDistance is the shortest round trip of a distant Kea.
	minDistance = 3 * time.Millisecond
	// A distant Kea gets one batch of commands per batchPeriod. If the middle command of a batch waits
	// in Kea for maxWait, the batch takes 80% of the period.
	batchPeriod = 10 * time.Millisecond
	maxWait     = 4 * time.Millisecond
	// roundTrips is the number of heartbeats for which the shortest round trip is remembered.
	roundTrips = 24
	// idleWindow is the time without an answer after which the window starts small again.
	idleWindow = time.Second
)

// window limits the commands that wait in Kea. Kea executes commands sequentially, and reads a DHCP
// packet only when no command waits (Dhcpv4Srv::run), so the commands must leave regular pauses.
// Commands in the network cost Kea nothing, so the window of a distant Kea grows until the answers
// take maxWait longer than a round trip. It is safe for concurrent use.
type window struct {
	// turn is held by the first caller that waits. The other callers queue for it in order.
	turn chan struct{}
	// left receives a value when a command has ended.
	left chan struct{}

	mu             sync.Mutex // guards the fields below
	size, inFlight int
	// sent counts the commands of the current run or batch. nextBatch is when the next batch may begin.
	sent      int
	nextBatch time.Time
	// shortest contains the shortest round trip since each of the latest heartbeats.
	shortest []time.Duration
	// answers contains the durations of the commands since the size was last adjusted, and lastAnswer is
	// when the latest ended. full is set if the window has delayed a command in that time.
	answers    []time.Duration
	lastAnswer time.Time
	full       bool
	// grown is set if the size has exceeded minWindow since burstEnded last returned true.
	grown bool
}

func newWindow() *window {
	return &window{turn: make(chan struct{}, 1), left: make(chan struct{}, 1), size: minWindow}
}

// heartbeatTook records the duration of a heartbeat.
func (w *window) heartbeatTook(d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.shortest = append(w.shortest[max(0, len(w.shortest)-roundTrips+1):], d)
}

// roundTrip estimates the network delay. It is 0 before the first heartbeat. The caller holds mu.
func (w *window) roundTrip() time.Duration {
	if len(w.shortest) == 0 {
		return 0
	}
	return slices.Min(w.shortest)
}

// inKea returns the part of a command's duration that was not spent in the network.
func (w *window) inKea(took time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return max(0, took-w.roundTrip())
}

// isIdle reports whether the callers have stopped sending commands. The caller holds mu.
func (w *window) isIdle() bool { return w.inFlight == 0 && time.Since(w.lastAnswer) > idleWindow }

// hasPaused reports whether a run of commands has ended: all its commands are answered, or the
// remaining commands seem to hang. The caller holds mu.
func (w *window) hasPaused() bool { return w.inFlight == 0 || time.Since(w.lastAnswer) >= maxSilence }

// burstEnded reports once that the connections of a larger window are no longer needed.
func (w *window) burstEnded() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.grown || !w.isIdle() {
		return false
	}
	w.grown = false
	return true
}

// enter blocks until a command may be sent. After a nil result, the caller must call leave.
func (w *window) enter(ctx context.Context) error {
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		if pause, ok := w.reserve(); ok {
			time.Sleep(pause) // It is shorter than batchPeriod.
			return nil
		}
		select {
		case <-w.left:
		case <-time.After(maxSilence):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// reserve takes a place if there is one, and returns how long the command must wait for its batch.
func (w *window) reserve() (pause time.Duration, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isIdle() {
		w.size = minWindow
		w.answers = nil
	}
	if w.size == minWindow && w.hasPaused() {
		w.sent = 0
	}
	needsPause := w.size == minWindow && w.sent >= maxRun
	if w.inFlight >= w.size || needsPause {
		w.full = true
		return 0, false
	}
	if w.size > minWindow {
		// The window holds all batches that are on their way, and the batch that Kea executes.
		batch := max(minWindow, int(time.Duration(w.size)*batchPeriod/(w.roundTrip()+batchPeriod)))
		pause = time.Until(w.nextBatch)
		if pause > 0 && w.sent < batch {
			pause = 0
		} else {
			if pause > 0 {
				w.full = true
			}
			w.sent = 0
			w.nextBatch = time.Now().Add(max(0, pause) + batchPeriod)
		}
	}
	w.inFlight++
	w.sent++
	return pause, true
}

// leave frees the place of a command.
func (w *window) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.inFlight--
	select {
	case w.left <- struct{}{}:
	default:
	}
}

// answered records the duration of a command that Kea has executed.
func (w *window) answered(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if last := len(w.shortest) - 1; last >= 0 {
		w.shortest[last] = min(w.shortest[last], took)
	}
	w.answers = append(w.answers, took)
	w.lastAnswer = time.Now()
	if len(w.answers) >= w.size && len(w.answers) > maxRun { // The smallest window must last for a whole run.
		w.size = min(max(w.nextSize(), minWindow), kea.MaxConnections)
		w.answers = w.answers[:0]
		w.full = false
		if w.size > minWindow {
			w.grown = true
		}
	}
}

// nextSize returns the size that the latest answers call for. The caller holds mu.
func (w *window) nextSize() int {
	slices.Sort(w.answers)
	roundTrip := w.roundTrip()
	switch waited := w.answers[len(w.answers)/2] - roundTrip; {
	case roundTrip < minDistance:
		return minWindow
	case waited > maxWait:
		return max(w.size*3/4, int(time.Duration(w.size)*maxWait/waited))
	case !w.full:
		return w.size
	case waited > maxWait/2:
		return w.size + 1 + w.size/16
	default:
		return w.size * 3 / 2 // With faster growth, the middle command would have to open a connection.
	}
}
