// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"errors"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A reasonFunc returns the reason why an input of a check is unknown for a server, or "".
type reasonFunc func(*Server) string

// A check examines one server.
type check struct {
	code string
	// skipReasons cover the inputs without which the check cannot run.
	skipReasons []reasonFunc
	// partialReasons cover the inputs without which the check runs, but may miss problems.
	partialReasons []reasonFunc
	run            func(*Server) []Finding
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
	code        string
	skipReasons []reasonFunc
	run         func(pair) []Finding
	success     string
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
	{
		code:        "certificates",
		skipReasons: []reasonFunc{whyNoAnswer},
		run:         checkCertificates,
		inStatus:    true,
		success:     "no certificate expires soon",
	},
	{code: "login", run: checkLogin},
	{code: "version", skipReasons: []reasonFunc{whyNoAnswer}, run: checkVersion, inHealthy: true},
	{
		code:        "control-sockets",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkControlSockets,
		success:     "the control sockets meet the security requirements of Kea 3.1 and newer",
	},
	{
		code:        "hooks",
		skipReasons: []reasonFunc{whyNoAnswer},
		run:         checkHooks,
		success:     "host_cmds, subnet_cmds and lease_cmds are loaded",
	},
	{
		code:           "serving",
		skipReasons:    []reasonFunc{whyNoAnswer},
		partialReasons: []reasonFunc{whyNoConfiguration},
		run:            CheckServing,
		inHealthy:      true,
		success:        "Kea listens for DHCP requests",
	},
	{code: "packets", skipReasons: []reasonFunc{whyNoAnswer}, run: CheckPackets, inHealthy: true},
	{
		code:        "configuration",
		skipReasons: []reasonFunc{whyNoAnswer},
		run:         checkConfiguration,
		inStatus:    true,
		success:     "the configuration is readable",
	},
	{
		code:           "snapshot",
		skipReasons:    []reasonFunc{whyNoAnswer},
		partialReasons: []reasonFunc{whyNoDatabase},
		run:            checkSnapshot,
	},
	{
		code:        "clock",
		skipReasons: []reasonFunc{whyNoAnswer},
		run:         checkClock,
		inStatus:    true,
		success:     "the clocks differ by less than a minute",
	},
	{
		code:        "storage",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoStorage},
		run:         checkStorage,
		inHealthy:   true,
		inStatus:    true,
	},
	{code: "restart", skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration}, run: checkRestart},
	{
		code:        "reservation-settings",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkReservationSettings,
		inStatus:    true,
		success:     "Kea looks up reservations by hardware address in every subnet",
	},
	{
		code:           "ignored-reservations",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoConfiguration, whyNoHosts},
		partialReasons: []reasonFunc{whyNoDatabase},
		run:            checkIgnoredReservations,
		success:        "no setting makes Kea ignore an existing reservation",
	},
	{
		code:           "reservation-selection",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoConfiguration, whyNoHosts},
		partialReasons: []reasonFunc{whyNoDatabase, whyNoLeases},
		run:            checkSelection,
		success:        "no reservation hides another reservation or leaves its client without an address",
	},
	{
		code:        "match-client-id",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkMatchClientID,
		only:        dhcp4,
		success:     "Kea identifies clients by hardware address in every subnet",
	},
	{
		code:        "mac-sources",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkMACSources,
		only:        dhcp6,
		inStatus:    true,
		success:     "Kea takes a client's hardware address from its DUID and from relay option 79",
	},
	{
		code:        "overlapping-subnets",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoSubnets},
		run:         checkOverlaps,
		inHealthy:   true,
		success:     "no subnets overlap",
	},
	{
		code:        "undefined-classes",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkClasses,
		inHealthy:   true,
		success:     "shared networks, subnets and pools name only usable client classes",
	},
	{
		code:           "options",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoDocument},
		partialReasons: []reasonFunc{whyNoHosts, whyNoDatabase},
		run:            checkOptions,
		success:        "clients receive every option as it is written",
	},
	{
		code:           "full-pools",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoConfiguration, whyNoHosts, whyNoLeases},
		partialReasons: []reasonFunc{whyNoDatabase},
		run:            checkPools,
		only:           dhcp4,
		success:        "every pool is less than 90% full",
	},
	{
		code:           "duplicate-addresses",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoHosts},
		partialReasons: []reasonFunc{whyNoDatabase},
		run:            checkDuplicates,
		success:        "no address is reserved for two clients",
	},
	{code: "ha-state", skipReasons: []reasonFunc{whyNoAnswer}, run: checkHAState, inHealthy: true, success: notHA},
	{
		code:        "ha-server-name",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration},
		run:         checkHAServerName,
		inHealthy:   true,
		inStatus:    true,
		success:     "no subnet lacks an ha-server-name that it needs",
	},
	{
		code:           "unreadable-rows",
		skipReasons:    []reasonFunc{whyNoAnswer, whyNoHosts},
		partialReasons: []reasonFunc{whyNoDatabase},
		run:            checkUnreadable,
		inHealthy:      true,
		inStatus:       true,
		success:        "every reservation is readable",
	},
}

const (
	codePartner = "ha-partner"
	codeScopes  = "ha-scopes"
)

var comparisons = []comparison{
	{
		code:        "subnets-differ",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoSubnets},
		run:         compareSubnets,
		success:     "the servers have the same subnets",
	},
	{
		code:        "subnet-ids-differ",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoSubnets},
		run:         compareSubnetIDs,
		success:     "each subnet has the same ID on all servers",
	},
	{
		code:        "pools-differ",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoConfiguration, whyNoSubnets},
		run:         comparePools,
		success:     "no pools differ between high-availability partners",
	},
	{
		code:        "reservations-differ",
		skipReasons: []reasonFunc{whyNoAnswer, whyNoSubnets, whyNoHosts, whyNoDatabase},
		run:         compareReservations,
		success:     "the servers have the same reservations",
	},
}

// Codes returns the codes of a family's checks, in the order in which Check reports them.
func Codes(f kea.Family) []string {
	var out []string
	for _, c := range checks {
		if c.appliesTo(f) {
			out = append(out, c.code)
		}
	}
	out = append(out, codePartner, codeScopes)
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
				out = append(out, labeled(c.code, s.Name, c.runOn(s.among(servers)))...)
			}
		}
	}
	out = append(out, labeled(codePartner, "", checkPartners(servers))...)
	out = append(out, labeled(codeScopes, "", checkAllScopes(servers))...)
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
	if reason := firstReason(c.skipReasons, s); reason != "" {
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
	if reason := firstReason(c.partialReasons, s); reason != "" {
		found = append(found, report(Skipped, "checked in part, because %s", reason)...)
	}
	return orPassed(found, c.success)
}

func (c comparison) runOn(servers []*Server) []Finding {
	var out []Finding
	for _, s := range servers {
		if len(servers) == 1 && s.Err == nil {
			continue // A single server needs no comparison.
		}
		if reason := firstReason(c.skipReasons, s); reason != "" {
			out = append(out, report(Skipped, "%s: %s", s.Name, reason)...)
		}
	}
	if missing := missingPartners(servers); len(out) == 0 && len(missing) > 0 {
		out = report(Skipped, "the partner %s was not given", FirstFew(missing))
	}
	readable := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return firstReason(c.skipReasons, s) != "" })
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

// firstReason returns the first reason that applies to a server, or "".
func firstReason(reasons []reasonFunc, s *Server) string {
	for _, why := range reasons {
		if reason := why(s); reason != "" {
			return reason
		}
	}
	return ""
}

// NotRead ends the message of each check that is skipped because its server could not be read.
const NotRead = "the server could not be read"

func whyNoAnswer(s *Server) string {
	if s.Err != nil {
		return NotRead
	}
	return ""
}

func whyNoConfiguration(s *Server) string {
	if s.Configuration == nil {
		return "the configuration could not be read"
	}
	return ""
}

func whyNoDocument(s *Server) string {
	if !s.hasDocument() {
		return "the configuration could not be read"
	}
	return ""
}

func whyNoDatabase(s *Server) string {
	if s.DatabaseErr != nil {
		return s.DatabaseErr.Error()
	}
	return ""
}

func whyNoStorage(s *Server) string {
	if s.Storage == "" && s.StorageErr == nil {
		return "the storage of reservations could not be determined"
	}
	return ""
}

func whyNoSubnets(s *Server) string { return whyUnreadable("subnets", s.SubnetsErr) }
func whyNoHosts(s *Server) string   { return whyUnreadable("reservations", s.HostsErr) }
func whyNoLeases(s *Server) string  { return whyUnreadable("leases", s.LeasesErr) }

func whyUnreadable(objects string, err error) string {
	if err == nil {
		return ""
	}
	if unsupported, ok := errors.AsType[*kea.UnsupportedError](err); ok && unsupported.Hook != "" {
		return "the " + objects + " cannot be read without " + unsupported.Hook
	}
	return "the " + objects + " could not be read: " + err.Error()
}
