// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"syscall"
)

// SocketPath returns the path in the URL of a Unix control socket, such as unix:///run/kea/kea4-ctrl-socket.
// It returns false for any other URL.
func SocketPath(url string) (string, bool) { return strings.CutPrefix(url, "unix://") }

// A socketTransport sends the body of each request to a Unix control socket. Kea speaks no HTTP there: it
// reads one command, writes the response, and closes the connection (Kea ARM, "UNIX Control Socket").
type socketTransport struct{ path string }

// RoundTrip implements http.RoundTripper.
func (t socketTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	defer func() { _ = r.Body.Close() }()
	conn, err := new(net.Dialer).DialContext(r.Context(), "unix", t.path)
	if err != nil {
		return nil, err
	}
	body := &socketBody{
		conn:       conn,
		contextErr: r.Context().Err,
		stop:       context.AfterFunc(r.Context(), func() { _ = conn.Close() }),
	}
	if _, err := io.Copy(conn, r.Body); err != nil {
		return nil, errors.Join(r.Context().Err(), err, body.Close())
	}
	return &http.Response{StatusCode: http.StatusOK, Body: body, ContentLength: -1}, nil
}

// A socketBody is a response that ends with its connection, or with the request's context.
type socketBody struct {
	conn       net.Conn
	contextErr func() error
	stop       func() bool
}

// Read implements io.Reader.
func (b *socketBody) Read(p []byte) (int, error) {
	n, err := b.conn.Read(p)
	if errors.Is(err, net.ErrClosed) {
		err = errors.Join(b.contextErr(), err)
	}
	return n, err
}

// Close implements io.Closer.
func (b *socketBody) Close() error {
	b.stop()
	return b.conn.Close()
}

// socketReason explains why a Unix control socket cannot be used, or returns "".
func (c *Client) socketReason(err error) string {
	if op, ok := errors.AsType[*net.OpError](err); !ok || op.Net != "unix" {
		return ""
	}
	switch daemon := c.family.Daemon(); {
	case errors.Is(err, fs.ErrNotExist):
		return "the socket does not exist: check that " + daemon + " is running on this machine, and compare the path with socket-name in " + daemon + ".conf"
	case errors.Is(err, fs.ErrPermission):
		return "permission to open the socket is denied: run the command as root or as the user of " + daemon
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused: " + daemon + " is not running, or the path is not a socket"
	case errors.Is(err, syscall.EINVAL):
		return "the path is too long for a socket: compare it with socket-name in " + daemon + ".conf"
	default:
		return ""
	}
}
