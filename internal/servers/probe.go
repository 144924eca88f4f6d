// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// inspectLimit is the maximum number of reservations in memory for which config-get is sent. The
// answer contains all of them, and DHCP waits meanwhile (about 0.3 s for 10,000 on Kea 3.0.3).
const inspectLimit = 10000

// onceInspectLimit replaces inspectLimit in ReadOnce. The answer for more reservations would exceed
// the client's limit of 64 MiB.
const onceInspectLimit = 200000

// probe identifies the Kea process and its capabilities. It sends no write command.
func (s *Server) probe(ctx context.Context) error {
	instance, err := s.Client().Instance(ctx)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.instance = instance
	s.mu.Unlock()
	if err := s.checkDistinct(); err != nil {
		return err
	}
	if err := s.checkSingleProcess(ctx, probeConnections); err != nil {
		return err
	}
	c, err := s.Client().Probe(ctx)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.capabilities = c
	s.mu.Unlock()
	s.updateStatus(func(st *ServerStatus) { st.Version, st.MissingHooks = c.Version, c.MissingHooks })
	if slices.Contains(c.MissingHooks, kea.HookHostCmds) {
		return &kea.UnsupportedError{Command: "reservation-get-page", Hook: kea.HookHostCmds, Version: c.Version}
	}
	return nil
}

func errTooManyToInspect(limit int) error {
	return fmt.Errorf("config-get is skipped because Kea has more than %d reservations in memory, and would pause DHCP to list them", limit)
}

// inspection is the result of reading Kea's configuration.
type inspection struct {
	// due is set from a start or reload of Kea until the configuration has been read.
	due bool
	// subnets is the state of the subnets when the configuration was read.
	subnets subnetsState
	// configuration is nil if it could not be read, and err is the reason.
	configuration *kea.Configuration
	err           error
	// database caches the result of ProbeDatabase. It is nil if that command has not been sent
	// since Kea started.
	database *bool
	// databaseUnknown is set if only ProbeDatabase could tell, and the client is read-only.
	databaseUnknown bool
}

// subnetsState is compared between snapshots to detect that Kea's subnets have changed.
type subnetsState struct {
	list []kea.Subnet
	// changed is the result of SubnetsChanged, or "" if Kea does not report it.
	changed string
}

// subnetsStateOf returns the state of the listed subnets. It returns an error only if Kea does not
// answer.
func (s *Server) subnetsStateOf(ctx context.Context, list []kea.Subnet) (subnetsState, error) {
	if len(list) == 0 {
		return subnetsState{}, nil
	}
	changed, err := s.Client().SubnetsChanged(ctx, list[0].ID)
	if !IsUnavailable(err) {
		err = nil
	}
	return subnetsState{list, changed}, err
}

// inspect reads Kea's configuration after each start or reload, and when the subnets have changed.
// If the configuration cannot be read, the server gets a warning. If a subnet changes while Kea has
// more than inspectLimit reservations in memory, the previous configuration is kept.
func (s *Server) inspect(ctx context.Context, snapshot *mirror.Snapshot) error {
	now, err := s.subnetsStateOf(ctx, snapshot.Subnets())
	if err != nil || !s.inspection.due && now.changed == s.inspection.subnets.changed && slices.Equal(now.list, s.inspection.subnets.list) {
		return err
	}
	reloaded := s.inspection.due
	announce := func(c *kea.Configuration) {
		s.eachObserver(func(o ConfigurationObserver) { o.ConfigurationChanged(c, reloaded) })
	}
	var c kea.Configuration
	limit := inspectLimit
	if s.set.readOnce {
		limit = onceInspectLimit
	}
	err = errTooManyToInspect(limit)
	few := snapshot.Count(kea.TargetMemory) <= limit
	if !few && !s.inspection.due && s.inspection.configuration != nil {
		s.inspection.subnets, s.inspection.configuration = now, withSubnets(*s.inspection.configuration, now.list)
		announce(nil)
		return nil
	}
	if few {
		c, err = s.Client().Configuration(ctx)
	}
	if _, unreachable := errors.AsType[*kea.UnreachableError](err); unreachable || ctx.Err() != nil {
		return err // The server is down. The next snapshot tries again.
	}
	_, malformed := errors.AsType[*kea.MalformedError](err)
	if malformed && !s.inspection.due {
		return nil // The answer was cut off. Keep the previous configuration until the next snapshot.
	}
	s.inspection.due, s.inspection.subnets = malformed, now
	s.inspection.configuration, s.inspection.err = nil, steady(s.inspection.err, err)
	if err == nil {
		s.inspection.configuration = &c
	}
	s.addressesUnique.Store(c.AddressesUnique)
	announce(s.inspection.configuration)
	return nil
}

// withSubnets returns a copy of c without the subnets that are no longer listed with the same
// prefix.
func withSubnets(c kea.Configuration, list []kea.Subnet) *kea.Configuration {
	known := c.Subnets
	c.Subnets = make(map[uint32]kea.SubnetPolicy, len(list))
	for _, sub := range list {
		if p, ok := known[sub.ID]; ok && p.Prefix.Masked() == sub.Prefix {
			c.Subnets[sub.ID] = p
		}
	}
	return &c
}

// settings returns the mirror's settings of the server, based on the probe, the configuration and a
// snapshot. It returns an error if the server cannot be used as it is configured.
func (s *Server) settings(ctx context.Context, snapshot *mirror.Snapshot) (mirror.Settings, error) {
	database, err := s.hasDatabase(ctx, snapshot)
	if err != nil {
		return mirror.Settings{}, err
	}
	out := mirror.Settings{
		Primary: kea.TargetMemory, Database: database,
		MayServeDHCPv6: database && !s.current.Load().dhcp4Only,
		SubnetsKnown:   !s.Lacks(kea.HookSubnetCmds), LeasesKnown: !s.Lacks(kea.HookLeaseCmds),
	}
	if s.inspection.configuration != nil {
		out.Configuration = s.inspection.configuration
		out.Policies, out.Identifiers = s.inspection.configuration.Subnets, s.inspection.configuration.Identifiers
	}
	switch {
	case s.current.Load().storage == StorageDatabase && !database:
		return mirror.Settings{}, ErrNoDatabase
	case database && s.current.Load().storage != StorageMemory && s.databaseReadOnly():
		return mirror.Settings{}, ErrDatabaseReadOnly
	case database && s.current.Load().storage != StorageMemory:
		out.Primary = kea.TargetDatabase
	}
	return out, nil
}

// hasDatabase reports whether Kea has a hosts-database. If reading cannot tell, it calls
// ProbeDatabase, at most once per start of Kea.
func (s *Server) hasDatabase(ctx context.Context, snapshot *mirror.Snapshot) (bool, error) {
	c := s.Capabilities()
	switch {
	case s.inspection.configuration != nil:
		return len(s.inspection.configuration.HostDatabases) > 0, nil
	case snapshot.Count(kea.TargetDatabase) > 0:
		return true, nil
	case !c.HostBackend:
		return false, nil
	case s.inspection.database != nil:
		return *s.inspection.database, nil
	case c.HostCache && s.current.Load().storage == StorageAuto:
		return false, errDatabaseUnclear
	case c.HostCache:
		return s.current.Load().storage == StorageDatabase, nil
	}
	has, err := s.Client().ProbeDatabase(ctx)
	var unauthorized *kea.UnauthorizedError
	switch {
	case errors.Is(err, kea.ErrReadOnlyClient):
		s.inspection.databaseUnknown = true
		has, err = s.current.Load().storage == StorageDatabase, nil
	case errors.As(err, &unauthorized):
		// A read-only account writes nowhere, so the answer does not matter.
		has, err = s.current.Load().storage == StorageDatabase, nil
	case err != nil:
		return false, fmt.Errorf("cannot determine whether Kea has a writable hosts-database: %w", err)
	}
	s.inspection.database = &has
	return has, err
}

// databaseReadOnly reports whether Kea's first hosts-database is read-only. Kea writes to the
// databases in order and stops at the first refusal, so nothing can be written in that case.
func (s *Server) databaseReadOnly() bool {
	return s.inspection.configuration != nil && len(s.inspection.configuration.HostDatabases) > 0 && s.inspection.configuration.HostDatabases[0].ReadOnly
}
