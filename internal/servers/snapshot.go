// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// snapshots takes the snapshots of a server with a snapshot.Reader, whose hooks it implements, and
// measures how much they cost Kea. The atomic fields are shared; the others belong to the loop.
type snapshots struct {
	server *Server
	reader *snapshot.Reader
	// progress is set by ReadOnce. It may be nil.
	progress Progress

	// took is how long Kea took for the pages of the last snapshot, in nanoseconds, and lastPage
	// when the last page was read, as a Unix time in nanoseconds.
	took, lastPage atomic.Int64
	// pagesTook is the time that Kea has spent on the pages of the running snapshot.
	pagesTook time.Duration
	// failed is set if the last snapshot has failed.
	failed   bool
	interval intervalReport
	packets  packetTracker
}

func newSnapshots(s *Server) *snapshots {
	sn := &snapshots{server: s}
	sn.reader = snapshot.NewReader(s.Source, sn)
	return sn
}

// take reads the server into the mirror, updates its status and notifies the changes.
func (sn *snapshots) take(ctx context.Context) error {
	s := sn.server
	sn.pagesTook = 0
	o, err := sn.reader.Read(ctx)
	if err != nil {
		return err
	}
	sn.took.Store(int64(sn.pagesTook))
	sn.failed = false
	s.snapshotRead(o)
	o.Changes.Merge(s.updateFullPools())
	var subnetsErr error
	if s.mirror.LostAllSubnets(s.Name) {
		subnetsErr = ErrSubnetsLost
	}
	warnings := s.warnings(o.Settings)
	s.updateStatus(func(st *ServerStatus) {
		st.Storage = o.Settings.Primary
		st.Warnings = warnings
		st.SubnetsErr = subnetsErr
		st.LimitErr = o.Settings.LimitErr
		st.Certificates = s.certificates()
	})
	s.updateProblems()
	if first := s.scheduleUnrecorded(); first && !s.isTooEarly() {
		sn.lastPage.Store(time.Now().UnixNano()) // The first snapshot is still making progress.
		s.save(ctx)
	}
	s.reportUnsaveable(o.Settings)
	reservations := s.mirror.Reservations(s.Name)
	interval := sn.interval.update(s.current.Load().interval, sn.every(), reservations)
	s.recovered(s.mirror.LastSnapshot(s.Name), reservations, interval)
	o.Changes.Merge(s.takeOnReturn())
	s.Notify(o.Changes)
	s.readPackets(ctx) // A restore does not wait for these commands.
	return nil
}

// every returns the time between snapshots. It is the configured interval, extended up to
// tenfold so that the pages take at most 1/60 of Kea's time, during which Kea serves no DHCP
// client. With all other commands, the total stays below 2%. For example, 50,000 reservations with
// leases are 100 pages, which take one second.
func (sn *snapshots) every() time.Duration {
	interval := sn.server.current.Load().interval
	return min(max(interval, 60*time.Duration(sn.took.Load())), 10*interval)
}

// SubnetsListed implements snapshot.Hooks.
func (sn *snapshots) SubnetsListed(ctx context.Context, subnets []kea.Subnet, restarted bool) (_ []kea.Subnet, err error) {
	for _, r := range sn.server.restartHandlers {
		if subnets, err = r.BeforeSnapshot(ctx, subnets, restarted); err != nil {
			return nil, err
		}
	}
	return subnets, nil
}

// AfterRestart implements snapshot.Hooks.
func (sn *snapshots) AfterRestart(ctx context.Context, draft *mirror.Snapshot) error {
	sn.server.fileOverridden.Store(false)
	for _, r := range sn.server.restartHandlers {
		if err := r.AfterRestart(ctx, draft); err != nil {
			return err
		}
	}
	return nil
}

// ConfigurationChanged implements snapshot.Hooks.
func (sn *snapshots) ConfigurationChanged(c *kea.Configuration, reloaded bool) {
	sn.server.restartHandlers.eachObserver(func(o ConfigurationObserver) { o.ConfigurationChanged(c, reloaded) })
}

// PageRead implements snapshot.Hooks. Devices that wait for a lease do not wait for the snapshot.
func (sn *snapshots) PageRead(ctx context.Context, p snapshot.Page) error {
	sn.lastPage.Store(time.Now().UnixNano())
	sn.pagesTook += sn.server.admission.window.inKea(p.Took)
	if sn.progress != nil {
		sn.progress(sn.server.Name, p.Reservations, p.Leases)
	}
	return sn.server.checkLeases(ctx)
}

// SharedDatabase implements snapshot.Hooks. The first usable server reads a shared hosts-database.
func (sn *snapshots) SharedDatabase() (shared, readElsewhere bool) {
	s := sn.server
	if !s.set.IsShared() {
		return false, false
	}
	usesDatabase := func(o *Server) bool { return s.mirror.Settings(o.Name).Primary == kea.TargetDatabase }
	if !usesDatabase(s) {
		return true, false
	}
	readsDatabase := func(o *Server) bool {
		recent := time.Since(s.mirror.LastSnapshot(o.Name)) < 2*o.loop.snapshots.every()
		return o.CheckAnswers() == nil && recent && usesDatabase(o)
	}
	return true, slices.ContainsFunc(s.set.before(s), readsDatabase)
}
