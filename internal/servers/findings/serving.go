// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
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
	if s.Configuration != nil && len(s.Configuration.Globals.Interfaces) == 0 {
		// kea-dhcp6 receives unicast only on the listed addresses (Kea ARM, "Unicast Traffic Support").
		f := ignoresAll("interfaces-config lists no interface",
			"list the interfaces that receive DHCP requests in interfaces-config of "+s.file()+s.either("", ", each with the address to which relays send"))
		f.Paste = fmt.Sprintf(pasteInterfaces, s.either("INTERFACE", "INTERFACE/ADDRESS"))
		out = append(out, f)
	}
	switch {
	case s.Disabled == kea.DisabledByUser:
		f := ignoresAll("dhcp-disable is in effect", "unless the server is in maintenance, send dhcp-enable")
		out = append(out, s.withCommand(f, pasteEnable, ""))
	case s.Disabled == kea.DisabledByDatabase:
		out = append(out, ignoresAll("it has lost a database", "restore the database, which Kea's log names"))
	case s.Disabled == "", s.leavesClientsToOthers():
	case !IsPausing(s):
		out = append(out, ignoresAll("high availability or another program keeps DHCP paused", "check dhcp-state and the high-availability state in status-get"))
	default:
		out = append(out, Finding{
			Severity: Warning,
			Message:  "Kea answers no client at the moment, because high availability or the provider has paused DHCP",
			Remedy:   "check again in a minute",
		})
	}
	return append(out, checkSockets(s)...)
}

func ignoresAll(cause, remedy string) Finding {
	return Finding{Severity: Error, Silent: true, Message: "Kea answers no client, because " + cause, Remedy: remedy}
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
