// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/http/httptrace"
	"sync/atomic"
	"testing"
)

// LeaveIdleConnection sends commands until the client keeps a connection open. On a busy machine, net/http
// closes a connection if its writing goroutine is more than 50 ms late.
func LeaveIdleConnection(t *testing.T, c *Client) {
	t.Helper()
	var kept atomic.Bool
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{PutIdleConn: func(error) { kept.Store(true) }})
	for !kept.Load() {
		if _, err := c.Status(ctx); err != nil {
			t.Fatal(err)
		}
	}
}
