// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// run runs a set until the test ends.
func run(t *testing.T, c Config) *Set {
	t.Helper()
	set, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() { set.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return set
}

// balancer assigns each connection to the next of the first n backends.
type balancer struct {
	backends []*keatest.Server
	n, next  atomic.Int64
}

func (b *balancer) start(t *testing.T) (url string) {
	type backendKey struct{}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Context().Value(backendKey{}).(*keatest.Server).ServeHTTP(w, r)
	}))
	server.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, backendKey{}, b.backends[b.next.Add(1)%b.n.Load()])
	}
	server.Start()
	t.Cleanup(server.Close)
	return server.URL
}

// TestBalancer checks that a balancer that chooses a server per connection is detected before the
// server is first used and when it gains a backend, and that the server recovers afterwards.
func TestBalancer(t *testing.T) {
	for name, forbidden := range map[string][]string{
		// As in two containers that started together, status-get cannot tell the servers apart.
		"SamePID":      nil,
		"NoStatistics": {"statistic-get"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := keatest.Options{Forbidden: forbidden}
			b := &balancer{backends: []*keatest.Server{keatest.NewOffline(t, options), keatest.NewOffline(t, options)}}
			if forbidden != nil {
				b.backends[1].Restart() // It gets a different PID.
			}
			b.n.Store(2)
			set := run(t, Config{
				Interval: 300 * time.Millisecond,
				Servers:  []ServerConfig{{Name: "kea", Kea: kea.Config{URL: b.start(t)}}},
			})
			await := func(want error) {
				t.Helper()
				testenv.Eventually(t, fmt.Sprint("the server's error to be ", want), func(context.Context) error {
					if st := set.Servers()[0]; !errors.Is(st.Err, want) || (st.State == Up) != (want == nil) {
						return fmt.Errorf("the server is %q with the error %v", st.State, st.Err) //nolint:errorlint // It may be nil.
					}
					return nil
				})
			}
			await(severalProcessesError{})
			if !set.Servers()[0].LastRead.IsZero() {
				t.Error("the server was used before the balancer was detected")
			}
			b.n.Store(1)
			await(nil)
			b.n.Store(2)
			await(severalProcessesError{})
		})
	}
}
