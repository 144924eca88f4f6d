// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A budgetServer answers status-get, except at the path /hang. It fails the test if two users share a connection.
type budgetServer struct {
	*httptest.Server

	t           *testing.T
	connections atomic.Int32
}

func newBudgetServer(t *testing.T) *budgetServer {
	type userKey struct{}
	s := &budgetServer{t: t}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, _, _ := r.BasicAuth()
		if previous := r.Context().Value(userKey{}).(*atomic.Value).Swap(user); previous != nil && previous != user {
			t.Errorf("user %s has the connection of user %s", user, previous)
		}
		io.Copy(io.Discard, r.Body)
		if r.URL.Path == "/hang" {
			<-r.Context().Done()
		}
		io.WriteString(w, `[{"result": 0, "arguments": {"pid": 1}}]`)
	}))
	s.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, userKey{}, new(atomic.Value))
	}
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		s.connections.Add(map[http.ConnState]int32{http.StateNew: 1, http.StateClosed: -1}[state])
	}
	s.Start()
	t.Cleanup(s.Close)
	return s
}

func (s *budgetServer) client(cfg Config) *Client {
	cfg.Timeout = testenv.Patience
	c, err := NewClient(cfg)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(c.Close)
	return c
}

// await waits for a number of open connections, and of commands that wait for a connection.
func (s *budgetServer) await(connections, waiting int) {
	s.t.Helper()
	testenv.Eventually(s.t, fmt.Sprintf("%d connections and %d waiting commands", connections, waiting), func(context.Context) error {
		budgets.mu.Lock()
		defer budgets.mu.Unlock()
		b := budgets.byEndpoint[s.Listener.Addr().String()]
		open := int(s.connections.Load())
		hasBudget := b != nil
		wantBudget := connections != 0
		if open != connections || hasBudget != wantBudget {
			return fmt.Errorf("there are %d connections, and the budget is %+v", open, b)
		}
		if hasBudget && len(b.waiting) != waiting {
			return fmt.Errorf("%d commands are waiting, and the budget is %+v", len(b.waiting), b)
		}
		return nil
	})
}

// TestBudgetIncludesIdleConnections also checks that the clients without a connection learn of Kea's exit.
func TestBudgetIncludesIdleConnections(t *testing.T) {
	t.Parallel()
	const clients = 300
	s := newBudgetServer(t)
	urls := []string{s.URL, s.URL + "/path", strings.Replace(s.URL, "127.0.0.1", "localhost", 1)}
	var notified atomic.Int32
	var commands sync.WaitGroup
	all := make([]*Client, clients)
	for i := range all {
		all[i] = s.client(Config{URL: urls[i%len(urls)], Username: fmt.Sprint(i), Disconnected: sync.OnceFunc(func() { notified.Add(1) })})
		for range 3 {
			commands.Go(func() {
				if _, err := all[i].Status(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
	}
	commands.Wait()
	// Only new connections fill the gaps that net/http has left in the budget. The clients take turns, so that
	// the later clients have lost their idle connections and cannot reuse them.
	for _, c := range all {
		LeaveIdleConnection(t, c)
	}
	s.await(connectionBudget, 0)
	if n := notified.Load(); n > 0 {
		t.Errorf("%d clients took the loss of an idle connection for Kea's exit", n)
	}
	s.CloseClientConnections()
	testenv.Eventually(t, "the notification of every client", func(context.Context) error {
		if n := notified.Load(); n < clients {
			return fmt.Errorf("%d were notified", n)
		}
		return nil
	})
	s.await(0, 0)
}

func TestBudgetWithHangingClients(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		clients, commands int
		timedOut          bool
	}{
		"ManyCommands": {clients: 1, commands: 2 * connectionBudget},
		"ManyClients":  {clients: 2 * connectionBudget, commands: 1, timedOut: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBudgetServer(t)
			ctx, cancel := context.WithCancel(t.Context())
			var commands sync.WaitGroup
			for range tc.clients {
				c := s.client(Config{URL: s.URL + "/hang"})
				if tc.timedOut {
					brief, cancel := context.WithTimeout(ctx, time.Millisecond)
					if _, err := c.Status(brief); !errors.Is(err, context.DeadlineExceeded) {
						t.Errorf("want a timeout, got %v", err)
					}
					cancel()
				}
				for range tc.commands {
					commands.Go(func() { c.Status(ctx) })
				}
			}
			const unreserved = connectionBudget - reservedConnections
			s.await(unreserved, tc.clients*tc.commands-unreserved)
			if _, err := s.client(Config{URL: s.URL, DisableKeepAlives: true}).Status(ctx); err != nil {
				t.Errorf("the command of another client failed: %v", err)
			}
			cancel()
			commands.Wait()
			s.await(0, 0)
		})
	}
}

// TestBudgetEndsHangingHandshake checks that a connection does not outlive its slot.
func TestBudgetEndsHangingHandshake(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	c, err := NewClient(Config{URL: "https://" + listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	go c.Status(ctx)
	conn, err := listener.Accept()
	cancel()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetReadDeadline(time.Now().Add(testenv.Patience))
	if _, err := io.Copy(io.Discard, conn); err != nil {
		t.Errorf("the client did not close the connection: %v", err)
	}
}
