// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// refusalsInterval is how often changes that Kea refused are sent again.
const refusalsInterval = time.Hour

// loop schedules the work of one server: heartbeats, probes, snapshots, lease checks and saves.
type loop struct {
	server    *Server
	snapshots *snapshots

	// stop ends the loop. Set.mu guards it.
	stop context.CancelFunc
	// tickNow asks the loop for a tick before it is due.
	tickNow chan struct{}
	// disconnects receives a value when the server has closed the client's connections.
	disconnects chan struct{}
	// probed is closed after the first attempt to read the server, successful or not.
	probed chan struct{}
	// rereads is set from a Reconfigure until the loop's next heartbeat.
	rereads atomic.Bool

	// The remaining fields belong to the loop's goroutine.
	tick  tick
	watch restartWatch
	// lastFullRead is when the latest probe began.
	lastFullRead time.Time
	// lastEnqueue is when the devices that wait for the server were last enqueued without a snapshot.
	lastEnqueue time.Time
	// refusalsTried is when refused changes were last retried because refusalsInterval had passed.
	refusalsTried time.Time
	// lastStatus is the answer to the latest heartbeat.
	lastStatus kea.Status
	// disabledAt is when a heartbeat first found the current value of lastStatus.Disabled.
	disabledAt time.Time
}

func newLoop(s *Server) *loop {
	return &loop{
		server:      s,
		snapshots:   newSnapshots(s),
		tickNow:     make(chan struct{}, 1),
		disconnects: make(chan struct{}, 1),
		probed:      make(chan struct{}),
	}
}

// run is the loop's goroutine. It performs each action that is due, until the context ends.
func (l *loop) run(ctx context.Context) {
	s := l.server
	defer func() { s.Client().Close() }()
	ctx = context.WithValue(ctx, loopKey{}, true)
	defer s.saveLast(ctx)
	defer l.setProbed()
	for ctx.Err() == nil {
		switch what, until := l.state().next(time.Now()); what {
		case wait:
			l.wait(ctx, until)
		case checkLeases:
			if err := s.checkLeases(ctx); err != nil {
				l.tick.overdue = true
			}
		case pollRestart:
			l.tick.phase = tickEnded
			l.pollRestart(ctx)
		default:
			l.advance(ctx, what)
		}
	}
}

// wait blocks until the given time, or until something may be due earlier.
func (l *loop) wait(ctx context.Context, until time.Time) {
	l.tick.phase = tickEnded
	select {
	case <-time.After(time.Until(until)):
	case <-l.server.awaiting.changed:
	case <-l.tickNow:
		l.tick.requested = true
	case <-l.disconnects:
		l.watch.disconnected(time.Now(), heartbeatGap(l.server.current.Load().interval))
	case <-ctx.Done():
	}
}

// requestTick asks the loop for an early tick. Concurrent requests share one tick.
func (l *loop) requestTick() {
	select {
	case l.tickNow <- struct{}{}:
	default:
	}
}

// reportDisconnect tells the loop that the server has closed the client's connections.
func (l *loop) reportDisconnect() {
	select {
	case l.disconnects <- struct{}{}:
	default:
	}
}

// requestFullRead makes the loop probe and read the server immediately, because its storage or its
// credentials may have changed.
func (l *loop) requestFullRead() {
	l.rereads.Store(true)
	l.requestTick()
}

// isProbed reports whether the first attempt to read the server has ended.
func (l *loop) isProbed() bool {
	select {
	case <-l.probed:
		return true
	default:
		return false
	}
}

// setProbed ends the first attempt to read the server, even if the attempt failed. Listeners are
// waiting for the server's status, and for the devices that were skipped meanwhile.
func (l *loop) setProbed() {
	if !l.isProbed() {
		close(l.probed)
		c := l.server.takeOnReturn()
		c.Servers = true
		l.server.Notify(c)
	}
}

// advance performs one action of a tick, and updates the server's health with the result.
func (l *loop) advance(ctx context.Context, what action) {
	if what == heartbeat {
		l.tick = tick{began: time.Now()}
	}
	err := l.act(ctx, what)
	if ctx.Err() != nil {
		return
	}
	l.tick.ended = time.Now()
	switch {
	case what == save:
		l.tick.phase = tickEnded
		return
	case err != nil || l.snapshots.failed:
		l.tick.took = 0 // An unanswered command did not keep Kea busy.
	default:
		l.tick.took = l.tick.ended.Sub(l.tick.began)
	}
	switch {
	case err == nil && what == heartbeat:
		l.tick.phase = tickAnswered
		return
	case err == nil:
		l.tick.phase = tickRead
		l.watch.hidden = l.server.Client().HidesExit(l.snapshots.reader.Result().Configuration)
	case errors.Is(err, errFlapping):
		l.tick.phase = tickEnded
		l.server.updateStatus(func(st *ServerStatus) { st.Err = err })
	default:
		l.tick.phase = tickEnded
		if l.suggestsExit(err) && l.server.CheckUsable() == nil {
			l.watch.begin(l.tick.ended) // This may be the first sign of a restart.
		}
		l.discardIfStillExceeded(err)
		l.server.failed(withoutCommand(err))
	}
	l.setProbed()
}

// discardIfStillExceeded frees the memory of a server that is Down for lack of memory, if another attempt to read
// the server has failed for the same reason.
func (l *loop) discardIfStillExceeded(err error) {
	if !memory.IsExceeded(err) || !memory.IsExceeded(l.server.currentStatus().Err) {
		return
	}
	if l.snapshots.reader.Discard() {
		l.server.notifyOnReturn(mirror.Changes{Everything: true}) // The next snapshot cannot tell what has changed.
	}
}

// suggestsExit reports whether the error of an action may mean that Kea has exited.
func (l *loop) suggestsExit(err error) bool {
	if errors.Is(err, syscall.ECONNREFUSED) {
		return true
	}
	return l.watch.hidden && seemsStopped(err) // A proxy accepts connections while Kea is stopped.
}

// act performs one action of a tick. It returns an error if the server is unusable.
func (l *loop) act(ctx context.Context, what action) error {
	s := l.server
	switch what {
	case heartbeat:
		return l.ask(ctx)
	case probeAndReadSnapshot:
		l.lastFullRead = time.Now()
		if err := l.probe(ctx); err != nil {
			return err
		}
		return l.snapshots.take(ctx)
	case readSnapshot:
		if err := s.identity.checkSingleProcess(ctx, snapshotConnections); err != nil {
			return err
		}
		err := l.snapshots.take(ctx)
		if err == nil || l.snapshots.failed {
			return err
		}
		// A snapshot has many pages, so one failure may be transient. Trust the mirror for another
		// tick.
		l.snapshots.failed = true
	case enqueue:
		l.lastEnqueue = time.Now()
		s.Notify(s.takeOnReturn())
	case save:
		s.save(ctx)
	case wait, checkLeases, pollRestart: // These are not part of a tick.
	}
	return nil
}

// ask sends a heartbeat and determines whether the server must be probed again. It returns an error
// if the server is unusable.
func (l *loop) ask(ctx context.Context) error {
	s := l.server
	if err := s.current.Load().err; err != nil {
		return err
	}
	restarted, err := l.heartbeat(ctx)
	if err == nil && s.mirror.LastSnapshot(s.Name).IsZero() {
		// Send a second heartbeat before the first write, to detect a per-request load balancer.
		_, err = l.heartbeat(ctx)
	}
	if restarted {
		l.snapshots.reader.Restarted(s.identity.process.reload)
		s.retrySave()
		s.notifyOnReturn(s.mirror.ForgetRefusals(s.Name))
	}
	if err != nil {
		return err
	}
	if time.Since(l.refusalsTried) > refusalsInterval {
		// A command or a configuration backend may have fixed the cause without a reload.
		l.refusalsTried = time.Now()
		s.notifyOnReturn(s.mirror.ForgetRefusals(s.Name))
	}
	flapping := s.answered(s.identity.balanced)
	if flapping && !restarted { // A restarted Kea refuses machines until it is restored.
		return errFlapping
	}
	if err := s.checkStillDistinct(ctx); err != nil {
		return err
	}
	rereads := l.rereads.Swap(false)
	if rereads {
		l.snapshots.reader.Reconfigured()
	}
	l.tick.changed = restarted || rereads
	return nil
}

// withoutCommand drops the command name from the error of an unreachable server: which command
// failed first is arbitrary, and would make the condition flap.
func withoutCommand(err error) error {
	if u, ok := errors.AsType[*kea.UnreachableError](err); ok {
		return u
	}
	return err
}

// heartbeat reads the server's status, and reports whether Kea has restarted or reloaded since the
// previous heartbeat, which discards its unsaved changes. A failed command is retried once, because
// the failure may be transient and an outage can enqueue 50,000 resources.
func (l *loop) heartbeat(ctx context.Context) (restarted bool, err error) {
	s := l.server
	if s.admission.window.burstEnded() {
		s.Client().Close() // Other clients of Kea need its file descriptors too.
	}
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
	last := l.lastStatus
	l.lastStatus = st
	if st.Disabled != last.Disabled || s.CheckUsable() != nil {
		l.disabledAt = answered
	}
	l.watch.end()
	s.admission.window.heartbeatTook(answered.Sub(asked))
	first := s.identity.process.asked.IsZero()
	restarted, another := s.identity.observe(ctx, st, asked, answered)
	s.confirmSave(restarted)
	haState := ""
	if len(st.HA) > 0 {
		haState = st.HA[0].State
	}
	s.updateStatus(func(status *ServerStatus) {
		status.HAState = haState
		status.HA = st.HA
	})
	if another {
		return true, severalProcessesError{s.set.family}
	}
	if restarted && !first {
		s.set.log.Info("Kea server restarted or reloaded its configuration", "server", s.Name)
		s.setStatus(func(status *ServerStatus) { status.Restarts++ })
	}
	if !restarted && servingChanged(last, st) {
		s.updateProblems() // After a restart, the snapshot does this.
	}
	return restarted, nil
}

// servingChanged reports whether two statuses differ in a value that determines which clients Kea answers.
func servingChanged(before, now kea.Status) bool {
	return now.Disabled != before.Disabled ||
		!slices.Equal(now.SocketErrors, before.SocketErrors) ||
		!slices.EqualFunc(now.HA, before.HA, kea.HAStatus.Equal)
}

// probe identifies the Kea process and its capabilities. It sends no write command.
func (l *loop) probe(ctx context.Context) error {
	s := l.server
	if err := s.identity.readInstance(ctx); err != nil {
		return err
	}
	if err := s.checkDistinct(); err != nil {
		return err
	}
	if err := s.identity.checkSingleProcess(ctx, probeConnections); err != nil {
		return err
	}
	c, err := l.snapshots.reader.Probe(ctx)
	if err == nil {
		s.updateStatus(func(st *ServerStatus) {
			st.Version = c.Version
			st.MissingHooks = c.MissingHooks
		})
	}
	return err
}
