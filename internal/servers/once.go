// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/snapshot"
)

// Progress is called after each page with the numbers of reservations and leases that have been
// read from a server so far. It is called concurrently for different servers.
type Progress func(server string, reservations, leases int)

// ReadOnce reads every server once and returns a set that has no loops and cannot write: its
// clients refuse every command that is not a read, and Config.Restorers is ignored. progress may be
// nil. Close the set after use.
//
// A server that cannot be read has an Err in Set.Servers. ReadOnce itself fails only if a URL is
// invalid or the context ends.
func ReadOnce(ctx context.Context, c Config, progress Progress) (*Set, error) {
	c.Restorers, c.Notify, c.Servers = nil, nil, slices.Clone(c.Servers)
	for i := range c.Servers {
		c.Servers[i].Kea.ReadOnly = true
	}
	set, err := New(c)
	if err != nil {
		return nil, err
	}
	set.readOnce, set.progress = true, progress
	ctx = context.WithValue(ctx, loopKey{}, true)
	// Probe all servers first, so that two URLs of one process are detected in any order of answers.
	probes := Each(set.All(), func(s *Server) error {
		if err := s.ask(ctx); err != nil {
			return err
		}
		return s.probe(ctx)
	})
	Each(set.All(), func(s *Server) error {
		s.finishOnlyRead(ctx, probes[slices.Index(set.All(), s)].Err)
		return nil
	})
	if err := ctx.Err(); err != nil {
		set.Close()
		return nil, fmt.Errorf("cannot read the Kea servers: %w", err)
	}
	return set, nil
}

// finishOnlyRead takes the snapshot of a probed server, and records the outcome in its status.
func (s *Server) finishOnlyRead(ctx context.Context, err error) {
	defer s.setProbed()
	if err == nil {
		err = s.checkDistinct()
	}
	if err == nil {
		err = s.takeSnapshot(ctx)
	}
	if err == nil {
		return
	}
	s.failed(withoutCommand(err))
	// The configuration of a server that answers can be checked although the server is unusable,
	// for example because a hook library is missing.
	if s.Capabilities().Version != "" && !IsUnavailable(err) && s.inspection.configuration == nil && s.inspection.err == nil {
		c, err := s.Client().Configuration(ctx)
		if s.inspection.err = err; err == nil {
			s.inspection.configuration = &c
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
func (s *Server) Result() snapshot.Result {
	return snapshot.Result{
		Capabilities: s.Capabilities(), Configuration: s.inspection.configuration, ConfigurationErr: s.inspection.err,
		DatabaseUnknown: s.inspection.databaseUnknown, Unparsable: s.unreadable, UnreadableRows: s.unreadableRows,
		ClockAhead: s.Client().ClockAhead(),
	}
}
