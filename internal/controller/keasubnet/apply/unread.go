// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/servers"
)

// KnowsAllSubnets reports whether the provider has read the subnets of every server that may serve clients. Until
// then, a subnet that the provider does not find may still exist. It does not contact Kea.
func KnowsAllSubnets(set *servers.Set) bool {
	var views []decide.View
	for _, s := range set.All() {
		views = append(views, decide.View{Server: s.Name, HA: s.HA(), Unavailable: s.CheckUsable(), Unread: isUnread(s)})
	}
	return decide.UnreadServer(views) == ""
}

// isUnread returns View.Unread.
func isUnread(s *servers.Server) bool {
	set := s.Set()
	if set.Mirror.Settings(s.Name).SubnetsKnown {
		return false
	}
	isUnusable := func(s *servers.Server) bool { return s.CheckUsable() != nil }
	if !isUnusable(s) {
		return true
	}
	return s.MayServeClients(slices.DeleteFunc(slices.Clone(set.All()), isUnusable))
}
