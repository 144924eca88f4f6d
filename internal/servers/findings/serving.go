// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// maxPause is how long DHCP may be paused before that is an error. With Kea's defaults, a server that starts
// without its partner waits for one minute.
const maxPause = 2 * time.Minute

// CheckServing finds the reasons why a server answers no client, or none on some interfaces.
func CheckServing(s *Server) []Finding {
	var out []Finding
	ignoresAll := func(cause, remedy, paste string) {
		out = append(out, Finding{
			Severity: Error,
			Silent:   true,
			Message:  "Kea answers no client, because " + cause,
			Remedy:   remedy,
			Paste:    paste,
		})
	}
	if s.Configuration != nil && len(s.Configuration.Globals.Interfaces) == 0 {
		// kea-dhcp6 receives unicast only on the listed addresses (Kea ARM, "Unicast Traffic Support").
		ignoresAll("interfaces-config lists no interface",
			"list the interfaces that receive DHCP requests in "+s.file()+s.either("", ", each with the address to which relays send"),
			`"interfaces-config": {"interfaces": ["`+s.either("INTERFACE", "INTERFACE/ADDRESS")+`"]}`)
	}
	switch {
	case s.Disabled == kea.DisabledByUser:
		ignoresAll("dhcp-disable is in effect", "unless the server is in maintenance, send dhcp-enable", "")
		last := len(out) - 1
		out[last] = s.withCommand(out[last], "dhcp-enable", "")
	case s.Disabled == kea.DisabledByDatabase:
		ignoresAll("it has lost a database", "restore the database, which Kea's log names", "")
	case s.Disabled == "", s.leavesClientsToOthers():
	case !IsPausing(s):
		ignoresAll("high availability or another program keeps DHCP paused", "check dhcp-state and the high-availability state in status-get", "")
	default:
		out = append(out, Finding{
			Severity: Warning,
			Message:  "Kea answers no client at the moment, because high availability or the provider has paused DHCP",
			Remedy:   "check again in a minute",
		})
	}
	return append(out, checkSockets(s)...)
}

// leavesClientsToOthers reports whether high availability has disabled DHCP on purpose. Gaps checks that
// another server answers the clients.
func (s *Server) leavesClientsToOthers() bool {
	return slices.ContainsFunc(s.HA, func(r kea.HAStatus) bool { return r.State == stateBackup || r.State == stateInMaintenance })
}

// IsPausing reports whether high availability or the provider has paused DHCP for a moment.
func IsPausing(s *Server) bool {
	return s.Disabled == kea.DisabledByProgram && !s.leavesClientsToOthers() && s.DisabledFor <= maxPause
}

// AnswersNobody reports whether a server is known to answer no client at all.
func AnswersNobody(s *Server) bool {
	return slices.ContainsFunc(CheckServing(s), func(f Finding) bool { return f.Silent })
}
