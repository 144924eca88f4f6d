// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

const notHA = "high availability is not configured"

// States of Kea's high-availability hook (Kea ARM, "Server States").
const (
	stateBackup        = "backup"
	stateInMaintenance = "in-maintenance"
	statePartnerDown   = "partner-down"
	stateTerminated    = "terminated"
)

// checkHAState checks each relationship by the server's own state.
func checkHAState(s *Server) []Finding {
	var out []Finding
	for _, r := range s.HA {
		f := Finding{
			Severity: Warning,
			Message:  fmt.Sprintf("%s (%s) is in state %s", r.ServerName, r.Role, r.State),
		}
		switch {
		case r.State == stateTerminated:
			if !leadsToOtherBranch(s.HA, r, s.members) {
				f.Severity = Error
			}
			f.Message += ", so the servers no longer exchange leases"
			f.Remedy = "correct the clocks and any subnets that differ, then send ha-reset to both servers " +
				"(if Kea terminates again because it remembers the old clock skew, repeat ha-reset after 15 seconds)"
			f = s.withCommand(f, pasteReset, fmt.Sprintf(`{"server-name": %s}`, quote(r.ServerName)))
		case r.State == statePartnerDown:
			f.Message += ", so it serves all clients alone"
			f.Remedy = "check that " + r.PeerName + " is running and reachable from this server"
		case r.PeerInterrupted:
			f.Message += " and has lost contact with " + r.PeerName
			f.Remedy = "check that " + r.PeerName + " is running and reachable from this server"
		case slices.Contains([]string{"hot-standby", "load-balancing", "passive-backup", stateBackup}, r.State):
			f.Severity = OK
		default:
			f.Message += ", which is not normal operation"
			f.Remedy = "unless maintenance is in progress, check Kea's log if the state lasts longer than a minute"
		}
		out = append(out, f)
	}
	return out
}

// checkHAServerName finds subnets that lack an ha-server-name. Once any subnet has the name, a
// returning server synchronizes only the leases of the subnets that have it.
func checkHAServerName(s *Server) []Finding {
	if len(s.HA) == 0 {
		return report(OK, notHA)
	}
	if len(s.HA) == 1 && !s.Configuration.MixesHAServerNames() {
		return nil
	}
	without := s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool { return p.HAServerName == "" })
	setName := "set ha-server-name in user-context (haServerName in a " + s.either("KeaSubnet", "KeaSubnet6") + ") on every subnet"
	if len(s.HA) > 1 {
		return naming(without, Finding{
			Severity: Error,
			Message:  "ha-server-name is missing for %s, and a server with several high-availability relationships serves no clients in such a subnet",
			Remedy:   setName + ", to the name of the partner that serves the subnet",
		})
	}
	with := s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool { return p.HAServerName != "" })
	return naming(without, Finding{
		Severity: Error,
		Message: "ha-server-name is set for " + FirstFew(with) + " but not for %s, so after an outage the server does not fetch the leases of " +
			"subnets without the name from its partner, and assigns addresses that are already in use",
		Remedy: setName + " or on none, on both partners, and keep the other entries of user-context",
		Paste:  fmt.Sprintf(pasteHAServerName, quote(s.haServerNameInUse())),
	})
}

// haServerNameInUse returns a name that the subnets have, so that both partners get the same advice.
func (s *Server) haServerNameInUse() (name string) {
	for _, sub := range s.Configuration.Subnets {
		name = max(name, sub.HAServerName)
	}
	return name
}

// relationWith returns the server's relationship with a partner.
func (s *Server) relationWith(partner *Server) (kea.HAStatus, bool) {
	for _, r := range s.HA {
		if r.PeerName != "" && partner.isNamed(r.PeerName) {
			return r, true
		}
	}
	return kea.HAStatus{}, false
}

func (s *Server) isNamed(name string) bool {
	return slices.ContainsFunc(s.HA, func(r kea.HAStatus) bool { return r.ServerName == name })
}

func checkPartners(servers []*Server) []Finding {
	// A server that could not be read may be the missing partner.
	if i := slices.IndexFunc(servers, func(s *Server) bool { return s.Err != nil }); i >= 0 {
		return report(Skipped, "%s: %s", servers[i].Name, NotRead)
	}
	return orPassed(naming(missingPartners(servers), Finding{
		Severity: Error,
		Message:  "the high-availability partner %s was not given, and Kea does not copy reservations or subnets to a partner",
		Remedy: "add the URL of the partner's control socket to " + ServersSetting(servers[0].Family) +
			", or with another " + servers[0].either("--kea-url", "--kea-dhcp6-url"),
	}), "no high-availability partner is missing")
}

// missingPartners returns the sorted names of the partners that are not among the servers, except for the
// other branches of a hub.
func missingPartners(servers []*Server) []string {
	var out []string
	members := membersOf(servers)
	for _, s := range servers {
		for _, r := range s.HA {
			_, _, listed := partnerIn(members, r)
			if r.PeerName != "" && !listed && !leadsToOtherBranch(s.HA, r, members) {
				out = append(out, r.PeerName)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
