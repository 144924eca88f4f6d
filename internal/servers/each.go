// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"sync"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// What a resource needs is done on every server that can be used: Each and EachForWrite do it, and
// Outcome says what came of it. Nothing need be done about a server that does not answer: its
// commands fail at once, and the resource is enqueued when the server returns.

// A Result is what came of a task on one server.
type Result struct {
	Server *Server
	Err    error
}

// Each does something on some servers, at once on all of them. The results are in the order of the servers.
func Each(some []*Server, do func(*Server) error) []Result {
	out := make([]Result, len(some))
	var wg sync.WaitGroup
	for i, s := range some {
		wg.Go(func() { out[i] = Result{s, do(s)} })
	}
	wg.Wait()
	return out
}

// EachForWrite is Each for writes. Servers that write to a database come one after the other, and get the results of
// those before: two databases of which the configuration does not say so may be one, and two updates of a host at the
// same time lose it.
func EachForWrite(some []*Server, do func(s *Server, before []error) error) []Result {
	out := make([]Result, len(some))
	var wg sync.WaitGroup
	var databases []int
	for i, s := range some {
		if s.mirror.Settings(s.Name).Primary == kea.TargetDatabase {
			databases = append(databases, i)
			continue
		}
		wg.Go(func() { out[i] = Result{s, do(s, nil)} })
	}
	var before []error
	for _, i := range databases {
		out[i] = Result{some[i], do(some[i], before)}
		before = append(before, out[i].Err)
	}
	wg.Wait()
	return out
}

// Outcome returns the errors of servers that answered. Those of the others count only if no server is left: the topic
// is notified when they return.
func Outcome(results []Result, topic mirror.Topic) error {
	var answered, unavailable []error
	for _, r := range results {
		if IsUnavailable(r.Err) {
			r.Server.EnqueueOnReturn(topic)
			unavailable = append(unavailable, r.Err)
			continue
		}
		answered = append(answered, r.Err)
	}
	if len(answered) == 0 {
		return errors.Join(unavailable...)
	}
	return errors.Join(answered...)
}
