// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"errors"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A need returns the reason why a check cannot run on a server, or "".
type need func(*Server) string

// A check examines one server.
type check struct {
	code  string
	needs []need
	// wants are needs without which the check runs, but may miss problems.
	wants []need
	run   func(*Server) []Finding
	// success is the message if run returns nothing.
	success string
	// inStatus makes Warnings run the check. The check must be cheap, its messages must not change
	// while Kea's configuration stays the same, and Kea's defaults must pass it. It can use only
	// the fields that Warnings documents.
	inStatus bool
	// inHealthy makes Problems run the check, with the same restrictions.
	inHealthy bool
	// only is the family that the check applies to, or nil if it applies to both.
	only *kea.Family
}

func (c check) appliesTo(f kea.Family) bool { return c.only == nil || *c.only == f }

// Values of check.only.
var dhcp4, dhcp6 = new(kea.DHCPv4), new(kea.DHCPv6)

// A comparison examines two servers that should have the same content.
type comparison struct {
	code    string
	needs   []need
	run     func(pair) []Finding
	success string
}

// A SetCheck examines the servers of one family together.
type SetCheck struct {
	Code string
	Run  func([]*Server) []Finding
	// Success is the message if Run returns nothing.
	Success string
}

var checks = []check{
	{code: "connection", run: checkConnection},
	{code: "tls", run: checkTLS},
	{code: "login", run: checkLogin},
	{code: "version", needs: []need{answer}, run: checkVersion, inHealthy: true},
	{
		code:    "control-sockets",
		needs:   []need{answer, configuration},
		run:     checkControlSockets,
		success: "the control sockets meet the security requirements of Kea 3.1 and newer",
	},
	{code: "hooks", needs: []need{answer}, run: checkHooks, success: "host_cmds, subnet_cmds and lease_cmds are loaded"},
	{
		code:      "serving",
		needs:     []need{answer},
		wants:     []need{configuration},
		run:       CheckServing,
		inHealthy: true,
		success:   "Kea listens for DHCP requests",
	},
	{code: "configuration", needs: []need{answer}, run: checkConfiguration, inStatus: true, success: "the configuration is readable"},
	{code: "snapshot", needs: []need{answer}, wants: []need{wholeDatabase}, run: checkSnapshot},
	{code: "clock", needs: []need{answer}, run: checkClock, inStatus: true, success: "the clocks differ by less than a minute"},
	{code: "storage", needs: []need{answer, storage}, run: checkStorage, inHealthy: true, inStatus: true},
	{code: "restart", needs: []need{answer, configuration}, run: checkRestart},
	{
		code:     "reservation-settings",
		needs:    []need{answer, configuration},
		run:      checkReservationSettings,
		inStatus: true,
		success:  "Kea looks up reservations by hardware address in every subnet",
	},
	{
		code:    "ignored-reservations",
		needs:   []need{answer, configuration, hosts},
		wants:   []need{wholeDatabase},
		run:     checkIgnoredReservations,
		success: "no setting makes Kea ignore an existing reservation",
	},
	{
		code:    "reservation-selection",
		needs:   []need{answer, configuration, hosts},
		wants:   []need{wholeDatabase, leases},
		run:     checkSelection,
		success: "no reservation hides another reservation or leaves its client without an address",
	},
	{
		code:    "match-client-id",
		needs:   []need{answer, configuration},
		run:     checkMatchClientID,
		only:    dhcp4,
		success: "Kea identifies clients by hardware address in every subnet",
	},
	{
		code:     "mac-sources",
		needs:    []need{answer, configuration},
		run:      checkMACSources,
		only:     dhcp6,
		inStatus: true,
		success:  "Kea takes a client's hardware address from its DUID and from relay option 79",
	},
	{code: "overlapping-subnets", needs: []need{answer, subnets}, run: checkOverlaps, inHealthy: true, success: "no subnets overlap"},
	{
		code:      "undefined-classes",
		needs:     []need{answer, configuration},
		run:       checkClasses,
		inHealthy: true,
		success:   "shared networks, subnets and pools name only usable client classes",
	},
	{
		code:    "options",
		needs:   []need{answer, document},
		wants:   []need{hosts, wholeDatabase},
		run:     checkOptions,
		success: "clients receive every option as it is written",
	},
	{
		code:    "full-pools",
		needs:   []need{answer, configuration, hosts, leases},
		wants:   []need{wholeDatabase},
		run:     checkPools,
		only:    dhcp4,
		success: "every pool is less than 90% full",
	},
	{
		code:    "duplicate-addresses",
		needs:   []need{answer, hosts},
		wants:   []need{wholeDatabase},
		run:     checkDuplicates,
		success: "no address is reserved for two clients",
	},
	{code: "ha-state", needs: []need{answer}, run: checkHAState, inHealthy: true, success: notHA},
	{
		code:      "ha-server-name",
		needs:     []need{answer, configuration},
		run:       checkHAServerName,
		inHealthy: true,
		inStatus:  true,
		success:   "no subnet lacks an ha-server-name that it needs",
	},
	{
		code:      "unreadable-rows",
		needs:     []need{answer, hosts},
		wants:     []need{wholeDatabase},
		run:       checkUnreadable,
		inHealthy: true,
		inStatus:  true,
		success:   "every reservation is readable",
	},
}

const codePartner = "ha-partner"

var comparisons = []comparison{
	{"subnets-differ", []need{answer, subnets}, compareSubnets, "the servers have the same subnets"},
	{"subnet-ids-differ", []need{answer, subnets}, compareSubnetIDs, "each subnet has the same ID on all servers"},
	{"pools-differ", []need{answer, configuration, subnets}, comparePools, "no pools differ between high-availability partners"},
	{"reservations-differ", []need{answer, subnets, hosts, wholeDatabase}, compareReservations, "the servers have the same reservations"},
}

// Codes returns the codes of a family's checks, in the order in which Check reports them.
func Codes(f kea.Family) []string {
	var out []string
	for _, c := range checks {
		if c.appliesTo(f) {
			out = append(out, c.code)
		}
	}
	out = append(out, codePartner)
	for _, c := range comparisons {
		out = append(out, c.code)
	}
	return out
}

// Check runs all checks on the servers of one family. It returns at least one finding for each check
// of each server, followed by at least one finding for each check of the servers together. more
// contains the checks that depend on other packages.
func Check(servers []*Server, more ...SetCheck) []Finding {
	if len(servers) == 0 {
		return nil
	}
	var out []Finding
	for _, s := range servers {
		for _, c := range checks {
			if c.appliesTo(s.Family) {
				out = append(out, labeled(c.code, s.Name, c.runOn(s))...)
			}
		}
	}
	out = append(out, labeled(codePartner, "", checkPartners(servers))...)
	for _, c := range comparisons {
		out = append(out, labeled(c.code, "", c.runOn(servers))...)
	}
	for _, c := range more {
		out = append(out, labeled(c.Code, "", orPassed(c.Run(servers), c.Success))...)
	}
	for i := range out {
		out[i].Daemon = Daemon(servers[0].Family)
	}
	return out
}

func (c check) runOn(s *Server) []Finding {
	if reason := unmet(c.needs, s); reason != "" {
		return report(Skipped, "%s", reason)
	}
	found := c.run(s)
	for i, f := range found {
		if f.Paste != "" && kea.IsTooOld(s.Capabilities.Version) { // An older Kea may not start with Kea 3.0's syntax.
			found[i].Remedy = "first " + upgradeKea + ", and then run doctor again for the remedy"
			found[i].Paste = ""
			found[i].InSetup = false
		}
	}
	if reason := unmet(c.wants, s); reason != "" {
		found = append(found, report(Skipped, "checked in part, because %s", reason)...)
	}
	return orPassed(found, c.success)
}

func (c comparison) runOn(servers []*Server) []Finding {
	var out []Finding
	for _, s := range servers {
		if reason := unmet(c.needs, s); reason != "" && (len(servers) > 1 || s.Err != nil) {
			out = append(out, report(Skipped, "%s: %s", s.Name, reason)...)
		}
	}
	if missing := missingPartners(servers); len(out) == 0 && len(missing) > 0 {
		out = report(Skipped, "the partner %s was not given", FirstFew(missing))
	}
	readable := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return unmet(c.needs, s) != "" })
	for _, p := range pairsOf(readable) {
		out = append(out, c.run(p)...)
	}
	if len(servers) == 1 {
		return orPassed(out, "there is only one server")
	}
	return orPassed(out, c.success)
}

func labeled(code, server string, found []Finding) []Finding {
	for i := range found {
		found[i].Code = code
		found[i].Server = server
	}
	return found
}

func orPassed(found []Finding, success string) []Finding {
	if len(found) == 0 {
		return report(OK, "%s", success)
	}
	return found
}

func unmet(needs []need, s *Server) string {
	for _, n := range needs {
		if reason := n(s); reason != "" {
			return reason
		}
	}
	return ""
}

// NotRead ends the message of each check that is skipped because its server could not be read.
const NotRead = "the server could not be read"

func answer(s *Server) string {
	if s.Err != nil {
		return NotRead
	}
	return ""
}

func configuration(s *Server) string {
	if s.Configuration == nil {
		return "the configuration could not be read"
	}
	return ""
}

func document(s *Server) string {
	if s.Configuration == nil || s.Configuration.Document == nil {
		return "the configuration could not be read"
	}
	return ""
}

func wholeDatabase(s *Server) string {
	if s.DatabaseErr != nil {
		return s.DatabaseErr.Error()
	}
	return ""
}

func storage(s *Server) string {
	if s.Storage == "" && s.StorageErr == nil {
		return "the storage of reservations could not be determined"
	}
	return ""
}

func subnets(s *Server) string { return unreadable("subnets", s.SubnetsErr) }
func hosts(s *Server) string   { return unreadable("reservations", s.HostsErr) }
func leases(s *Server) string  { return unreadable("leases", s.LeasesErr) }

func unreadable(objects string, err error) string {
	if err == nil {
		return ""
	}
	if unsupported, ok := errors.AsType[*kea.UnsupportedError](err); ok && unsupported.Hook != "" {
		return "the " + objects + " cannot be read without " + unsupported.Hook
	}
	return "the " + objects + " could not be read: " + err.Error()
}
