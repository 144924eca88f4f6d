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

// settings are how a server is used. They are replaced as a whole.
type settings struct {
	url string
	// endpoint is the URL's host, port and path, in one spelling.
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
	// memory is how many bytes the content of the server may take.
	memory int
	// err is why the server cannot be used as it is configured; nil if it can.
	err error
}

// callerCommands is how many commands callers may have sent to a server at a time; the loop has
// another one. Kea works on one after the other, and serves no DHCP client meanwhile: with eight, an
// OFFER takes six times as long as with three while many reservations are written.
const callerCommands = 3

// Server is one Kea server. Its methods may be called by several goroutines at once.
type Server struct {
	Name string

	set     *Set
	mirror  *mirror.Mirror
	current atomic.Pointer[settings]
	// restorers are in the order of Config.Restorers, and never change.
	restorers []Restorer

	// stop ends the loop, and background has the goroutine that catches the server up.
	stop       context.CancelFunc
	background sync.WaitGroup
	// tickNow asks the loop for a tick before it is due.
	tickNow chan struct{}
	// probed is closed after the first attempt to read the server, successful or not.
	probed chan struct{}

	// semaphore has a place for each command of callers.
	semaphore chan struct{}
	// busy is how long all commands of callers have taken, in nanoseconds. Kea has worked for less, as it does
	// one after the other.
	busy atomic.Int64
	// shared has equal reads of callers done once, see once.
	shared singleflight.Group
	// lookups allows devices to be looked up one by one, rather than in pages of all leases.
	lookups *rate.Limiter
	// awaiting has the devices that wait for a lease.
	awaiting awaitingLease

	// snapshotTook is how long Kea took for the pages of the last snapshot, in nanoseconds, and lastPage
	// when the last page was read, as a Unix time in nanoseconds.
	snapshotTook, lastPage atomic.Int64
	// rereads is set until the loop has read the server after its configuration has changed.
	rereads atomic.Bool
	// addressesUnique is set if Kea's configuration says that it refuses an address which another host of the
	// store has.
	addressesUnique atomic.Bool
	// passedOver is set if Kea refused to read rows of the hosts-database in the last snapshot.
	passedOver atomic.Bool
	// sharedDatabase is set once the hosts-database has turned out to be that of another server of the set,
	// though the configuration does not say so.
	sharedDatabase atomic.Bool

	mu     sync.RWMutex // guards what follows, up to loopState
	health health
	status ServerStatus
	// announced is the status that was last announced. announcements limits how often a status is
	// announced.
	announced     ServerStatus
	announcements *rate.Limiter
	// onReturn has the changes to notify once the server has been read. They concern resources that were
	// reconciled while it was down.
	onReturn mirror.Changes
	// instance identifies the running Kea that the last probe found; "" if it cannot say. Its capabilities are
	// of the same probe.
	instance      string
	capabilities  kea.Capabilities
	unsaved       unsaved
	databaseCheck databaseCheck

	loopState
}

// loopState is the state of a server's loop, which alone uses it.
type loopState struct {
	process     process
	inspection  inspection
	leaseChecks leaseChecks
	// endCatchUp ends the goroutine that catches the server up; nil if there was none yet.
	endCatchUp context.CancelFunc
	tick       tick
	// pagesTook is how long Kea has taken for the pages of the snapshot in progress. roundTrip is
	// the least time that a heartbeat has taken, which is the time to Kea and back; 0 before the
	// first heartbeat.
	pagesTook, roundTrip time.Duration
	// lastFullRead is when the last attempt to probe the server and read all of it began.
	lastFullRead time.Time
	// lastEnqueue is when the devices in onReturn were last enqueued without a snapshot.
	lastEnqueue time.Time
	// refusalsTried is when changes that Kea had not accepted were last sent again because of the time alone.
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

// configure has the server used in another way from now on.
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

// Client returns the client of the server. It sends a few commands of callers at a time, and none while the server
// does not answer.
func (s *Server) Client() *kea.Client { return s.current.Load().client }

// Set returns the set that the server belongs to.
func (s *Server) Set() *Set { return s.set }

func (s *Server) interval() time.Duration { return s.current.Load().interval }

// Notify passes changes on. It must be called without a lock.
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

// PassedOverHosts reports whether Kea refused to read some rows of its hosts-database in the last snapshot.
func (s *Server) PassedOverHosts() bool { return s.passedOver.Load() }

// AddressesUnique reports whether Kea is known to refuse an address that another host of the store has.
func (s *Server) AddressesUnique() bool { return s.addressesUnique.Load() }

// SetDatabaseShared says that the hosts-database has turned out to be that of another server, too.
func (s *Server) SetDatabaseShared() { s.sharedDatabase.Store(true) }

// HA returns the high-availability relationships of the server.
func (s *Server) HA() []kea.HAStatus { return s.currentStatus().HA }

// Lacks reports whether the server does not load a hook library.
func (s *Server) Lacks(hook string) bool {
	return slices.Contains(s.Capabilities().MissingHooks, hook)
}
