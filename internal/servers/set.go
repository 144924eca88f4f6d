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
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Storage is where the servers are to keep reservations.
type Storage string

// Where servers can keep reservations.
const (
	// StorageAuto takes the hosts-database where there is one, memory elsewhere.
	StorageAuto     Storage = "Auto"
	StorageMemory   Storage = "Memory"
	StorageDatabase Storage = "Database"
)

// ServerConfig names a server and says how to reach it.
type ServerConfig struct {
	Name string
	Kea  kea.Config
	// Err is why the server cannot be used as it is configured; nil if it can. No command is sent
	// to it then.
	Err error
}

// Config of a set of servers.
type Config struct {
	// Servers, at least one, with names that differ.
	Servers []ServerConfig
	Storage Storage
	// Shared means that the hosts-databases of all servers are one: it is written through one of
	// them.
	Shared bool
	// DHCP4Only means that no row of a hosts-database serves DHCPv6.
	DHCP4Only bool
	// Persist saves reservations in memory to Kea's configuration file after changes.
	Persist bool
	// Interval between snapshots.
	Interval time.Duration
	// Memory is how many bytes the content of one server may take; 0 is OwnMemory.
	Memory int
	// Cluster is the UID in the marks of ownership.
	Cluster string
	// Restorers create the restorers of each server, in the order in which they are called. A set
	// without restorers only reads: its loops change nothing in Kea, and Persist is ignored.
	Restorers []NewRestorer
	// Lock is shared by all sets that may connect to the same Kea server. It may be nil.
	Lock *Lock
	// Notify is called with changes in Kea, by several goroutines at once. It must not block.
	Notify func(mirror.Changes)
	// Log receives the changes that the provider makes in Kea. It may be nil.
	Log logs.Logger
}

// Set is the Kea servers of one provider configuration. Its methods may be called by several
// goroutines at once.
type Set struct {
	// Cluster is the UID in the marks of ownership, and Mirror has what the servers hold. Both stay as they are.
	Cluster string
	Mirror  *mirror.Mirror

	newRestorers []NewRestorer
	lock         *Lock

	notify   func(mirror.Changes)
	log      logs.Logger
	restores *logs.Summarizer
	// begun is when the servers were first asked.
	begun time.Time

	mu      sync.RWMutex // guards what follows
	servers []*Server
	shared  bool
	// running has the context and the goroutines of the servers, once Run has been called.
	running context.Context // Servers that are added later run in it.
	loops   sync.WaitGroup
	stopped bool // No further loop may start.
}

// New returns a set of servers. It sends no command before Run.
func New(c Config) (*Set, error) {
	set := &Set{Cluster: c.Cluster, Mirror: mirror.New(c.Cluster), notify: c.Notify, shared: c.Shared, begun: time.Now()}
	set.newRestorers = c.Restorers
	if set.lock = c.Lock; c.Lock == nil {
		set.lock = NewLock()
	}
	if set.log = c.Log; c.Log == nil {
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

// Run reads the servers until the context ends.
func (set *Set) Run(ctx context.Context) {
	set.mu.Lock()
	set.running = ctx
	for _, s := range set.servers {
		set.start(s) // It runs in that of the set, which is ctx.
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

// errEnded is that of commands which callers would send after the set has ended: its servers may
// be another process's by now.
var errEnded = errors.New("cannot send commands to Kea any more: the provider configuration is closed here")

// checkOpen returns an error once the set has ended.
func (set *Set) checkOpen() error {
	set.mu.RLock()
	defer set.mu.RUnlock()
	if set.running != nil && set.running.Err() != nil {
		return errEnded
	}
	return nil
}

// start starts the loop of a server. It needs the lock.
func (set *Set) start(s *Server) {
	ctx, stop := context.WithCancel(set.running)
	s.stop = stop
	set.loops.Go(func() { s.run(ctx) })
}

// All returns the servers, in the order of the configuration.
func (set *Set) All() []*Server {
	set.mu.RLock()
	defer set.mu.RUnlock()
	return set.servers
}

// Servers returns the status of each server, in the order of the configuration.
func (set *Set) Servers() []ServerStatus {
	all := set.All()
	out := make([]ServerStatus, 0, len(all))
	for _, s := range all {
		out = append(out, s.currentStatus())
	}
	return out
}

// Probed reports whether the first attempt to read every server has ended, successfully or not.
func (set *Set) Probed() bool {
	return !slices.ContainsFunc(set.All(), func(s *Server) bool { return !s.isProbed() })
}

// firstSnapshot is how long devices are left alone for the first attempt to read the servers, from its
// beginning or the last page that was read.
const firstSnapshot = 5 * time.Second

// UntilTried returns for how long the resources of some topics should be left alone, since there has not
// been an attempt to read every server yet; 0 if there has, or if it does not get on, as with a server that
// hangs. It does not block: the topics are notified when a server has been read.
func (set *Set) UntilTried(topics ...mirror.Topic) time.Duration {
	left := set.untilTried()
	if left == 0 {
		return 0
	}
	for _, s := range set.All() {
		if !s.isProbed() {
			s.EnqueueOnReturn(topics...)
		}
	}
	if set.Probed() { // just now, and perhaps without the topics in what it notified
		return 0
	}
	return left
}

func (set *Set) untilTried() time.Duration {
	left := time.Duration(0)
	for _, s := range set.All() {
		if !s.isProbed() {
			heard := time.Unix(0, max(s.lastPage.Load(), set.begun.UnixNano()))
			left = max(left, time.Until(heard.Add(firstSnapshot)))
		}
	}
	return left
}

// AwaitTried waits until every server has been tried, for firstSnapshot at most, or ctx ends: for a
// caller that has found the set before UntilTried could be asked, and keeps a worker waiting.
func (set *Set) AwaitTried(ctx context.Context) {
	ctx, cancel := context.WithDeadline(ctx, set.begun.Add(firstSnapshot))
	defer cancel()
	for _, s := range set.All() {
		select {
		case <-s.probed:
		case <-ctx.Done():
			return
		}
	}
}

// Allows reports whether a grant allows a subnet, by the last known content of the servers.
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

// IsShared reports whether the configuration says that the servers share one hosts-database.
func (set *Set) IsShared() bool {
	set.mu.RLock()
	defer set.mu.RUnlock()
	return set.shared
}
