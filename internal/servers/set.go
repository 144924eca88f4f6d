// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/logs"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// Storage selects where the servers store reservations.
type Storage = snapshot.Storage

// Values of Storage.
const (
	StorageAuto     = snapshot.StorageAuto
	StorageMemory   = snapshot.StorageMemory
	StorageDatabase = snapshot.StorageDatabase
)

// ServerConfig is the name and the connection settings of a server.
type ServerConfig struct {
	Name string
	Kea  kea.Config
	// ShowsURL means that every user of the set may see the server's URL in errors.
	ShowsURL bool
	// Err is why the server is unusable with this configuration, or nil. No command is sent to a
	// server with an error.
	Err error
}

// Release is spec.release of a provider configuration.
type Release struct {
	// Delay is how long the reservation of a deleted resource stays in Kea.
	Delay time.Duration
	// ExpireLease ends the device's leases before its reservation is deleted.
	ExpireLease bool
}

// Config is the configuration of a Set.
type Config struct {
	// Servers contains at least one server. Names are unique, and all servers have the same Family.
	Servers []ServerConfig
	Storage Storage
	// Shared means that all servers use the same hosts-database, so each reservation is written
	// through one server only.
	Shared bool
	// DHCP4Only means that no row of a hosts-database serves DHCPv6.
	DHCP4Only bool
	// Persist saves reservations in memory and subnets to Kea's configuration file after changes.
	Persist bool
	// Release determines what happens to the reservation of a deleted resource.
	Release Release
	// Interval is the time between snapshots.
	Interval time.Duration
	// Memory limits the mirror and the reads of a tenant's servers. It must not change.
	Memory memory.Share
	// WithoutHooks lets ReadOnce read a server that the provider could not use; see snapshot.Options.
	WithoutHooks bool
	// Cluster is the cluster UID in ownership markers.
	Cluster string
	// LeaseCommand selects these servers in messages about leases. It must not change.
	LeaseCommand kea.LeaseCommand
	// RestartHandlers create the restart handlers of each server, in the order in which they are called. A set
	// without restart handlers only reads: its loops change nothing in Kea, and Persist is ignored.
	RestartHandlers []NewRestartHandler
	// Lock is shared by all sets that may connect to the same Kea server. It may be nil.
	Lock *Lock
	// Notify is called with changes in Kea. It is called concurrently, and must not block.
	Notify func(mirror.Changes)
	// Log receives the changes that the provider makes in Kea. It may be nil.
	Log logs.Logger
}

// Set contains the Kea servers of one provider configuration. It is safe for concurrent use.
type Set struct {
	// Cluster is the cluster UID in ownership markers, and Mirror contains the observed state of
	// the servers. Neither field changes.
	Cluster string
	Mirror  *mirror.Mirror
	// LeaseCommand is Config.LeaseCommand.
	LeaseCommand kea.LeaseCommand
	// DryRun is nil unless writes are only planned. It may be set on the result of ReadOnce.
	DryRun *dryrun.Run

	family             kea.Family
	newRestartHandlers []NewRestartHandler
	lock               *Lock

	notify          func(mirror.Changes)
	log             logs.Logger
	restores        *logs.Summarizer
	awaitingAddress awaitingAddress

	// begun is when the set was created.
	begun time.Time

	mu      sync.RWMutex // guards the fields below
	servers []*Server
	shared  bool
	release Release
	// running is the context of Run, or nil before Run. loops tracks the servers' goroutines.
	running context.Context // Servers that are added later run in it.
	loops   sync.WaitGroup
	stopped bool // No further loop may start.
}

// New returns a set of servers. It sends no command before Run.
func New(c Config) (*Set, error) {
	set := &Set{Cluster: c.Cluster, shared: c.Shared, release: c.Release, begun: time.Now()}
	set.LeaseCommand = c.LeaseCommand
	set.newRestartHandlers = c.RestartHandlers
	if len(c.Servers) > 0 {
		set.family = c.Servers[0].Kea.Family
	}
	set.Mirror = mirror.NewOf(set.family, c.Cluster)
	if c.Notify != nil {
		set.notify = func(changes mirror.Changes) {
			c.Notify(changes)
			if due := set.awaitingAddress.take(changes); !due.Empty() {
				c.Notify(due)
			}
		}
	}
	set.lock = c.Lock
	if c.Lock == nil {
		set.lock = NewLock()
	}
	set.log = c.Log
	if c.Log == nil {
		set.log = slog.New(slog.DiscardHandler)
	}
	set.restores = logs.NewSummarizer(set.log, logs.DefaultBurst, logs.DefaultPeriod)
	for _, sc := range c.Servers {
		s, err := newServer(sc, c, set)
		if err != nil {
			return nil, err
		}
		set.servers = append(set.servers, s)
	}
	return set, nil
}

// Run runs the servers' loops until the context ends, and waits for their last saves.
func (set *Set) Run(ctx context.Context) {
	set.mu.Lock()
	set.running = ctx
	for _, s := range set.servers {
		set.start(s)
	}
	set.mu.Unlock()
	<-ctx.Done()
	// A WaitGroup must not grow during Wait. Reconfigure starts loops while it holds the lock.
	set.mu.Lock()
	set.stopped = true
	set.mu.Unlock()
	set.loops.Wait()
	set.restores.Flush()
}

// errEnded refuses callers' commands after the set has stopped. Another provider process may manage
// its servers by now.
var errEnded = errors.New("cannot send commands to Kea: this provider pod no longer manages the provider configuration")

// checkOpen returns an error once the set has stopped.
func (set *Set) checkOpen() error {
	set.mu.RLock()
	defer set.mu.RUnlock()
	if set.running != nil && set.running.Err() != nil {
		return errEnded
	}
	return nil
}

// start starts a server's loop. The caller holds set.mu.
func (set *Set) start(s *Server) {
	ctx, stop := context.WithCancel(set.running)
	s.loop.stop = stop
	set.loops.Go(func() {
		defer s.ReleaseMemory()
		s.loop.run(ctx)
	})
}

// Family returns the version of DHCP that the servers serve. It never changes.
func (set *Set) Family() kea.Family { return set.family }

// Release returns the current release settings.
func (set *Set) Release() Release {
	set.mu.RLock()
	defer set.mu.RUnlock()
	return set.release
}

// All returns the servers, in the order of the configuration.
func (set *Set) All() []*Server {
	set.mu.RLock()
	defer set.mu.RUnlock()
	return set.servers
}

// Addresses returns the known IP addresses of the servers.
func (set *Set) Addresses() []netip.Addr {
	var out []netip.Addr
	for _, s := range set.All() {
		if a := s.Client().Address(); a.IsValid() {
			out = append(out, a)
		}
	}
	return out
}

// Servers returns the status of each server, in the order of the configuration.
func (set *Set) Servers() []ServerStatus {
	all := set.All()
	out := make([]ServerStatus, 0, len(all))
	for _, s := range all {
		out = append(out, s.currentStatus())
	}
	addGaps(set.Family(), out)
	return out
}

// Probed reports whether the first attempt to read every server has ended, successfully or not.
func (set *Set) Probed() bool {
	return !slices.ContainsFunc(set.All(), func(s *Server) bool { return !s.loop.isProbed() })
}

// Resources wait for a server's first snapshot for these times, measured from the creation of the set
// or from the latest page. The longer time applies until any server has been tried, because a resource
// could only report an error meanwhile.
const (
	firstSnapshot      = 5 * time.Second
	firstSnapshotOfAll = 30 * time.Second
)

// UntilTried returns how long the resources of the topics should wait for the first attempt to read
// every server. It returns 0 once all attempts have ended or stopped making progress, as with a
// server that hangs. It does not block, and the topics are notified when a server has been read.
func (set *Set) UntilTried(topics ...mirror.Topic) time.Duration {
	left := set.untilTried()
	if left == 0 {
		return 0
	}
	for _, s := range set.All() {
		if !s.loop.isProbed() {
			s.EnqueueOnReturn(topics...)
		}
	}
	if set.Probed() { // It may have notified its changes before the topics were added.
		return 0
	}
	return min(left, firstSnapshot) // The limit shortens without a notification if another server fails.
}

func (set *Set) untilTried() time.Duration {
	left := time.Duration(0)
	limit := firstSnapshotOfAll
	if slices.ContainsFunc(set.All(), func(s *Server) bool { return s.loop.isProbed() }) {
		limit = firstSnapshot
	}
	for _, s := range set.All() {
		if !s.loop.isProbed() {
			heard := time.Unix(0, max(s.loop.snapshots.lastPage.Load(), set.begun.UnixNano()))
			left = max(left, time.Until(heard.Add(limit)))
		}
	}
	return left
}

// Begun returns when the set was created.
func (set *Set) Begun() time.Time { return set.begun }

// AwaitTried blocks until the first attempt to read every server has ended, for at most
// firstSnapshot. It is for a caller that obtained the set too late to call UntilTried, and it
// occupies that caller's worker.
func (set *Set) AwaitTried(ctx context.Context) {
	ctx, cancel := context.WithDeadline(ctx, set.begun.Add(firstSnapshot))
	defer cancel()
	for _, s := range set.All() {
		select {
		case <-s.loop.probed:
		case <-ctx.Done():
			return
		}
	}
}

// Allows reports whether a grant allows a subnet, according to the mirror.
func (set *Set) Allows(subnet kea.SubnetRef, g ownership.Grant) bool {
	var prefixes []netip.Prefix
	for _, s := range set.All() {
		if sub, ok := set.Mirror.Resolve(s.Name, subnet); ok {
			prefixes = append(prefixes, sub.Prefix)
		}
	}
	_, allowed := g.AllowsOn(subnet, prefixes)
	return allowed
}

// IsShared returns Config.Shared.
func (set *Set) IsShared() bool {
	set.mu.RLock()
	defer set.mu.RUnlock()
	return set.shared
}
