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

// admission decides which commands are sent to a server, and when.
type admission struct {
	name    string
	monitor *monitor
	// checkOpen returns an error once the set has stopped. requestTick asks for a heartbeat.
	checkOpen   func() error
	requestTick func()

	window *window
}

func newAdmission(name string, m *monitor, checkOpen func() error, requestTick func()) *admission {
	return &admission{name: name, monitor: m, checkOpen: checkOpen, requestTick: requestTick, window: newWindow()}
}

// admit limits the concurrent commands of callers, and refuses their commands while the
// server does not answer or after the set has stopped. It always admits the loop's commands.
func (a *admission) admit(ctx context.Context) (done func(error), err error) {
	if ctx.Value(loopKey{}) != nil {
		return func(error) {}, nil
	}
	check := a.checkAdmits
	if ctx.Value(readBackKey{}) != nil {
		check = a.monitor.CheckUsable
	}
	if err := check(); err != nil {
		return nil, err
	}
	if err := a.window.enter(ctx); err != nil {
		return nil, fmt.Errorf("gave up waiting for earlier commands to server %s: %w", a.name, err)
	}
	if err := check(); err != nil {
		a.window.leave()
		return nil, err
	}
	began := time.Now()
	return func(err error) {
		took := time.Since(began)
		if err == nil || errors.Is(err, kea.ErrNotFound) { // Other errors may have come from a proxy, or from this process.
			a.window.answered(took)
		}
		a.window.leave()
		_, unanswered := errors.AsType[*kea.UnreachableError](err)
		if a.monitor.commandEnded(!unanswered) {
			a.requestTick()
		}
	}, nil
}

// checkAdmits returns an error if callers may not send commands to the server.
func (a *admission) checkAdmits() error {
	if err := a.checkOpen(); err != nil {
		return err
	}
	return a.monitor.CheckAnswers()
}
