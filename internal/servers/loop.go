// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// refusalsInterval is how often changes that Kea refused are sent again.
const refusalsInterval = time.Hour

// run is the server's loop. It performs each action that is due, until the context ends.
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

// wait blocks until the given time, or until something may be due earlier.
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

// requestTick asks the loop for an early tick. Concurrent requests share one tick.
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

// advance performs one action of a tick, and updates the server's health with the result.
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
		s.tick.took = 0 // An unanswered command did not keep Kea busy.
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

// act performs one action of a tick. It returns an error if the server is unusable.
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
		// A snapshot has many pages, so one failure may be transient. Trust the mirror for another
		// tick.
		s.snapshotFailed = true
	case enqueue:
		s.lastEnqueue = time.Now()
		s.Notify(s.takeOnReturn())
	case save:
		s.save(ctx)
	case wait, checkLeases: // These are not part of a tick.
	}
	return nil
}

// ask sends a heartbeat and determines whether the server must be probed again. It returns an error
// if the server is unusable.
func (s *Server) ask(ctx context.Context) error {
	if err := s.current.Load().err; err != nil {
		return err
	}
	restarted, err := s.heartbeat(ctx)
	if err == nil && s.mirror.LastSnapshot(s.Name).IsZero() {
		// Send a second heartbeat before the first write, to detect a per-request load balancer.
		_, err = s.heartbeat(ctx)
	}
	if restarted {
		s.inspection.due, s.inspection.database, s.memoryLost = true, nil, true
		s.addressesUnique.Store(false) // The configuration may have changed.
		s.retrySave()
		s.notifyOnReturn(s.mirror.ForgetRefusals(s.Name))
	}
	if err != nil {
		return err
	}
	if time.Since(s.refusalsTried) > refusalsInterval {
		// A command or a configuration backend may have fixed the cause without a reload.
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
		s.inspection.due, s.inspection.database = true, nil // The account or the storage may have changed.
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

// answered records a successful heartbeat, and reports whether the server must answer for longer
// before it is read. A server that was unusable although it answered stays Down.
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
