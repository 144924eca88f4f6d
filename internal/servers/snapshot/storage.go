// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"errors"
	"fmt"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Storage selects where the servers store reservations.
type Storage string

// Values of Storage.
const (
	// StorageAuto uses the hosts-database if the server has one, and memory otherwise.
	StorageAuto     Storage = "Auto"
	StorageMemory   Storage = "Memory"
	StorageDatabase Storage = "Database"
)

// Errors of a server that cannot store reservations as Options.Storage demands.
var (
	ErrNoDatabase       = errors.New("Kea has no hosts-database: configure hosts-database and its hook library in Kea, or set hosts.storage to Auto or Memory")
	ErrDatabaseReadOnly = errors.New("Kea's first hosts-database is read-only: set hosts.storage to Memory, or make the database writable in Kea's configuration")
	ErrDatabaseUnclear  = errors.New("cannot determine whether Kea has a hosts-database, because libdhcp_host_cache.so answers like a database and Kea's configuration cannot be read: set hosts.storage to Memory or Database")
)

// ofFamily adds the location of hosts.storage to one of the errors above if the server is kea-dhcp6.
func (s *Source) ofFamily(err error) error {
	if s.client().Family() == kea.DHCPv6 {
		return fmt.Errorf("%w (for kea-dhcp6, hosts.storage is in spec.dhcp6)", err)
	}
	return err
}

// settings returns the mirror's settings of the server, based on the probe, the configuration and a
// snapshot. It returns an error if the server cannot be used as it is configured.
func (r *Reader) settings(ctx context.Context, draft *mirror.Snapshot) (mirror.Settings, error) {
	o := r.options()
	database, err := r.hasDatabase(ctx, draft)
	if err != nil {
		return mirror.Settings{}, err
	}
	otherDaemonExcluded := o.DHCP4Only && o.Client.Family() != kea.DHCPv6
	out := mirror.Settings{
		Primary:             kea.TargetMemory,
		Database:            database,
		MayServeOtherDaemon: database && !otherDaemonExcluded,
		DropsOptionClasses:  database && !kea.IsAtLeast(r.Capabilities().Version, 3, 1),
		SubnetsKnown:        !r.Lacks(kea.HookSubnetCmds) || r.substitute != nil,
		LeasesKnown:         !r.Lacks(kea.HookLeaseCmds),
		LimitErr:            r.inspection.limitErr(),
	}
	if r.inspection.configuration != nil {
		out.Configuration = r.inspection.configuration
		out.Subnets = r.inspection.configuration.Subnets
		out.Identifiers = r.inspection.configuration.Identifiers
	}
	switch {
	case o.Storage == StorageDatabase && !database:
		return mirror.Settings{}, r.ofFamily(ErrNoDatabase)
	case database && o.Storage != StorageMemory && r.databaseReadOnly():
		return mirror.Settings{}, r.ofFamily(ErrDatabaseReadOnly)
	case database && o.Storage != StorageMemory:
		out.Primary = kea.TargetDatabase
	}
	return out, nil
}

// hasDatabase reports whether Kea has a hosts-database. If reading cannot tell, it calls
// ProbeDatabase, at most once per start of Kea.
func (r *Reader) hasDatabase(ctx context.Context, draft *mirror.Snapshot) (bool, error) {
	c := r.Capabilities()
	o := r.options()
	switch {
	case r.inspection.configuration != nil:
		return len(r.inspection.configuration.HostDatabases) > 0, nil
	case draft.Count(kea.TargetDatabase) > 0:
		return true, nil
	case !c.HostBackend:
		return false, nil
	case r.probedDatabase != nil:
		return *r.probedDatabase, nil
	case c.HostCache && o.Storage == StorageAuto:
		return false, r.ofFamily(ErrDatabaseUnclear)
	case c.HostCache:
		return o.Storage == StorageDatabase, nil
	case o.ProbeDatabase == nil:
		r.databaseUnknown = true
		return o.Storage == StorageDatabase, nil
	}
	has, err := o.ProbeDatabase(ctx)
	var unauthorized *kea.UnauthorizedError
	switch {
	case errors.As(err, &unauthorized):
		// A read-only account writes nowhere, so the answer does not matter.
		has = o.Storage == StorageDatabase
		err = nil
	case err != nil:
		return false, fmt.Errorf("cannot determine whether Kea has a writable hosts-database: %w", err)
	}
	r.probedDatabase = &has
	return has, err
}

// databaseReadOnly reports whether Kea's first hosts-database is read-only. Kea writes to the
// databases in order and stops at the first refusal, so nothing can be written in that case.
func (r *Reader) databaseReadOnly() bool {
	c := r.inspection.configuration
	return c != nil && len(c.HostDatabases) > 0 && c.HostDatabases[0].ReadOnly
}
