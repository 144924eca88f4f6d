// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// warnings returns the Warnings of ServerStatus.
func (s *Server) warnings(settings mirror.Settings) []string {
	out := findings.Warnings(s.forWarnings(settings.Primary))
	if s.fileOverridden.Load() {
		out = append(out, findings.ReservationsReturn(s.set.Family()))
	}
	// This warning compares two snapshots, so a single read cannot produce it.
	var missing []netip.Prefix
	for _, sub := range s.mirror.Missing(s.Name) {
		missing = append(missing, sub.Prefix)
	}
	if len(missing) > 0 && s.mirror.Settings(s.Name).SubnetsKnown { // Otherwise, HookMissing names the cause.
		out = append(out, fmt.Sprintf("Kea no longer lists %s: its configuration may not have arrived yet",
			findings.FirstFew(findings.SortedPrefixes(missing))))
	}
	return append(out, findings.SharedPoolWarnings(s.forComparison())...)
}

// updateProblems sets the Problems of ServerStatus.
func (s *Server) updateProblems() {
	own, all := s.forComparison()
	problems := findings.Problems(own, all)
	if err := s.identity.connectErr; err != nil {
		problems = append(problems, fmt.Sprintf("only the provider's open connection works, so nothing can be restored after Kea's next restart: %v", err))
	}
	silent := findings.AnswersNobody(own)
	s.updateStatus(func(st *ServerStatus) {
		st.Problems = problems
		st.Silent = silent
		st.Pausing = findings.IsPausing(own)
	})
}

// forComparison returns this server and all servers of the set. It omits the subnets that have an ownership
// marker on any server, because their resources report on them.
func (s *Server) forComparison() (own *findings.Server, all []*findings.Server) {
	own = s.forWarnings(s.currentStatus().Storage)
	own.DisabledFor = time.Since(s.loop.disabledAt)
	marked := map[netip.Prefix]bool{}
	for _, other := range s.set.All() {
		one := own
		if other != s {
			one = &findings.Server{
				Name:          other.Name,
				Family:        own.Family,
				Shared:        own.Shared,
				HA:            other.HA(),
				Err:           other.CheckUsable(),
				Configuration: s.mirror.Settings(other.Name).Configuration,
			}
		}
		all = append(all, one)
		if one.Configuration != nil {
			one.Subnets = one.Configuration.SubnetList()
		}
		for _, sub := range one.Subnets {
			if one.Configuration.Subnets[sub.ID].Digest.Marked {
				marked[sub.Prefix] = true
			}
		}
	}
	for _, one := range all {
		one.Subnets = slices.DeleteFunc(one.Subnets, func(sub kea.Subnet) bool { return marked[sub.Prefix] })
	}
	return own, all
}

// forWarnings returns the input of findings.Warnings, which includes no reservations or leases.
func (s *Server) forWarnings(storage kea.OperationTarget) *findings.Server {
	r := s.Result()
	return &findings.Server{
		Name:             s.Name,
		Family:           s.set.Family(),
		Persist:          s.Persists(),
		Shared:           s.set.IsShared(),
		SharesDatabase:   s.sharedDatabase.Load(),
		Capabilities:     r.Capabilities,
		HA:               s.HA(),
		ClockAhead:       r.ClockAhead,
		Storage:          storage,
		Configuration:    r.Configuration,
		ConfigurationErr: r.ConfigurationErr,
		UnreadableRows:   r.UnreadableRows,
		Unparsable:       r.Unparsable,
		Oversized:        r.Oversized,
		Disabled:         s.loop.lastStatus.Disabled,
		SocketErrors:     s.loop.lastStatus.SocketErrors,
		Packets:          s.currentStatus().Packets,
		Certificates:     s.certificates(),
		ReadAt:           time.Now(),
	}
}

// certificates returns the certificates of the latest new connection. An open connection would still show a
// certificate that has been replaced.
func (s *Server) certificates() []kea.Certificate {
	if unpooled := s.current.Load().unpooled; unpooled != nil {
		return unpooled.Certificates()
	}
	return nil
}

// ForChecks returns what was read from the server as the input of findings.Check. Call it only on a
// set that ReadOnce returned.
func (s *Server) ForChecks() *findings.Server {
	status := s.currentStatus()
	out := s.forWarnings(status.Storage)
	out.Mirror = s.mirror
	if s.Result().DatabaseUnknown {
		out.Storage = ""
	}
	err := status.Err
	_, listedTwice := errors.AsType[*sameServerError](err)
	switch {
	case err == nil:
		out.Subnets = s.mirror.Subnets(s.Name)
		out.Hosts = s.mirror.AllHosts(s.Name)
		out.Leases = s.mirror.AllLeases(s.Name)
		out.ReadAt = status.LastRead
		out.SubnetsErr = s.checkHook(kea.HookSubnetCmds)
		out.LeasesErr = s.checkHook(kea.HookLeaseCmds)
		out.DatabaseErr = s.Result().DatabaseErr
	case out.Capabilities.Version == "" || listedTwice || IsUnavailable(err):
		out.Err = err
	case s.Lacks(kea.HookHostCmds):
		out.SubnetsErr = err
		out.HostsErr = err
		out.LeasesErr = err
	case isStorageError(err):
		out.StorageErr = err
		out.SubnetsErr = errNoStorage
		out.HostsErr = errNoStorage
		out.LeasesErr = errNoStorage
	default:
		out.SnapshotErr = err
		out.SubnetsErr = errNoSnapshot
		out.HostsErr = errNoSnapshot
		out.LeasesErr = errNoSnapshot
	}
	if out.SubnetsErr != nil && out.Configuration != nil {
		out.Subnets = out.Configuration.SubnetList()
		out.SubnetsErr = nil
	}
	return out
}

var (
	errNoStorage  = errors.New("the storage check failed")
	errNoSnapshot = errors.New("the snapshot check failed")
)

// isStorageError reports whether an error means that Kea cannot store reservations as Config.Storage demands.
func isStorageError(err error) bool {
	return errors.Is(err, snapshot.ErrNoDatabase) ||
		errors.Is(err, snapshot.ErrDatabaseReadOnly) ||
		errors.Is(err, snapshot.ErrDatabaseUnclear)
}

// checkHook returns an error if the server lacks a hook library.
func (s *Server) checkHook(hook string) error {
	if s.Lacks(hook) {
		return &kea.UnsupportedError{Hook: hook, Family: s.set.family}
	}
	return nil
}
