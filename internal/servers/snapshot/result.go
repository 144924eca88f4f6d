// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Result contains what a read has learned about a server, apart from the subnets, reservations and
// leases in the mirror. After a failed read, it contains the parts that could be read.
type Result struct {
	// Capabilities is zero if the server has not answered a probe.
	Capabilities kea.Capabilities
	// Configuration is nil if it was not read. ConfigurationErr is the reason if config-get failed
	// or was skipped. Callers must not modify the configuration.
	Configuration    *kea.Configuration
	ConfigurationErr error
	// DatabaseUnknown means that reading cannot tell whether Kea has a hosts-database: a database
	// backend is loaded, the configuration cannot be read, and no reservation is in a database.
	// The mirror's settings then assume a database only if the storage is Database.
	DatabaseUnknown bool
	// Unparsable counts the reservations and leases that cannot be parsed. UnreadableRows are the
	// rows of the hosts-database that Kea refused to read.
	Unparsable     int
	UnreadableRows []*kea.UnreadableError
	// ClockAhead is how far Kea's clock is ahead of the local clock.
	ClockAhead time.Duration
}

// Result returns what the reader has learned so far.
func (r *Reader) Result() Result {
	return Result{
		Capabilities: r.Capabilities(), Configuration: r.inspection.configuration, ConfigurationErr: r.inspection.err,
		DatabaseUnknown: r.databaseUnknown, Unparsable: r.unparsable, UnreadableRows: r.unreadableRows,
		ClockAhead: r.client().ClockAhead(),
	}
}
