// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"sync"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Each and EachForWrite run a resource's task on the servers, and Outcome combines the results.
// Callers need no special handling for an unavailable server: its commands fail immediately, and
// the resource is enqueued when the server returns.

// A Result is the outcome of a task on one server.
type Result struct {
	Server *Server
	Err    error
}

// Each runs a task on the given servers concurrently. The results are in the order of the servers.
func Each(some []*Server, do func(*Server) error) []Result {
	out := make([]Result, len(some))
	var wg sync.WaitGroup
	for i, s := range some {
		wg.Go(func() { out[i] = Result{s, do(s)} })
	}
	wg.Wait()
	return out
}

// EachForWrite is Each for writes. Servers that write to a database run sequentially, and receive
// the errors of their predecessors. They may share the database without hosts.shared being set, and
// two concurrent updates of one reservation would lose it.
func EachForWrite(some []*Server, do func(s *Server, before []error) error) []Result {
	if len(some) == 1 { // A new goroutine would have to grow its stack for each reservation of a restore.
		return []Result{{some[0], do(some[0], nil)}}
	}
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

// Outcome joins the errors of the servers that answered. If no server answered, it joins the errors
// of the unavailable servers. The topic is notified when an unavailable server returns.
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

// BlockedError reports that the state of Kea does not allow a spec to be applied.
type BlockedError struct {
	// State is a state of the kind's package decide.
	State   string
	Message string
}

// Error returns the message.
func (e *BlockedError) Error() string { return e.Message }
