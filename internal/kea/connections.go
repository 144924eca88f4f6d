// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// reportDisconnects makes a transport call disconnected when the server has closed the transport's
// last open connection. net/http reads from idle connections, so it notices that immediately.
func reportDisconnects(t *http.Transport, disconnected func()) {
	dial := t.DialContext
	var open atomic.Int32
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		open.Add(1)
		return &trackedConn{Conn: conn, ended: func(byServer bool) {
			if open.Add(-1) == 0 && byServer {
				disconnected()
			}
		}}, nil
	}
}

// trackedConn is a connection that calls ended once, when either side has closed it.
type trackedConn struct {
	net.Conn

	once  sync.Once
	ended func(byServer bool)
}

// Read implements net.Conn.
func (c *trackedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err != nil {
		c.once.Do(func() { c.ended(true) })
	}
	return n, err
}

// Close implements net.Conn.
func (c *trackedConn) Close() error {
	c.once.Do(func() { c.ended(false) })
	return c.Conn.Close()
}
