// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// loopKey marks the context of a server's loop, and readBackKey marks the context of a read-back.
type (
	loopKey     struct{}
	readBackKey struct{}
)

// WithReadBack returns a context for the commands that determine the outcome of a write. They are
// sent even if the write was not answered, because only the connection may have failed. After a
// timeout they are not, because the server probably hangs.
func WithReadBack(ctx context.Context, werr error) context.Context {
	if errors.Is(werr, context.DeadlineExceeded) {
		return ctx
	}
	return context.WithValue(ctx, readBackKey{}, true)
}

// admit limits callers to callerCommands concurrent commands, and refuses their commands while the
// server does not answer or after the set has stopped. It always admits the loop's commands.
func (s *Server) admit(ctx context.Context) (done func(error), err error) {
	if ctx.Value(loopKey{}) != nil {
		return func(error) {}, nil
	}
	check := s.checkAdmits
	if ctx.Value(readBackKey{}) != nil {
		check = s.CheckUsable
	}
	if err := check(); err != nil {
		return nil, err
	}
	select {
	case s.semaphore <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("gave up waiting for earlier commands to server %s: %w", s.Name, ctx.Err())
	}
	if err := check(); err != nil {
		<-s.semaphore
		return nil, err
	}
	began := time.Now()
	return func(err error) {
		<-s.semaphore
		_, unanswered := errors.AsType[*kea.UnreachableError](err)
		if !unanswered {
			s.busy.Add(int64(time.Since(began)))
		}
		s.outcome(!unanswered)
	}, nil
}

// checkAdmits returns an error if callers may not send commands to the server.
func (s *Server) checkAdmits() error {
	if err := s.set.checkOpen(); err != nil {
		return err
	}
	return s.CheckAnswers()
}

// outcome records whether a command was answered. If it was not, the loop sends a heartbeat.
func (s *Server) outcome(answered bool) {
	s.mu.Lock()
	suspect := false
	if answered {
		s.health.commandAnswered()
	} else {
		suspect = s.health.commandFailed()
	}
	s.mu.Unlock()
	if suspect {
		s.requestTick()
	}
}
