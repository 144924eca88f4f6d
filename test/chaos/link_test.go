// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"errors"
	"io"
	"net"
	"sync"
	"testing"
)

// A link is a TCP proxy between two programs. A cut link silently holds back all data. A severed
// link resets its connections.
type link struct {
	listener net.Listener
	to       string

	mu      sync.Mutex    // guards the fields below
	open    chan struct{} // closed while data passes
	severed bool
	conns   map[net.Conn]bool
}

// newLink creates a link to an address.
func newLink(t testing.TB, to string) *link {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	out := &link{listener: l, to: to, open: make(chan struct{}), conns: map[net.Conn]bool{}}
	close(out.open)
	var serving sync.WaitGroup
	serving.Go(out.serve)
	t.Cleanup(func() {
		_ = l.Close()
		out.mend()  // Unblock the forwarding goroutines,
		out.reset() // and make them exit.
		serving.Wait()
	})
	return out
}

// address returns the address on which the link listens.
func (l *link) address() string { return l.listener.Addr().String() }

// cut holds back all data until the link is mended.
func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-l.open:
		l.open = make(chan struct{})
	default: // The link is already cut.
	}
}

// sever resets all current and new connections.
func (l *link) sever() {
	l.mu.Lock()
	l.severed = true
	l.mu.Unlock()
	l.reset()
}

// mend reverts cut and sever.
func (l *link) mend() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.severed = false
	select {
	case <-l.open:
	default:
		close(l.open)
	}
}

func (l *link) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		if tcp, ok := c.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0) // Send RST instead of FIN.
		}
		_ = c.Close()
	}
	clear(l.conns)
}

func (l *link) serve() {
	var passing sync.WaitGroup
	defer passing.Wait()
	for {
		from, err := l.listener.Accept()
		if err != nil {
			return // The test is over.
		}
		passing.Go(func() { l.pass(from) })
	}
}

// pass forwards a connection until one side closes it.
func (l *link) pass(from net.Conn) {
	defer l.drop(from)
	if !l.add(from) {
		return
	}
	l.wait()
	to, err := net.Dial("tcp", l.to)
	if err != nil {
		return
	}
	defer l.drop(to)
	if !l.add(to) {
		return
	}
	var back sync.WaitGroup
	back.Go(func() { l.copy(from, to) })
	l.copy(to, from)
	back.Wait()
}

// copy forwards the data of one direction, and then its end of stream.
func (l *link) copy(to, from net.Conn) {
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		ended := errors.Is(err, io.EOF)
		readFailed := err != nil && !ended
		l.wait()
		_, writeErr := to.Write(buffer[:n])
		if readFailed || writeErr != nil {
			_ = to.Close()
			_ = from.Close()
			return
		}
		if ended {
			if tcp, ok := to.(*net.TCPConn); ok {
				_ = tcp.CloseWrite()
			}
			return
		}
	}
}

// wait blocks while the link is cut.
func (l *link) wait() {
	l.mu.Lock()
	open := l.open
	l.mu.Unlock()
	<-open
}

// add registers a connection. It returns false if the link is severed.
func (l *link) add(c net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns[c] = true
	return !l.severed
}

// drop closes a connection.
func (l *link) drop(c net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
	_ = c.Close()
}
