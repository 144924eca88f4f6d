// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// settings is the configuration of a server. It is immutable, and is replaced as a whole.
type settings struct {
	url string
	// endpoint is the normalized host, port and path of the URL.
	endpoint string
	client   *kea.Client
	// unpooled opens a new connection for each command. It is nil if the caller supplies the
	// transport, and with it the connections.
	unpooled *kea.Client
	// polling is the client of the restartWatch. It opens a new connection for each command.
	polling *kea.Client
	reading snapshot.Options
	persist bool
	// interval is the time between snapshots.
	interval time.Duration
	// err is why the server is unusable with this configuration, or nil.
	err error
}

// Server is one Kea server. It combines parts that each have one job, their own state and their own
// lock; see the package documentation. It is safe for concurrent use.
type Server struct {
	Name string

	*snapshot.Source
	*notifier
	*monitor
	*leasePoller
	*saver

	admission *admission
	identity  *identity
	loop      *loop

	set     *Set
	mirror  *mirror.Mirror
	current atomic.Pointer[settings]
	// restartHandlers are in the order of Config.RestartHandlers, and never change.
	restartHandlers restartHandlers
	// sharedDatabase is set once a write has shown that another server of the set uses the same
	// hosts-database.
	sharedDatabase atomic.Bool
}

func newServer(cfg ServerConfig, c Config, set *Set) (*Server, error) {
	s := &Server{Name: cfg.Name, set: set, mirror: set.Mirror}
	current := s.current.Load
	s.notifier = &notifier{listener: set.notify}
	s.Source = snapshot.NewSource(s.Name, s.mirror, c.Memory, func() snapshot.Options { return current().reading }, s.Notify)
	s.monitor = newMonitor(cfg, current, s.notifier)
	s.leasePoller = newLeasePoller(s.Name, current, s.mirror, s.Source, s.monitor)
	s.saver = newSaver(s.Name, current, s.monitor, set.log)
	s.identity = &identity{settings: current}
	s.loop = newLoop(s)
	s.notBefore = s.loop.snapshots.reader.AwaitsConfigurationUntil
	s.admission = newAdmission(s.Name, s.monitor, set.checkOpen, s.loop.requestTick)
	for _, newRestartHandler := range set.newRestartHandlers {
		s.restartHandlers = append(s.restartHandlers, newRestartHandler(s))
	}
	s.saver.restartHandlers = s.restartHandlers
	return s, s.configure(cfg, c)
}

// configure replaces the server's settings and clients.
func (s *Server) configure(cfg ServerConfig, c Config) error {
	cfg.Kea.Memory = c.Memory
	cfg.Kea.Admit = func(ctx context.Context) (func(error), error) {
		s.RecordMemory() // Earlier commands may have added to the mirror.
		return s.admission.admit(ctx)
	}
	cfg.Kea.Disconnected = s.loop.reportDisconnect
	client, err := kea.NewClient(cfg.Kea)
	if err != nil {
		return fmt.Errorf("cannot use server %s: %w", cfg.Name, err)
	}
	next := &settings{
		url:      cfg.Kea.URL,
		endpoint: endpointOf(cfg.Kea.URL),
		client:   client,
		persist:  c.Persist && len(s.restartHandlers) > 0,
		interval: c.Interval,
		err:      cfg.Err,
		reading: snapshot.Options{
			Client:        client,
			Storage:       c.Storage,
			DHCP4Only:     c.DHCP4Only,
			ProbeInterval: c.Interval,
			Once:          cfg.Kea.ReadOnly,
			WithoutHooks:  cfg.Kea.ReadOnly && c.WithoutHooks,
		},
	}
	if !cfg.Kea.ReadOnly {
		next.reading.ProbeDatabase = client.ProbeDatabase
	}
	cfg.Kea.DisableKeepAlives = true
	cfg.Kea.Disconnected = nil
	next.polling, _ = kea.NewClient(observingAnswersOnly(cfg.Kea)) // The URL was accepted above.
	if cfg.Kea.Transport == nil {
		next.unpooled, _ = kea.NewClient(cfg.Kea)
	}
	if last := s.current.Swap(next); last != nil {
		last.client.Close()
	}
	if !next.persist {
		s.reset()
	}
	return nil
}

// Client returns the server's client. It limits the number of concurrent commands, and refuses
// commands while the server does not answer.
func (s *Server) Client() *kea.Client { return s.current.Load().client }

// Set returns the set that the server belongs to.
func (s *Server) Set() *Set { return s.set }

// SetDatabaseShared records that another server of the set uses the same hosts-database.
func (s *Server) SetDatabaseShared() { s.sharedDatabase.Store(true) }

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
