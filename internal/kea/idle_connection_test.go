// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"net/http/httptrace"
	"sync/atomic"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// LeaveIdleConnection sends commands until the client keeps a connection open. On a busy machine, net/http
// closes a connection if its writing goroutine is more than 50 ms late.
func LeaveIdleConnection(t *testing.T, c *Client) {
	t.Helper()
	testenv.Eventually(t, "an idle connection", func(ctx context.Context) error {
		var kept atomic.Bool
		trace := &httptrace.ClientTrace{PutIdleConn: func(err error) { kept.Store(err == nil) }}
		if _, err := c.Status(httptrace.WithClientTrace(ctx, trace)); err != nil {
			t.Fatal(err)
		}
		if !kept.Load() {
			return errors.New("the client has closed the connection after the command")
		}
		return nil
	})
}
