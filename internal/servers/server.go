// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// settings is the configuration of a server. It is immutable, and is replaced as a whole.
type settings struct {
	url string
	// endpoint is the normalized host, port and path of the URL.
	endpoint string
	client   *kea.Client
	// unpooled opens a new connection for each command. It is nil if the caller supplies the
	// transport, and with it the connections.
	unpooled  *kea.Client
	storage   Storage
	dhcp4Only bool
	persist   bool
	// interval is the time between snapshots.
	interval time.Duration
	// memory is the size limit of the server's mirror, in bytes.
	memory int
	// err is why the server is unusable with this configuration, or nil.
	err error
}

// callerCommands is the number of concurrent commands that callers may send to a server, in
// addition to the loop's. Kea executes commands sequentially and serves no DHCP client meanwhile.
// During bulk writes, a DHCPOFFER takes six times as long with a limit of eight as with three.
const callerCommands = 3

// Server is one Kea server. It is safe for concurrent use.
type Server struct {
	Name string

	set     *Set
	mirror  *mirror.Mirror
	current atomic.Pointer[settings]
	// restorers are in the order of Config.Restorers, and never change.
	restorers []Restorer

	// stop ends the loop. background tracks the catch-up goroutine.
	stop       context.CancelFunc
	background sync.WaitGroup
	// tickNow asks the loop for a tick before it is due.
	tickNow chan struct{}
	// probed is closed after the first attempt to read the server, successful or not.
	probed chan struct{}

	// semaphore has one slot for each concurrent command of callers.
	semaphore chan struct{}
	// busy is the total duration of callers' commands, in nanoseconds. It overestimates Kea's work,
	// because concurrent commands wait for each other.
	busy atomic.Int64
	// shared deduplicates concurrent reads; see once.
	shared singleflight.Group
	// lookups limits individual lease lookups. Beyond the limit, all leases are read in pages.
	lookups *rate.Limiter
	// awaiting contains the devices that wait for a lease.
	awaiting awaitingLease

	// snapshotTook is how long Kea took for the pages of the last snapshot, in nanoseconds, and
	// lastPage when the last page was read, as a Unix time in nanoseconds.
	snapshotTook, lastPage atomic.Int64
	// rereads is set from a Reconfigure until the loop's next heartbeat.
	rereads atomic.Bool
	// addressesUnique is Kea's ip-reservations-unique, or false if it is not known.
	addressesUnique atomic.Bool
	// passedOver is set if Kea refused to read rows of the hosts-database in the last snapshot.
	passedOver atomic.Bool
	// sharedDatabase is set once a write has shown that another server of the set uses the same
	// hosts-database.
	sharedDatabase atomic.Bool

	mu     sync.RWMutex // guards the fields below, up to loopState
	health health
	status ServerStatus
	// announced is the status that was last announced. announcements limits how often a status is
	// announced.
	announced     ServerStatus
	announcements *rate.Limiter
	// onReturn contains the changes to notify once the server has been read. They concern resources
	// that were reconciled while it was down.
	onReturn mirror.Changes
	// instance and capabilities are the results of the latest probe. instance is "" if Kea does not
	// report it.
	instance      string
	capabilities  kea.Capabilities
	unsaved       unsaved
	databaseCheck databaseCheck

	loopState
}

// loopState contains the fields that only the server's loop uses.
type loopState struct {
	process     process
	inspection  inspection
	leaseChecks leaseChecks
	// endCatchUp stops the catch-up goroutine. It is nil before the first catch-up.
	endCatchUp context.CancelFunc
	tick       tick
	// pagesTook is the time that Kea has spent on the pages of the running snapshot. roundTrip is
	// the duration of the fastest heartbeat, an estimate of the network delay, or 0 before the
	// first heartbeat.
	pagesTook, roundTrip time.Duration
	// lastFullRead is when the latest probe began.
	lastFullRead time.Time
	// lastEnqueue is when the devices in onReturn were last enqueued without a snapshot.
	lastEnqueue time.Time
	// refusalsTried is when refused changes were last retried because refusalsInterval had passed.
	refusalsTried time.Time
	// memoryLost is set from a restart or reload of Kea until a snapshot has succeeded.
	memoryLost bool
	// balanced is set while new connections reach several kea-dhcp4 processes.
	balanced bool
	// snapshotFailed is set if the last snapshot has failed.
	snapshotFailed bool
	// unreadable counts the hosts and leases of the last snapshot that cannot be parsed, and
	// unreadableRows are the rows of the hosts-database that Kea refused to read.
	unreadable     int
	unreadableRows []*kea.UnreadableError
}

func newServer(cfg ServerConfig, c Config, set *Set) (*Server, error) {
	s := &Server{
		Name: cfg.Name, set: set, mirror: set.Mirror, semaphore: make(chan struct{}, callerCommands),
		tickNow: make(chan struct{}, 1), probed: make(chan struct{}),
		status: ServerStatus{Name: cfg.Name, Initial: true}, announced: ServerStatus{Name: cfg.Name}, announcements: newAnnouncements(),
		lookups: newLookups(1), awaiting: awaitingLease{added: make(chan struct{}, 1), devices: map[mirror.Key]bool{}},
	}
	s.inspection.due = true
	s.unsaved.reset()
	for _, newRestorer := range set.newRestorers {
		s.restorers = append(s.restorers, newRestorer(s))
	}
	return s, s.configure(cfg, c)
}

// configure replaces the server's settings and clients.
func (s *Server) configure(cfg ServerConfig, c Config) error {
	cfg.Kea.Admit = s.admit
	client, err := kea.NewClient(cfg.Kea)
	if err != nil {
		return fmt.Errorf("cannot use server %s: %w", cfg.Name, err)
	}
	var unpooled *kea.Client
	if cfg.Kea.Transport == nil {
		cfg.Kea.DisableKeepAlives = true
		unpooled, _ = kea.NewClient(cfg.Kea) // The URL was accepted above.
	}
	last := s.current.Swap(&settings{
		url: cfg.Kea.URL, endpoint: endpointOf(cfg.Kea.URL), client: client, unpooled: unpooled, storage: c.Storage, dhcp4Only: c.DHCP4Only,
		persist: c.Persist && len(s.restorers) > 0, interval: c.Interval, memory: cmp.Or(c.Memory, OwnMemory), err: cfg.Err,
	})
	if last != nil {
		last.client.Close()
	}
	if !s.Persists() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unsaved.reset()
		s.status.SaveErr = nil // The next heartbeat announces the status.
	}
	return nil
}

// Client returns the server's client. It limits the number of concurrent commands, and refuses
// commands while the server does not answer.
func (s *Server) Client() *kea.Client { return s.current.Load().client }

// Set returns the set that the server belongs to.
func (s *Server) Set() *Set { return s.set }

func (s *Server) interval() time.Duration { return s.current.Load().interval }

// Notify calls Config.Notify. The caller must not hold a lock.
func (s *Server) Notify(c mirror.Changes) {
	if s.set.notify != nil && !c.Empty() {
		s.set.notify(c)
	}
}

// isProbed reports whether the first attempt to read the server has ended.
func (s *Server) isProbed() bool {
	select {
	case <-s.probed:
		return true
	default:
		return false
	}
}

// Capabilities returns the capabilities that the last probe found.
func (s *Server) Capabilities() kea.Capabilities {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.capabilities
}

// PassedOverHosts reports whether the latest snapshot skipped rows of the hosts-database that Kea
// refused to read.
func (s *Server) PassedOverHosts() bool { return s.passedOver.Load() }

// AddressesUnique reports whether Kea is known to refuse a second reservation of an address in the
// same store.
func (s *Server) AddressesUnique() bool { return s.addressesUnique.Load() }

// SetDatabaseShared records that another server of the set uses the same hosts-database.
func (s *Server) SetDatabaseShared() { s.sharedDatabase.Store(true) }

// HA returns the high-availability relationships of the server.
func (s *Server) HA() []kea.HAStatus { return s.currentStatus().HA }

// Lacks reports whether a hook library is missing on the server.
func (s *Server) Lacks(hook string) bool {
	return slices.Contains(s.Capabilities().MissingHooks, hook)
}
