// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A pool contains the connections of one client. Clients share a budget but never a connection, because a
// connection carries the client certificate and has passed the client's address check.
type pool struct {
	host, port string
	// proxied means that a proxy resolves the host.
	proxied bool
	// template is cloned for each slot.
	template *http.Transport
	// disconnected is Config.Disconnected.
	disconnected func()

	// budgets.mu guards the fields below. endpoint and timedOut describe the latest command. busy counts
	// the running commands, and open the connections.
	endpoint   string
	timedOut   bool
	busy, open int
}

// use calls send with a transport that has one connection, after waiting for that connection for at most
// timeout.
func (p *pool) use(ctx context.Context, timeout time.Duration, send func(http.RoundTripper) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	endpoint, err := p.resolve(ctx)
	if err != nil {
		return err
	}
	s := budgets.acquire(ctx, endpoint, p)
	if s == nil {
		return ctx.Err()
	}
	err = send(s.transport)
	if err != nil {
		s.close()
	}
	s.answered.Store(err == nil)
	budgets.release(s, errors.Is(err, context.DeadlineExceeded))
	return err
}

// resolve returns the server's lowest IP address with the port, so that all names of a server share a budget.
func (p *pool) resolve(ctx context.Context) (string, error) {
	if endpoint, connected := budgets.connectedTo(p); connected {
		return endpoint, nil
	}
	if p.proxied {
		return net.JoinHostPort(strings.ToLower(p.host), p.port), nil
	}
	addresses, err := net.DefaultResolver.LookupNetIP(ctx, "ip", p.host)
	if err != nil {
		return "", err
	}
	lowest := slices.MinFunc(addresses, func(a, b netip.Addr) int { return a.Unmap().Compare(b.Unmap()) })
	return net.JoinHostPort(lowest.Unmap().String(), p.port), nil
}

// A slot is the right to one connection. net/http can limit only the connections of a single transport, so
// each slot has its own.
type slot struct {
	pool      *pool
	budget    *budget
	transport *http.Transport
	// answered means that the slot's latest command got a response.
	answered atomic.Bool
	// open counts the slot's connections. budgets.mu guards it.
	open int
}

func (p *pool) newSlot(b *budget) *slot {
	s := &slot{pool: p, budget: b, transport: p.template.Clone()}
	s.transport.DialContext = s.dial
	return s
}

// dial opens the slot's connection. net/http reads from idle connections, so it notices Kea's exit immediately.
func (s *slot) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := s.pool.template.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	budgets.connected(s)
	return &trackedConn{
		Conn: conn,
		ended: func(byServer bool) {
			for _, p := range budgets.disconnected(s, byServer) {
				if p.disconnected != nil {
					p.disconnected()
				}
			}
		},
	}, nil
}

// close closes the slot's connection. It also cancels a dial or TLS handshake, which net/http would continue
// after the command has timed out.
func (s *slot) close() { s.transport.CloseIdleConnections() }

// trackedConn is a connection that calls ended once, when either side has closed it.
type trackedConn struct {
	net.Conn

	once  sync.Once
	ended func(byServer bool)
}

// Arguments of trackedConn.ended.
const (
	closedByServer = true
	closedByClient = false
)

// Read implements net.Conn.
func (c *trackedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err != nil {
		c.once.Do(func() { c.ended(closedByServer) })
	}
	return n, err
}

// Close implements net.Conn.
func (c *trackedConn) Close() error {
	c.once.Do(func() { c.ended(closedByClient) })
	return c.Conn.Close()
}

// HidesExit reports whether Kea may exit without a call of Config.Disconnected, because the client has no
// lasting connection to Kea itself. A proxy or a Control Agent keeps its connections open. conf is Kea's
// configuration, or nil if it is unknown.
func (c *Client) HidesExit(conf *Configuration) bool { return c.hidesExit(conf) }

func hidesExit(cfg Config, u *url.URL) func(*Configuration) bool {
	isProxied := cfg.Proxy && usesProxy(http.ProxyFromEnvironment, u)
	isPortOfURL := func(port uint16) bool { return strconv.Itoa(int(port)) == cmp.Or(u.Port(), defaultPort(u)) }
	return func(conf *Configuration) bool {
		if cfg.DisableKeepAlives || isProxied {
			return true
		}
		if cfg.Transport != nil {
			return false // The connections are the caller's concern.
		}
		connectsToKeaItself := conf != nil && slices.ContainsFunc(conf.SocketPorts, isPortOfURL)
		return !connectsToKeaItself
	}
}
