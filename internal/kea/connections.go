// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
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

// HidesExit reports whether Kea may exit without a call of Config.Disconnected, because the client has no
// lasting connection to Kea itself. A proxy or a Control Agent keeps its connections open. conf is Kea's
// configuration, or nil if it is unknown.
func (c *Client) HidesExit(conf *Configuration) bool { return c.hidesExit(conf) }

func hidesExit(cfg Config, u *url.URL) func(*Configuration) bool {
	always := cfg.DisableKeepAlives || cfg.Proxy && usesProxy(http.ProxyFromEnvironment, u)
	isPort := func(port uint16) bool { return strconv.Itoa(int(port)) == cmp.Or(u.Port(), defaultPort(u)) }
	return func(conf *Configuration) bool {
		// With Config.Transport, the connections are the caller's concern.
		return always || cfg.Transport == nil && (conf == nil || !slices.ContainsFunc(conf.SocketPorts, isPort))
	}
}
