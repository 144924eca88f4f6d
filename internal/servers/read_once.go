// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// Progress is called after each page with the numbers of reservations and leases that have been
// read from a server so far. It is called concurrently for different servers.
type Progress func(server string, reservations, leases int)

// ReadOnce reads every server once and returns a set that has no loops and cannot write: its
// clients refuse every command that is not a read, and Config.RestartHandlers is ignored. progress may be
// nil. Close the set after use.
//
// A server that cannot be read has an Err in Set.Servers. ReadOnce itself fails only if a URL is
// invalid or the context ends.
func ReadOnce(ctx context.Context, c Config, progress Progress) (*Set, error) {
	c.RestartHandlers = nil
	c.Notify = nil
	c.Servers = slices.Clone(c.Servers)
	for i := range c.Servers {
		c.Servers[i].Kea.ReadOnly = true
	}
	set, err := New(c)
	if err != nil {
		return nil, err
	}
	ctx = context.WithValue(ctx, loopKey{}, true)
	// Probe all servers first, so that two URLs of one process are detected in any order of answers.
	probes := Each(set.All(), func(s *Server) error {
		s.readOnce = true
		s.loop.snapshots.progress = progress
		if err := s.loop.ask(ctx); err != nil {
			return err
		}
		return s.loop.probe(ctx)
	})
	Each(set.All(), func(s *Server) error {
		s.loop.readOnce(ctx, probes[slices.Index(set.All(), s)].Err)
		return nil
	})
	if err := ctx.Err(); err != nil {
		set.Close()
		return nil, fmt.Errorf("cannot read the Kea servers: %w", err)
	}
	return set, nil
}

// readOnce takes the snapshot of a server unless its probe has failed with err, and records the
// outcome in the status.
func (l *loop) readOnce(ctx context.Context, err error) {
	s := l.server
	defer l.setProbed()
	if err == nil {
		err = s.checkDistinct()
	}
	if err != nil {
		s.failed(withoutCommand(err))
		return
	}
	if err := l.snapshots.take(ctx); err != nil {
		s.failed(withoutCommand(err))
		if !IsUnavailable(err) {
			l.snapshots.reader.ReadConfiguration(ctx)
		}
	}
}

// Close closes the idle connections of a set that ReadOnce returned.
func (set *Set) Close() {
	for _, s := range set.All() {
		s.Client().Close()
	}
}

// Result returns what has been learned about the server. Call it only on a set that ReadOnce
// returned, or from the server's loop.
func (s *Server) Result() snapshot.Result { return s.loop.snapshots.reader.Result() }
