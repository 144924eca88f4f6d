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

// isThere reports whether an error means that Kea has a reservation that cannot be read.
func isThere(err error) bool {
	_, malformed := errors.AsType[*kea.MalformedError](err)
	return malformed || kea.IsUnreadable(err)
}

// FetchHost returns a reservation from one store, or nil if the store does not contain it. A Kea
// that keeps serving after losing its database (on-fail: serve-retry-continue) reports every
// reservation as not found, so a miss is trusted only if a different reservation is found.
func (s *Server) FetchHost(ctx context.Context, at kea.Store, k mirror.Key) (*kea.Reservation, error) {
	r, err := s.Client().Reservation(ctx, at.Place, k.SubnetID, k.ID)
	switch {
	case err == nil:
		return &r, nil
	case !errors.Is(err, kea.ErrNotFound):
		return nil, err
	case at.Place != kea.TargetDatabase:
		return nil, nil // The reservation does not exist.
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

// databaseCheck is the result and the time of the latest CheckDatabase.
type databaseCheck struct {
	err error
	at  time.Time
}

// CheckDatabase returns an error unless Kea is connected to its hosts-database. Use it only when
// reading cannot tell: it sends a write command that changes nothing, but that Kea logs as an error
// if the database is lost. After a failure, the command is sent at most once per interval.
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
	case errors.As(err, &unauthorized), kea.IsReadOnly(err), errors.Is(err, kea.ErrReadOnlyClient):
		// A read-only database is connected, and a read-only account or client can do no harm.
		err = nil
	case err == nil && !has:
		err = ErrNoDatabase
	}
	if err != nil {
		err = fmt.Errorf("cannot verify the connection to Kea's hosts-database: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.databaseCheck = databaseCheck{err, time.Now()}
	return err
}

// DatabaseLost reports whether the latest CheckDatabase failed.
func (s *Server) DatabaseLost() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.databaseCheck.err != nil
}

// CheckUnknownDatabase returns an error if the store is a database that may be lost. While the
// mirror contains no reservation of a database, reading cannot distinguish an empty database from a
// lost database. After an error, the server is unusable until a snapshot finds the database.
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
