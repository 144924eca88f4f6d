// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// refusalsInterval is how often changes that Kea has not accepted are sent again.
const refusalsInterval = time.Hour

// run does what is due about the server, one thing after the other, until the context ends.
func (s *Server) run(ctx context.Context) {
	defer func() { s.Client().Close() }()
	defer s.background.Wait()
	ctx = context.WithValue(ctx, loopKey{}, true)
	defer s.saveLast(ctx)
	defer s.setProbed()
	for ctx.Err() == nil {
		switch what, until := s.state().next(time.Now()); what {
		case wait:
			s.wait(ctx, until)
		case checkLeases:
			s.tick.overdue = s.checkLeases(ctx) != nil
		default:
			s.advance(ctx, what)
		}
	}
}

// wait waits until a time, or until there may be something to do before.
func (s *Server) wait(ctx context.Context, until time.Time) {
	s.tick.phase = tickEnded
	select {
	case <-time.After(time.Until(until)):
	case <-s.awaiting.added:
	case <-s.tickNow:
		s.tick.requested = true
	case <-ctx.Done():
	}
}

// requestTick asks the loop for a tick. Requests that are made at the same time share one.
func (s *Server) requestTick() {
	select {
	case s.tickNow <- struct{}{}:
	default:
	}
}

// setProbed ends the first attempt to read the server, even if the attempt failed. Listeners are
// waiting for the server's status, and for the devices that were skipped meanwhile.
func (s *Server) setProbed() {
	if !s.isProbed() {
		close(s.probed)
		c := s.takeOnReturn()
		c.Servers = true
		s.Notify(c)
	}
}

// advance takes an action of a tick, and records the health of the server by that.
func (s *Server) advance(ctx context.Context, what action) {
	if what == heartbeat {
		s.tick = tick{began: time.Now()}
	}
	err := s.act(ctx, what)
	if ctx.Err() != nil {
		return
	}
	s.tick.ended = time.Now()
	switch {
	case what == save:
		s.tick.phase = tickEnded
		return
	case err != nil || s.snapshotFailed:
		s.tick.took = 0 // A command that was not answered has taken Kea no time.
	default:
		s.tick.took = s.tick.ended.Sub(s.tick.began)
	}
	switch {
	case err == nil && what == heartbeat:
		s.tick.phase = tickAnswered
		return
	case err == nil:
		s.tick.phase = tickRead
	case errors.Is(err, errUnsteady):
		s.tick.phase = tickEnded
		s.updateStatus(func(st *ServerStatus) { st.Err = err })
	default:
		s.tick.phase = tickEnded
		s.failed(withoutCommand(err))
	}
	s.setProbed()
}

// act takes an action of a tick. An error if the server cannot be used.
func (s *Server) act(ctx context.Context, what action) error {
	switch what {
	case heartbeat:
		return s.ask(ctx)
	case probeAndReadSnapshot:
		s.lastFullRead = time.Now()
		if err := s.probe(ctx); err != nil {
			return err
		}
		return s.takeSnapshot(ctx)
	case readSnapshot:
		if err := s.checkSingleProcess(ctx, snapshotConnections); err != nil {
			return err
		}
		err := s.takeSnapshot(ctx)
		if err == nil || s.snapshotFailed {
			return err
		}
		// One failure may be a passing one, a page of many: the last known content holds for another tick.
		s.snapshotFailed = true
	case enqueue:
		s.lastEnqueue = time.Now()
		s.Notify(s.takeOnReturn())
	case save:
		s.save(ctx)
	case wait, checkLeases: // They are no part of a tick.
	}
	return nil
}

// ask sends heartbeats, and finds out whether the server has changed. An error if it is not to be used.
func (s *Server) ask(ctx context.Context) error {
	if err := s.current.Load().err; err != nil {
		return err
	}
	restarted, err := s.heartbeat(ctx)
	if err == nil && s.mirror.LastSnapshot(s.Name).IsZero() {
		// Twice before anything is written: a load balancer may lead to another server each time.
		_, err = s.heartbeat(ctx)
	}
	if restarted {
		s.inspection.due, s.inspection.database, s.memoryLost = true, nil, true
		s.addressesUnique.Store(false) // Its configuration may be another one.
		s.retrySave()
		s.notifyOnReturn(s.mirror.ForgetRefusals(s.Name))
	}
	if err != nil {
		return err
	}
	if time.Since(s.refusalsTried) > refusalsInterval {
		// A command or a configuration backend may have mended the cause, which is no restart.
		s.refusalsTried = time.Now()
		s.notifyOnReturn(s.mirror.ForgetRefusals(s.Name))
	}
	if s.answered() {
		return errUnsteady
	}
	if err := s.checkDistinct(); err != nil {
		return err
	}
	rereads := s.rereads.Swap(false)
	if rereads {
		s.inspection.due, s.inspection.database = true, nil // Another account may see more, and storage may be another.
	}
	s.tick.changed = restarted || rereads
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

// answered records that the heartbeat was answered, and reports whether the server has to answer
// for longer before it is read. One that answers and cannot be used as it is does not return by
// that.
func (s *Server) answered() (unsteady bool) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	var unreachable *kea.UnreachableError
	if s.health.state == Suspect || errors.As(s.status.Err, &unreachable) || errors.Is(s.status.Err, errSeveralProcesses) && !s.balanced {
		s.health.answered(now)
	}
	return s.health.unsteady(now, s.interval())
}
