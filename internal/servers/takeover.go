// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// MayServeClients reports whether an unreachable server may still serve clients, as far as the reachable servers
// of its set show.
func (s *Server) MayServeClients(reachable []*Server) bool {
	var relations []kea.HAStatus
	for _, other := range reachable {
		relations = append(relations, other.HA()...)
	}
	return !slices.ContainsFunc(relations, s.isTakenOverIn) && !s.isBackup(relations)
}

// isTakenOverIn reports whether a reachable server has taken over this server's clients in a relationship.
func (s *Server) isTakenOverIn(r kea.HAStatus) bool {
	if r.State != "partner-down" {
		return false
	}
	if len(s.set.All()) == 2 {
		// A server that has not answered since the provider started has no known name in its pair.
		return true
	}
	isPeer := func(own kea.HAStatus) bool { return own.ServerName == r.PeerName }
	return r.PeerName == s.Name || slices.ContainsFunc(s.HA(), isPeer)
}

// isBackup reports whether an unreachable server has the role backup, and so serves no clients.
// status-get does not list backup servers. A server that has not answered since the provider started
// therefore counts as a backup if the reachable servers account for all active roles.
func (s *Server) isBackup(reachable []kea.HAStatus) bool {
	isActive := func(r kea.HAStatus) bool { return r.Role != "backup" }
	if own := s.HA(); len(own) > 0 {
		return !slices.ContainsFunc(own, isActive)
	}
	if !s.mirror.LastSnapshot(s.Name).IsZero() {
		return false // The server has answered, and reported no high-availability role.
	}
	lacksPartner := func(r kea.HAStatus) bool {
		return isActive(r) && r.Mode != "passive-backup" &&
			!slices.ContainsFunc(reachable, func(other kea.HAStatus) bool { return other.ServerName == r.PeerName })
	}
	return slices.ContainsFunc(reachable, isActive) && !slices.ContainsFunc(reachable, lacksPartner)
}
