// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Member is a server as the checks of high availability see it.
type Member struct {
	Name   string
	Family kea.Family
	// HA contains the last known relationships.
	HA []kea.HAStatus
	// Unread means that the server's current state is unknown.
	Unread bool
	// Silent means that the server answers no client, regardless of its scopes.
	Silent bool
	// Starting means that the server is expected to serve its scopes within moments.
	Starting bool
}

func (s *Server) member() Member {
	return Member{
		Name:     s.Name,
		Family:   s.Family,
		HA:       s.HA,
		Unread:   s.Err != nil,
		Silent:   AnswersNobody(s) || errors.Is(s.SnapshotErr, kea.ErrNoLeaseManager),
		Starting: IsPausing(s),
	}
}

func membersOf(servers []*Server) []Member {
	out := make([]Member, len(servers))
	for i, s := range servers {
		out[i] = s.member()
	}
	return out
}

// partnerIn returns the other server of a relationship and that server's view of the relationship, if it is listed.
func partnerIn(all []Member, r kea.HAStatus) (_ Member, _ kea.HAStatus, listed bool) {
	for _, m := range all {
		for _, theirs := range m.HA {
			if r.PeerName != "" && theirs.ServerName == r.PeerName {
				return m, theirs, true
			}
		}
	}
	return Member{}, kea.HAStatus{}, false
}

// leadsToOtherBranch reports whether a relationship of a hub belongs to a branch that the provider
// configuration leaves out, although it lists another branch.
func leadsToOtherBranch(hub []kea.HAStatus, r kea.HAStatus, all []Member) bool {
	hasPartner := func(r kea.HAStatus) bool {
		_, _, listed := partnerIn(all, r)
		return listed
	}
	isUnidentified := func(m Member) bool { return m.Unread && len(m.HA) == 0 }
	return !hasPartner(r) && slices.ContainsFunc(hub, hasPartner) && !slices.ContainsFunc(all, isUnidentified)
}

// Gaps finds the clients that a working server leaves to a partner that does not serve them.
func Gaps(m Member, all []Member) (out []Finding) {
	if m.Unread || m.Silent || m.Starting {
		return nil
	}
	for _, r := range m.HA {
		if leadsToOtherBranch(m.HA, r, all) {
			continue
		}
		if gap, found := gapIn(m, r, all); found {
			out = append(out, gap)
		}
	}
	servesAnyScope := slices.ContainsFunc(m.HA, func(r kea.HAStatus) bool { return len(r.Scopes) > 0 })
	for i := range out {
		out[i].Silent = !servesAnyScope && len(out) == len(m.HA)
	}
	return out
}

func gapIn(m Member, r kea.HAStatus, all []Member) (Finding, bool) {
	if r.Role == "backup" {
		return backupGap(r, all)
	}
	unserved := unservedScopes(r, all)
	if len(unserved) == 0 {
		return Finding{}, false
	}
	partner, _, listed := partnerIn(all, r)
	partnerWorks := listed && !partner.Unread && !partner.Silent
	gap := Finding{Severity: Error}
	switch {
	case partnerWorks:
		gap.Message = "neither partner serves the scope " + strings.Join(unserved, " or ")
	case r.ReachesPeer():
		gap.Message = "Kea does not take over from " + r.PeerName + ", which still answers heartbeats"
		gap.Remedy = "repair " + r.PeerName + ", or "
	default:
		gap.Message = "Kea has not taken over from " + r.PeerName + ", which is unavailable"
		gap.Remedy = "if " + r.PeerName + " is down, "
	}
	gap.Message += ", so " + affectedClients(m, r, unserved)
	gap.Command = takeoverCommand(r, unserved, partnerWorks)
	gap.Command.Family = m.Family
	gap.Remedy += "send " + gap.Command.Name + " to server " + m.Name
	switch {
	case partnerWorks:
		gap.Remedy += ", unless you have just sent a command to its partner" // Two servers must not serve one scope.
	case gap.Command.Arguments != "": // The command concerns only this relationship, and Kea never takes that step by itself.
	case len(m.HA) > 1:
		gap.Remedy += ", which then takes over from all its partners"
	case !r.ReachesPeer():
		gap.Remedy += " (by itself, Kea takes over only after max-response-delay, and after more than max-unacked-clients clients got no answer)"
	}
	return gap, true
}

// unservedScopes returns the scopes of a relationship that neither server serves.
func unservedScopes(r kea.HAStatus, all []Member) []string {
	left := slices.DeleteFunc(r.AllScopes(), r.Serves)
	partner, theirs, listed := partnerIn(all, r)
	switch {
	case partner.Silent:
		return left
	case partner.Starting:
		return nil
	case !listed || partner.Unread:
		if r.ReachesPeer() {
			return nil // The partner runs, although the provider cannot read it.
		}
		return left
	}
	// The two statuses are read at different times, so they may show different sides of a handover.
	agree := r.PeerState == theirs.State && theirs.PeerState == r.State
	if r.ReachesPeer() && !agree {
		return nil
	}
	return slices.DeleteFunc(left, theirs.Serves)
}

func affectedClients(m Member, r kea.HAStatus, unserved []string) string {
	clients := "clients"
	if len(m.HA) > 1 {
		clients = "clients of this relationship"
	}
	if len(unserved) < len(r.AllScopes()) {
		return "half of the " + clients + " get no answer"
	}
	return "the " + clients + " get no answer"
}

// takeoverCommand returns the command that makes a server serve the unserved scopes of a relationship too.
func takeoverCommand(r kea.HAStatus, unserved []string, partnerWorks bool) kea.ManualCommand {
	switch {
	case r.State == stateInMaintenance || r.State == stateTerminated: // Kea rejects ha-maintenance-start in these states.
		return kea.ManualCommand{Name: pasteReset, Arguments: fmt.Sprintf(`{"server-name": %s}`, quote(r.ServerName))}
	case r.State == statePartnerDown || partnerWorks: // auto-failover is false, or ha-scopes has removed a scope.
		scopes := slices.Concat(r.Scopes, unserved)
		return kea.ManualCommand{Name: pasteScopes, Arguments: fmt.Sprintf(`{"server-name": %s, "scopes": %s}`, quote(r.ServerName), quote(scopes))}
	default:
		return kea.ManualCommand{Name: pasteMaintenanceStart}
	}
}

// backupGap reports a backup server whose active servers have all failed.
func backupGap(r kea.HAStatus, all []Member) (Finding, bool) {
	isBackup := func(m Member) bool {
		return slices.ContainsFunc(m.HA, func(r kea.HAStatus) bool { return r.Role == "backup" })
	}
	active := slices.DeleteFunc(slices.Clone(all), isBackup)
	mayServe := func(m Member) bool {
		if m.Starting {
			return true
		}
		isSilentGap := func(g Finding) bool { return g.Silent }
		return !m.Unread && !m.Silent && !slices.ContainsFunc(Gaps(m, all), isSilentGap)
	}
	if len(r.Scopes) > 0 || len(active) == 0 || slices.ContainsFunc(active, mayServe) {
		return Finding{}, false
	}
	return Finding{
		Severity: Error,
		Message:  "Kea does not take over, because it is a backup server, and no other server is known to answer clients",
		Remedy:   "repair the other servers",
	}, true
}

// CheckScopes returns the Gaps of a server, with their commands.
func CheckScopes(s *Server, all []*Server) (out []Finding) {
	for _, gap := range Gaps(s.member(), membersOf(all)) {
		if gap.Command.Name != "" {
			gap.Paste = s.shellCommand(gap.Command.Name, gap.Command.Arguments)
		}
		out = append(out, gap)
	}
	return out
}

func checkAllScopes(servers []*Server) (out []Finding) {
	for _, s := range servers {
		for _, f := range CheckScopes(s, servers) {
			f.Message = s.Name + ": " + f.Message
			out = append(out, f)
		}
	}
	if len(out) > 0 {
		return out
	}
	if i := slices.IndexFunc(servers, func(s *Server) bool { return s.Err != nil }); i >= 0 {
		return report(Skipped, "%s: %s", servers[i].Name, NotRead)
	}
	return report(OK, "no high-availability scope lacks a server")
}
