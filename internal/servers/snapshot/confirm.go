// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"fmt"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// confirm verifies that the reservations missing from the pages are really gone. A listing can be
// incomplete, and a Kea that has lost its database lists the database as empty. After a restart,
// reservations in memory need no confirmation.
func (r *Reader) confirm(ctx context.Context, draft *mirror.Snapshot, settings mirror.Settings) error {
	unconfirmed := r.mirror.PossiblyMissed(draft, len(r.unreadableRows) > 0)
	if r.memoryLost {
		delete(unconfirmed, kea.TargetMemory)
	}
	database := kea.Store{Server: r.name, Place: kea.TargetDatabase}
	_, hadRows := r.mirror.Canary(database, mirror.Key{})
	listedAsEmpty := settings.Database && draft.Count(kea.TargetDatabase) == 0
	hadWritableRows := hadRows && !r.databaseReadOnly()
	if listedAsEmpty && (hadWritableRows || r.DatabaseLost()) {
		if err := r.CheckDatabase(ctx); err != nil {
			return err
		}
		if len(r.unreadableRows) == 0 {
			delete(unconfirmed, kea.TargetDatabase)
		}
	}
	if !settings.Database {
		hadDatabase := hadRows || r.DatabaseLost()
		if hadDatabase && r.databaseRemoved(ctx) {
			delete(unconfirmed, kea.TargetDatabase)
		}
	}
	for place, keys := range unconfirmed {
		for _, k := range keys {
			if err := r.confirmGone(ctx, kea.Store{Server: r.name, Place: place}, k); err != nil {
				return err
			}
		}
	}
	return nil
}

// confirmGone reads a reservation that a listing lacked.
func (r *Reader) confirmGone(ctx context.Context, at kea.Store, k mirror.Key) error {
	began := time.Now()
	host, err := r.FetchHost(ctx, at, k)
	if isUnreadableHost(err) {
		r.notify(r.mirror.KeepHost(at, k, kea.IsUnreadable(err)))
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot confirm that reservations are gone: %w", err)
	}
	if host != nil {
		r.notify(r.mirror.PutHost(at, k, host, ""))
	}
	return pause(ctx, time.Since(began))
}

// checkCanary verifies that the server is connected to a database that is read through another
// server, by looking up one known reservation. A Kea that has lost its database answers as if the
// database were empty.
func (r *Reader) checkCanary(ctx context.Context) error {
	database := kea.Store{Server: r.name, Place: kea.TargetDatabase}
	canary, had := r.mirror.Canary(database, mirror.Key{})
	if !had {
		return nil
	}
	host, err := r.FetchHost(ctx, database, canary)
	if isUnreadableHost(err) || host != nil {
		return nil
	}
	if err != nil {
		return err
	}
	return r.CheckDatabase(ctx)
}
