// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// ServerStatus is the status of a server, as its provider configuration reports it.
type ServerStatus struct {
	Name string
	// URL has no query, which could contain a secret.
	URL     string
	Version string
	// Storage is where reservations are written, or "" until that is known.
	Storage kea.OperationTarget
	// HA lists the server's high-availability relationships, and HAState is the state of the first.
	// Both are empty without the hook library.
	HAState string
	HA      []kea.HAStatus
	// State is the server's availability, and Since is when it last became usable or unusable. A
	// Suspect server is reported as Up.
	State Health
	Since time.Time
	// Initial means that the server is still in its first state since the set was created, so it
	// may have been in that state before Since. A server that was added later is not Initial.
	Initial bool
	// LastRead is when the latest successful snapshot began, or zero. Reservations is the number of
	// host reservations in that snapshot.
	LastRead     time.Time
	Reservations int
	// SnapshotInterval is the approximate time between snapshots if it is much longer than
	// Config.Interval, and 0 otherwise.
	SnapshotInterval time.Duration
	// MissingHooks lists the required hook libraries that the server does not load.
	MissingHooks []string
	// Warnings describe harmful settings in Kea, and checks that were not possible.
	Warnings []string
	// Problems describe why a usable server fails some or all clients. Silent means that it answers no client.
	Problems []string
	Silent   bool
	// Pausing means that DHCP is paused for a moment, as during the start of a high-availability partner.
	Pausing bool
	// Gaps is the number of high-availability relationships in which some or all clients have no server.
	Gaps int
	// Packets is nil until the packet counters have been read. Callers must not modify it.
	Packets *findings.Packets
	// Certificates are those of the latest new connection.
	Certificates []kea.Certificate
	// Restarts counts the restarts and reloads that the provider has noticed.
	Restarts int
	// Err is why the server is unusable. It is nil if State is Up.
	Err error
	// SubnetsErr is ErrSubnetsLost while the server lists none of its former subnets, and nil
	// otherwise. The server remains usable.
	SubnetsErr error
	// LimitErr is set while Kea's configuration exceeds a limit of the provider. The server remains usable.
	LimitErr error
	// SaveErr is why Kea's configuration file cannot be saved. It is nil after a successful save,
	// and without Config.Persist.
	SaveErr error
}

// Serves reports whether the server answers clients, or is ready to take over.
func (st ServerStatus) Serves() bool { return st.State == Up && !st.Silent && st.SubnetsErr == nil }

// IsHealthy reports whether the server serves and has no problem.
func (st ServerStatus) IsHealthy() bool {
	hasProblem := len(st.Problems) > 0 || len(st.MissingHooks) > 0 || st.LimitErr != nil || st.SaveErr != nil
	return st.Serves() && !hasProblem
}

// member returns the server as an input of findings.Gaps.
func (st ServerStatus) member(family kea.Family) findings.Member {
	isUp := st.State == Up
	reloadFailed := errors.Is(st.Err, kea.ErrNoLeaseManager)
	firstReadRuns := st.State == ""
	return findings.Member{
		Name:     st.Name,
		Family:   family,
		HA:       st.HA,
		Unread:   !isUp,
		Silent:   reloadFailed || (isUp && !st.Serves()),
		Starting: firstReadRuns || (isUp && st.Pausing),
	}
}

// addGaps adds the problems that only the statuses of all high-availability partners together reveal.
func addGaps(family kea.Family, all []ServerStatus) {
	members := make([]findings.Member, len(all))
	for i, st := range all {
		members[i] = st.member(family)
	}
	for i := range all {
		st := &all[i]
		for _, gap := range findings.Gaps(members[i], members) {
			st.Gaps++
			st.Problems = append(slices.Clip(st.Problems), gap.ForCondition())
			if gap.Silent {
				st.Silent = true
			}
		}
	}
}

// sameStatus reports whether two statuses are equal. It ignores the fields that only the metrics
// report, and LastRead, which changes with every snapshot.
func sameStatus(a, b ServerStatus) bool {
	return a.Version == b.Version &&
		a.Storage == b.Storage &&
		slices.EqualFunc(a.HA, b.HA, kea.HAStatus.Equal) &&
		slices.Equal(a.MissingHooks, b.MissingHooks) &&
		a.State == b.State &&
		a.Since.Equal(b.Since) &&
		a.Reservations == b.Reservations &&
		a.SnapshotInterval == b.SnapshotInterval &&
		slices.Equal(a.Problems, b.Problems) &&
		a.Silent == b.Silent &&
		a.Pausing == b.Pausing &&
		slices.Equal(a.Warnings, b.Warnings) &&
		text(a.Err) == text(b.Err) &&
		text(a.SubnetsErr) == text(b.SubnetsErr) &&
		text(a.LimitErr) == text(b.LimitErr) &&
		text(a.SaveErr) == text(b.SaveErr)
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// reported returns the state to report. Suspect is reported as Up, because the next heartbeat
// resolves it within moments.
func reported(h Health) Health {
	if h == Suspect {
		return Up
	}
	return h
}
