// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// A Link is a TCP proxy that stands in for the network between the provider and a server. It is safe
// for concurrent use.
type Link struct {
	// Address is the host and port to connect to.
	Address string

	delivered func(request []byte)
	// delay is in nanoseconds.
	delay atomic.Int64
}

// NewLink returns a link to a server's host and port. It calls delivered, which may be nil, with each
// part of a request that it has passed to the server.
func NewLink(tb testing.TB, server string, delivered func(request []byte)) *Link {
	tb.Helper()
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = listener.Close() })
	l := &Link{Address: listener.Addr().String(), delivered: delivered}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go l.serve(client, server)
		}
	}()
	return l
}

// SetDelay sets the round-trip time that the link adds to each request and to each new connection.
func (l *Link) SetDelay(d time.Duration) { l.delay.Store(int64(d)) }

// A segment is a part of a request, with the time at which it reaches the server.
type segment struct {
	data []byte
	due  time.Time
}

// serve forwards one connection until either side closes it.
func (l *Link) serve(client net.Conn, address string) {
	defer func() { _ = client.Close() }()
	time.Sleep(time.Duration(l.delay.Load())) // The TCP handshake takes one round trip.
	server, err := new(net.Dialer).DialContext(context.Background(), "tcp", address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	}()
	segments := make(chan segment, 1024)
	defer close(segments)
	go l.deliver(server, segments)
	for buffer := make([]byte, 64<<10); ; {
		n, err := client.Read(buffer)
		if err != nil {
			return
		}
		segments <- segment{bytes.Clone(buffer[:n]), time.Now().Add(time.Duration(l.delay.Load()))}
	}
}

func (l *Link) deliver(server net.Conn, segments <-chan segment) {
	defer func() { _ = server.Close() }()
	for s := range segments {
		time.Sleep(time.Until(s.due))
		_, err := server.Write(s.data)
		if err == nil && l.delivered != nil {
			l.delivered(s.data)
		}
	}
}
