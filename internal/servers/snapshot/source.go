// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Options are the settings of a server that affect reading.
type Options struct {
	// Client connects to the server. The package uses only its read-only view.
	Client  *kea.Client
	Storage Storage
	// DHCP4Only means that no row of a hosts-database serves DHCPv6.
	DHCP4Only bool
	// ProbeDatabase is kea.Client.ProbeDatabase, which sends a write command. It is called only if
	// reading cannot tell whether Kea is connected to a hosts-database. If it is nil, the answer
	// stays unknown.
	ProbeDatabase func(context.Context) (bool, error)
	// ProbeInterval is how long CheckDatabase waits before it repeats a failed ProbeDatabase.
	ProbeInterval time.Duration
	// Once means that a command takes a single snapshot. Its configuration has a kea.Document.
	Once bool
	// WithoutHooks lets that snapshot take the subnets and reservations from the configuration if the
	// hook libraries that list them are missing.
	WithoutHooks bool
}

// Source reads single objects from a server, and reports the server's capabilities. It is safe for
// concurrent use.
type Source struct {
	name    string
	mirror  *mirror.Mirror
	options func() Options
	notify  func(mirror.Changes)
	memory  memory.Share
	kept    keptMemory

	// shared deduplicates concurrent reads.
	shared singleflight.Group
	// addressesUnique is Kea's ip-reservations-unique, or false if it is not known.
	addressesUnique atomic.Bool
	// passedOver is set if Kea refused to read rows of the hosts-database in the last snapshot.
	passedOver atomic.Bool

	mu            sync.RWMutex // guards the fields below
	capabilities  kea.Capabilities
	databaseCheck databaseCheck
}

// NewSource returns the source of the server with the given name in a mirror. options returns the
// current settings, and notify receives the changes that single reads find. Both are called
// concurrently. The source claims memory from share until ReleaseMemory.
func NewSource(name string, m *mirror.Mirror, share memory.Share, options func() Options, notify func(mirror.Changes)) *Source {
	s := &Source{name: name, mirror: m, options: options, notify: notify, memory: share}
	s.kept.claim = share.NewClaim()
	return s
}

// client is the only way in which the package reaches Kea.
func (s *Source) client() *kea.Client { return s.options().Client.ReadOnly() }

// Capabilities returns the capabilities that the last probe found.
func (s *Source) Capabilities() kea.Capabilities {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.capabilities
}

// Lacks reports whether a hook library is missing on the server.
func (s *Source) Lacks(hook string) bool {
	return slices.Contains(s.Capabilities().MissingHooks, hook)
}

// PassedOverHosts reports whether the latest snapshot skipped rows of the hosts-database that Kea
// refused to read.
func (s *Source) PassedOverHosts() bool { return s.passedOver.Load() }

// AddressesUnique reports whether Kea is known to refuse a second reservation of an address in the
// same store.
func (s *Source) AddressesUnique() bool { return s.addressesUnique.Load() }

// isUnreadableHost reports whether an error means that Kea has a reservation that cannot be read.
func isUnreadableHost(err error) bool {
	_, malformed := errors.AsType[*kea.MalformedError](err)
	return malformed || kea.IsUnreadable(err)
}

// FetchHost returns a reservation from one store, or nil if the store does not contain it. A Kea
// that keeps serving after losing its database (on-fail: serve-retry-continue) reports every
// reservation as not found, so a miss is trusted only if a different reservation is found.
func (s *Source) FetchHost(ctx context.Context, at kea.Store, k mirror.Key) (*kea.Reservation, error) {
	r, err := s.client().Reservation(ctx, at.Place, k.SubnetID, k.ID)
	switch {
	case err == nil:
		return &r, nil
	case !errors.Is(err, kea.ErrNotFound):
		return nil, err
	case at.Place != kea.TargetDatabase:
		return nil, nil // The reservation does not exist.
	}
	canary, ok := s.mirror.Canary(at, k)
	if !ok && s.mirror.HasHost(at, k) {
		return nil, s.CheckDatabase(ctx)
	}
	if !ok {
		return nil, nil
	}
	_, err = s.client().Reservation(ctx, at.Place, canary.SubnetID, canary.ID)
	switch {
	case isUnreadableHost(err):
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

// CheckDatabase returns an error if Kea has lost the connection to its hosts-database. Use it only
// when reading cannot tell: Options.ProbeDatabase changes nothing, but Kea logs it as an error if
// the database is lost. Without ProbeDatabase, CheckDatabase returns nil.
func (s *Source) CheckDatabase(ctx context.Context) error {
	o := s.options()
	if o.ProbeDatabase == nil {
		return nil
	}
	s.mu.RLock()
	last := s.databaseCheck
	s.mu.RUnlock()
	if last.err != nil && time.Since(last.at) < o.ProbeInterval {
		return last.err
	}
	has, err := o.ProbeDatabase(ctx)
	var unauthorized *kea.UnauthorizedError
	switch {
	case errors.As(err, &unauthorized), kea.IsReadOnly(err):
		// A read-only database is connected, and a read-only account can do no harm.
		err = nil
	case err == nil && !has:
		err = s.ofFamily(ErrNoDatabase)
	}
	if err != nil {
		err = fmt.Errorf("cannot verify the connection to Kea's hosts-database: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.databaseCheck = databaseCheck{err, time.Now()}
	return err
}

// databaseRemoved reports whether Kea confirms that its configuration no longer has a hosts-database.
// The database then does not count as lost.
func (s *Source) databaseRemoved(ctx context.Context) bool {
	if !errors.Is(s.CheckDatabase(ctx), ErrNoDatabase) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.databaseCheck = databaseCheck{}
	return true
}

// DatabaseLost reports whether the latest CheckDatabase failed.
func (s *Source) DatabaseLost() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.databaseCheck.err != nil
}
