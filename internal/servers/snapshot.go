// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

const (
	// pageSize is the number of reservations or leases per command. DHCP waits while Kea answers: 8
	// to 15 ms for a page of 1,000, but 0.4 s for 50,000 at once (Kea 3.0.3).
	pageSize = 1000
	// rereadsPerSnapshot limits the number of subnets whose options a snapshot reads again.
	rereadsPerSnapshot = 10
	// maxPause bounds the pause between pages.
	maxPause = 50 * time.Millisecond
)

// takeSnapshot reads the server's subnets, reservations and leases into the mirror.
func (s *Server) takeSnapshot(ctx context.Context) error {
	s.pagesTook = 0
	snapshot := s.mirror.BeginSnapshot(s.Name, time.Now())
	if s.memoryLost {
		snapshot.SetMemoryLost()
	}
	settings, err := s.readAll(ctx, snapshot)
	if err == nil {
		err = ctx.Err() // A new server with the same name may have replaced this server.
	}
	if err != nil {
		s.mirror.Abandon(snapshot)
		return err
	}
	changes := s.mirror.Commit(snapshot, settings, time.Now())
	s.snapshotTook.Store(int64(s.pagesTook))
	s.passedOver.Store(len(s.unreadableRows) > 0)
	s.leaseChecks.ended = time.Now() // The snapshot contains all leases.
	s.snapshotFailed, s.memoryLost = false, false
	var subnetsErr error
	if s.mirror.LostAllSubnets(s.Name) {
		subnetsErr = ErrSubnetsLost
	}
	warnings := s.warnings(settings)
	s.updateStatus(func(st *ServerStatus) {
		st.Storage, st.Warnings, st.SubnetsErr = settings.Primary, warnings, subnetsErr
	})
	s.saveUnrecorded(ctx)
	s.reportUnsaveable(settings)
	returned := s.recovered()
	s.afterSnapshot(ctx, returned, changes)
	return nil
}

// readAll fills a snapshot.
func (s *Server) readAll(ctx context.Context, snapshot *mirror.Snapshot) (mirror.Settings, error) {
	if err := s.readSubnets(ctx, snapshot); err != nil {
		return mirror.Settings{}, err
	}
	shared := s.set.IsShared() // Reconfigure may change it during the snapshot.
	if err := s.readHosts(ctx, snapshot, shared && s.isReadElsewhere()); err != nil {
		return mirror.Settings{}, err
	}
	if err := s.inspect(ctx, snapshot); err != nil {
		return mirror.Settings{}, err
	}
	settings, err := s.settings(ctx, snapshot)
	if err != nil {
		return mirror.Settings{}, err
	}
	settings.Shared = settings.Database && shared
	if err := s.confirm(ctx, snapshot, settings); err != nil {
		return mirror.Settings{}, err
	}
	if s.memoryLost {
		for _, r := range s.restorers {
			if err := r.AfterRestart(ctx, snapshot); err != nil {
				return mirror.Settings{}, err
			}
		}
	}
	if settings.LeasesKnown {
		leases, count := snapshot.BeginLeases(time.Now()), 0
		err = s.pageLeases(ctx, func(page kea.LeasePage) error {
			s.addPage(page.Took)
			s.unreadable += len(page.Unreadable)
			leases.Add(page.Leases)
			if count += len(page.Leases); s.set.progress != nil {
				s.set.progress(s.Name, snapshot.Total(), count)
			}
			if err := s.checkLeases(ctx); err != nil {
				return err
			}
			return s.checkSize(snapshot)
		})
	}
	return settings, err
}

func (s *Server) readSubnets(ctx context.Context, snapshot *mirror.Snapshot) error {
	if s.Lacks(kea.HookSubnetCmds) {
		return nil
	}
	subnets, err := s.Client().Subnets(ctx)
	if err != nil {
		return fmt.Errorf("cannot list subnets: %w", err)
	}
	if len(subnets) == 0 && s.mirror.LastSnapshot(s.Name).IsZero() && s.process.uptime < mirror.SubnetGrace {
		return ErrNoSubnets
	}
	for _, r := range s.restorers {
		if subnets, err = r.BeforeSnapshot(ctx, subnets, s.memoryLost); err != nil {
			return err
		}
	}
	snapshot.SetSubnets(subnets)
	// Read the options of only a few subnets, so that the cost is constant. If Kea's configuration
	// is readable, the mirror returns none.
	for _, id := range s.mirror.SubnetsToReread(s.Name, rereadsPerSnapshot) {
		s.Notify(s.readSubnetOptions(ctx, id))
	}
	return nil
}

// readSubnetOptions reads a subnet's own options. They are only informational, so the previous
// options are kept after an error.
func (s *Server) readSubnetOptions(ctx context.Context, id uint32) mirror.Changes {
	o, err := s.Client().SubnetOptions(ctx, id)
	if err != nil {
		o, _ = s.mirror.SubnetOptions(s.Name, id)
	}
	return s.mirror.PutSubnetOptions(s.Name, id, o)
}

// AskSubnetOptions reads a subnet's options into the mirror when they are first needed. It sends no
// command if Kea's configuration is known, because that contains the options.
func (s *Server) AskSubnetOptions(ctx context.Context, id uint32) {
	if _, asked := s.mirror.SubnetOptions(s.Name, id); asked || !s.mirror.Settings(s.Name).SubnetsKnown {
		return
	}
	_ = s.once(fmt.Sprintf("subnet %d", id), func() error {
		// Nobody needs a notification: callers read the mirror next, and no other resource has
		// asked yet.
		_ = s.readSubnetOptions(ctx, id)
		return nil
	})
}

// readHosts reads the server's reservations. If elsewhere is true, it skips the hosts-database,
// which is read through another server.
func (s *Server) readHosts(ctx context.Context, snapshot *mirror.Snapshot, elsewhere bool) error {
	pages := s.Client().ReservationPages
	s.unreadable, s.unreadableRows = 0, nil
	if elsewhere {
		s.mirror.SkipDatabase(snapshot)
	}
	if elsewhere || !s.Capabilities().HostBackend {
		pages = s.Client().MemoryPages
	}
	began := time.Now()
	for page, err := range pages(ctx, pageSize) {
		if err != nil {
			return fmt.Errorf("cannot read host reservations: %w", err)
		}
		s.addPage(page.Took)
		if elsewhere && page.Source != kea.TargetMemory {
			return nil // Kea continued with the database, which proves that it is connected.
		}
		s.noteUnreadable(page.Unreadable)
		if len(page.Hosts) > 0 {
			snapshot.AddHosts(page.Source, page.Hosts)
		}
		if s.set.progress != nil {
			s.set.progress(s.Name, snapshot.Total(), 0)
		}
		if err := s.checkSize(snapshot); err != nil {
			return fmt.Errorf("cannot read host reservations: %w", err)
		}
		if err := s.checkLeases(ctx); err != nil {
			return err
		}
		if err := pause(ctx, time.Since(began)); err != nil {
			return err
		}
		began = time.Now()
	}
	if elsewhere {
		return s.checkCanary(ctx)
	}
	return nil
}

// isReadElsewhere reports whether an earlier usable server reads the shared hosts-database.
func (s *Server) isReadElsewhere() bool {
	writesTo := func(o *Server) kea.Target { return s.mirror.Settings(o.Name).Primary }
	return writesTo(s) == kea.TargetDatabase && slices.ContainsFunc(s.set.before(s), func(o *Server) bool {
		recent := time.Since(s.mirror.LastSnapshot(o.Name)) < 2*o.snapshotEvery()
		return o.CheckAnswers() == nil && recent && writesTo(o) == kea.TargetDatabase
	})
}

// confirm verifies that the reservations missing from the pages are really gone. A listing can be
// incomplete, and a Kea that has lost its database lists the database as empty. After a restart,
// reservations in memory need no confirmation.
func (s *Server) confirm(ctx context.Context, snapshot *mirror.Snapshot, settings mirror.Settings) error {
	doubtful := s.mirror.Doubtful(snapshot, len(s.unreadableRows) > 0)
	if s.memoryLost {
		delete(doubtful, kea.TargetMemory)
	}
	database := kea.Store{Server: s.Name, Place: kea.TargetDatabase}
	_, had := s.mirror.Canary(database, mirror.Key{})
	if settings.Database && snapshot.Count(kea.TargetDatabase) == 0 && (had && !s.databaseReadOnly() || s.DatabaseLost()) {
		if err := s.CheckDatabase(ctx); err != nil {
			return err
		}
		if len(s.unreadableRows) == 0 {
			delete(doubtful, kea.TargetDatabase)
		}
	}
	for place, keys := range doubtful {
		for _, k := range keys {
			if err := s.confirmGone(ctx, kea.Store{Server: s.Name, Place: place}, k); err != nil {
				return err
			}
		}
	}
	return nil
}

// confirmGone reads a reservation that a listing lacked.
func (s *Server) confirmGone(ctx context.Context, at kea.Store, k mirror.Key) error {
	began := time.Now()
	r, err := s.FetchHost(ctx, at, k)
	if isThere(err) {
		s.Notify(s.mirror.KeepHost(at, k, kea.IsUnreadable(err)))
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot confirm that reservations are gone: %w", err)
	}
	if r != nil {
		s.Notify(s.mirror.PutHost(at, k, r, ""))
	}
	return pause(ctx, time.Since(began))
}

// checkCanary verifies that the server is connected to a database that is read through another
// server, by looking up one known reservation. A Kea that has lost its database answers as if the
// database were empty.
func (s *Server) checkCanary(ctx context.Context) error {
	database := kea.Store{Server: s.Name, Place: kea.TargetDatabase}
	canary, had := s.mirror.Canary(database, mirror.Key{})
	if !had {
		return nil
	}
	r, err := s.FetchHost(ctx, database, canary)
	if isThere(err) || r != nil {
		return nil
	}
	if err != nil {
		return err
	}
	return s.CheckDatabase(ctx)
}

// addPage records a page of a snapshot, and the time from its command to its answer.
func (s *Server) addPage(took time.Duration) {
	s.lastPage.Store(time.Now().UnixNano())
	s.pagesTook += max(0, took-s.roundTrip)
}

// snapshotEvery returns the time between snapshots. It is the configured interval, extended up to
// tenfold so that the pages take at most 1/60 of Kea's time, during which Kea serves no DHCP
// client. With all other commands, the total stays below 2%. For example, 50,000 reservations with
// leases are 100 pages, which take one second.
func (s *Server) snapshotEvery() time.Duration {
	return min(max(s.interval(), 60*time.Duration(s.snapshotTook.Load())), 10*s.interval())
}

// pause waits for as long as a command took, up to maxPause, so that Kea can serve DHCP.
func pause(ctx context.Context, d time.Duration) error {
	if !sleep(ctx, min(d, maxPause)) {
		return ctx.Err()
	}
	return nil
}

// sleep waits for d, and returns false if the context ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// Size limits of one server's mirror, in bytes. A reservation takes about 450 bytes with an
// ownership marker and 300 without, and a lease takes 400. OwnMemory therefore holds 1.2 million
// reservations with their leases, and TenantMemory 300,000. During a snapshot, the previous leases
// and the changed reservations take as much again.
//
// Administrators set the pod's memory limit, and are trusted not to configure a server that exceeds
// it. Tenants are not.
const (
	OwnMemory    = 1 << 30
	TenantMemory = 256 << 20
)

// LimitError reports that the content of a server is too large, or that its listing repeats.
type LimitError struct{ reason string }

// Error names the limit and the remedy.
func (e *LimitError) Error() string { return e.reason }

func errTooMuch(memory int) error {
	remedy := "check that the URL points directly to kea-dhcp4"
	if memory < OwnMemory {
		remedy = "use a ClusterProviderConfig, which has a higher limit, or delete unused reservations"
	}
	return &LimitError{fmt.Sprintf("the server's reservations and leases take more than %d MiB of memory, which is the limit for each server: %s", memory>>20, remedy)}
}

var errCircular = &LimitError{"the server lists the same host reservations repeatedly: check that the URL points to one kea-dhcp4 process, without a caching proxy"}

// repeatsAllowed is the number of repeated reservations that a listing may contain, in addition to
// one repetition of each. A reservation that is updated during the listing appears again.
const repeatsAllowed = 10 * pageSize

// checkSize returns an error if a snapshot has become too large, or repeats itself.
func (s *Server) checkSize(snapshot *mirror.Snapshot) error {
	if limit := s.current.Load().memory; snapshot.Memory() > limit {
		return errTooMuch(limit)
	}
	if snapshot.Repeated() > snapshot.Total()+repeatsAllowed {
		return errCircular
	}
	return nil
}
