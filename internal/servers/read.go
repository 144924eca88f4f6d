// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// isThere reports whether an error says that Kea has a host, which cannot be read.
func isThere(err error) bool {
	_, malformed := errors.AsType[*kea.MalformedError](err)
	return malformed || kea.IsUnreadable(err)
}

// FetchHost returns a host as one store has it; nil if it is not there. A Kea that has lost its
// database and goes on serving (on-fail: serve-retry-continue) finds no host in it, so a miss
// counts only while another host is found.
func (s *Server) FetchHost(ctx context.Context, at kea.Store, k mirror.Key) (*kea.Reservation, error) {
	r, err := s.Client().Reservation(ctx, at.Place, k.SubnetID, k.ID)
	switch {
	case err == nil:
		return &r, nil
	case !errors.Is(err, kea.ErrNotFound):
		return nil, err
	case at.Place != kea.TargetDatabase:
		return nil, nil // No host and no error: it is not there.
	}
	canary, ok := s.mirror.Canary(at, k)
	if !ok && s.mirror.Holds(at, k) {
		return nil, s.CheckDatabase(ctx)
	}
	if !ok {
		return nil, nil
	}
	_, err = s.Client().Reservation(ctx, at.Place, canary.SubnetID, canary.ID)
	switch {
	case isThere(err):
		err = nil
	case errors.Is(err, kea.ErrNotFound):
		err = s.CheckDatabase(ctx)
	}
	return nil, err
}

// databaseCheck is the result of the last CheckDatabase, and when that was.
type databaseCheck struct {
	err error
	at  time.Time
}

// CheckDatabase returns an error unless Kea has its hosts-database. It is for the rare case in
// which reading cannot tell, as it sends a command that would write, and which Kea logs as an error
// if the database is lost: at most one is sent in each interval then.
func (s *Server) CheckDatabase(ctx context.Context) error {
	s.mu.RLock()
	last := s.databaseCheck
	s.mu.RUnlock()
	if last.err != nil && time.Since(last.at) < s.interval() {
		return last.err
	}
	has, err := s.Client().ProbeDatabase(ctx)
	var unauthorized *kea.UnauthorizedError
	switch {
	case errors.As(err, &unauthorized), kea.IsReadOnly(err):
		// A database that refuses to be written is there; an account that may not write does no harm.
		err = nil
	case err == nil && !has:
		err = ErrNoDatabase
	}
	if err != nil {
		err = fmt.Errorf("cannot tell what Kea's hosts-database holds: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.databaseCheck = databaseCheck{err, time.Now()}
	return err
}

// DatabaseLost reports whether the last check of the hosts-database found that it is lost.
func (s *Server) DatabaseLost() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.databaseCheck.err != nil
}

// CheckUnknownDatabase returns an error if the store is a database that may be lost: while no host
// is known to be in it, reading cannot tell an empty database from a lost one. The server then
// cannot be used until a snapshot has found its database.
func (s *Server) CheckUnknownDatabase(ctx context.Context, at kea.Store) error {
	if _, known := s.mirror.Canary(at, mirror.Key{}); known || at.Place != kea.TargetDatabase {
		return nil
	}
	if err := s.CheckDatabase(ctx); err != nil {
		s.failed(err)
		return err
	}
	return nil
}
