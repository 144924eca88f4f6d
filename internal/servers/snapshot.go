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
	// pageSize is how many hosts or leases one command reads. DHCP waits while Kea answers: 1,000
	// hold it up for 8 to 15 ms, a whole listing of 50,000 for 0.4 s (measured on Kea 3.0.3).
	pageSize = 1000
	// rereadsPerSnapshot limits the number of subnets whose options a snapshot reads again.
	rereadsPerSnapshot = 10
	// maxPause bounds the pause between pages.
	maxPause = 50 * time.Millisecond
)

// takeSnapshot reads all that the server holds into the mirror.
func (s *Server) takeSnapshot(ctx context.Context) error {
	s.pagesTook = 0
	snapshot := s.mirror.BeginSnapshot(s.Name, time.Now())
	if s.memoryLost {
		snapshot.SetMemoryLost()
	}
	settings, err := s.readAll(ctx, snapshot)
	if err == nil {
		err = ctx.Err() // A server of the same name may be in its place by now.
	}
	if err != nil {
		s.mirror.Abandon(snapshot)
		return err
	}
	changes := s.mirror.Commit(snapshot, settings, time.Now())
	s.snapshotTook.Store(int64(s.pagesTook))
	s.passedOver.Store(len(s.unreadableRows) > 0)
	s.leaseChecks.ended = time.Now() // It has read all leases.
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
	shared := s.set.IsShared() // It may change meanwhile.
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
		leases := snapshot.BeginLeases(time.Now())
		err = s.pageLeases(ctx, func(page kea.LeasePage) error {
			s.addPage(page.Took)
			s.unreadable += len(page.Unreadable)
			leases.Add(page.Leases)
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
	// Of a few, so that the cost does not grow with their number; of none, where the configuration is known.
	for _, id := range s.mirror.SubnetsToReread(s.Name, rereadsPerSnapshot) {
		s.Notify(s.readSubnetOptions(ctx, id))
	}
	return nil
}

// readSubnetOptions reads the options that a subnet itself has. They are for information: if they cannot be read, they
// stay as they were.
func (s *Server) readSubnetOptions(ctx context.Context, id uint32) mirror.Changes {
	o, err := s.Client().SubnetOptions(ctx, id)
	if err != nil {
		o, _ = s.mirror.SubnetOptions(s.Name, id)
	}
	return s.mirror.PutSubnetOptions(s.Name, id, o)
}

// AskSubnetOptions reads the options of a subnet into the mirror the first time that they are needed, unless Kea's
// configuration is known, which has them.
func (s *Server) AskSubnetOptions(ctx context.Context, id uint32) {
	if _, asked := s.mirror.SubnetOptions(s.Name, id); asked || !s.mirror.Settings(s.Name).SubnetsKnown {
		return
	}
	_ = s.once(fmt.Sprintf("subnet %d", id), func() error {
		// The resources that ask see it in a moment; others of the subnet have asked nothing yet.
		_ = s.readSubnetOptions(ctx, id)
		return nil
	})
}

// readHosts reads the hosts of the server; without those in its database if they are read elsewhere.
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
			return nil // Kea goes on to the database by itself, so that is there.
		}
		s.noteUnreadable(page.Unreadable)
		if len(page.Hosts) > 0 {
			snapshot.AddHosts(page.Source, page.Hosts)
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

// isReadElsewhere reports whether the shared database is read through another server: the first that can be used.
func (s *Server) isReadElsewhere() bool {
	writesTo := func(o *Server) kea.Target { return s.mirror.Settings(o.Name).Primary }
	return writesTo(s) == kea.TargetDatabase && slices.ContainsFunc(s.set.before(s), func(o *Server) bool {
		recent := time.Since(s.mirror.LastSnapshot(o.Name)) < 2*o.snapshotEvery()
		return o.CheckAnswers() == nil && recent && writesTo(o) == kea.TargetDatabase
	})
}

// confirm makes sure that hosts which the pages lack are not there, before they are taken for gone: a
// listing can be incomplete, and a Kea that has lost its database lists it as empty. After a
// restart of Kea memory is known to be lost.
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

// confirmGone reads a host that a listing lacks.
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

// checkCanary makes sure that a server has a database that was read through another one, and of which
// it has listed nothing: it finds a host there. One that has lost it answers as if it were empty.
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

// addPage records a page of a snapshot, and how long it took from the command to the answer.
func (s *Server) addPage(took time.Duration) {
	s.lastPage.Store(time.Now().UnixNano())
	s.pagesTook += max(0, took-s.roundTrip)
}

// snapshotEvery returns the time between two snapshots: as configured, or up to ten times that where their
// pages would take Kea more than a sixtieth of its time. It serves no DHCP client meanwhile. With all other
// commands, that is below 2 %: 50,000 hosts and leases are 100 pages, which take a second.
func (s *Server) snapshotEvery() time.Duration {
	return min(max(s.interval(), 60*time.Duration(s.snapshotTook.Load())), 10*s.interval())
}

// pause lets Kea serve DHCP for as long as a command took.
func pause(ctx context.Context, d time.Duration) error {
	if !sleep(ctx, min(d, maxPause)) {
		return ctx.Err()
	}
	return nil
}

// sleep waits; false when the context has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// Limits of the memory for the hosts and leases of one server, in bytes. A marked host takes about 450, an
// unmarked one 300, and a lease 400, so
//
//	OwnMemory     1 GiB     1.2 million hosts with their leases
//	TenantMemory  256 MiB   300,000
//
// While a server is read, its last leases, and the hosts that have changed since, take as much again. Those who
// run the provider say how much its pod may use, and are trusted not to point it at a server that takes it all.
// A tenant is not.
const (
	OwnMemory    = 1 << 30
	TenantMemory = 256 << 20
)

// LimitError reports that the content of a server is too large, or that its listing repeats.
type LimitError struct{ reason string }

// Error names the limit and the remedy.
func (e *LimitError) Error() string { return e.reason }

func errTooMuch(memory int) error {
	remedy := "the url must lead to kea-dhcp4 itself"
	if memory < OwnMemory {
		remedy = "use a ClusterProviderConfig, which may take more, or remove some"
	}
	return &LimitError{fmt.Sprintf("its host reservations and leases take more than %d MiB of memory, which is the limit for each server: %s", memory>>20, remedy)}
}

var errCircular = &LimitError{"it lists the same host reservations again and again: the url must lead to one kea-dhcp4, with nothing in between that keeps its answers"}

// repeatsAllowed is how many hosts may be listed twice, beyond each of them once: hosts that are
// updated while they are listed are seen again.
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
