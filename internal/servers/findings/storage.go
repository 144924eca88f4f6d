// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// BackendNotSaved explains why the provider does not send config-write to a Kea with a
// configuration backend (TestConfigurationBackend in package kea).
const BackendNotSaved = "Kea has a configuration backend (config-control): " +
	"its subnets would be copied into the file, and would return after they are deleted from the database"

func checkStorage(s *Server) []Finding {
	if s.StorageErr != nil {
		return report(Error, "%v", s.StorageErr)
	}
	var out []Finding
	c := s.Configuration
	isReadOnly := func(d kea.HostDatabase) bool { return d.ReadOnly }
	if c != nil && s.Storage == kea.TargetDatabase && slices.ContainsFunc(c.HostDatabases, isReadOnly) {
		out = append(out, Finding{
			Severity: Error,
			Message:  "one of Kea's hosts-databases is read-only",
			Remedy: "Kea writes reservations only to the databases listed before it, and answers every change with an error; " +
				"give Kea's account write access to the database, and then set readonly to false",
		})
	}
	if c != nil && c.Backend && s.Persist {
		out = append(out, Finding{
			Severity: Warning,
			Message:  s.hostsField() + ".persist: ConfigWrite has no effect, because " + BackendNotSaved,
			Remedy:   "set " + s.hostsField() + ".persist to Never",
		})
	}
	if s.SharesDatabase && !s.Shared {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "another server uses the same hosts-database",
			Remedy:   "set " + s.hostsField() + ".shared to true, so that each reservation is written once",
		})
	}
	if s.Storage == kea.TargetDatabase {
		return orPassed(out, "the provider writes reservations to the hosts-database")
	}
	return orPassed(out, "the provider writes reservations to Kea's memory")
}

// checkRestart reports what a restart of Kea would lose. Kea does not reveal which objects its
// configuration file contains, so the check considers only the provider's objects.
func checkRestart(s *Server) []Finding {
	c := s.Configuration
	var out []Finding
	if c.VolatileLeases {
		out = append(out, volatileLeases(s))
	}
	unsaveable := naming(OpaqueOptions(c), Finding{
		Severity: Info,
		Message:  "with " + s.hostsField() + ".persist: ConfigWrite, the provider cannot save the configuration, because config-write would erase the content of %s",
		Remedy:   "if you use that setting, " + option.DefineAsBinary,
	})
	if s.Family == kea.DHCPv4 && slices.ContainsFunc(c.OpaqueOptions, func(o kea.ConfiguredOption) bool { return o.Option.Code == 43 }) {
		unsaveable[0].Paste = pasteOption43
	}
	saveable := len(unsaveable) == 0 && !c.Backend
	if s.Persist && saveable {
		return orPassed(out, "the provider saves its changes with config-write, which needs a writable configuration file")
	}
	if c.DropsLeases {
		out = append(out, naming(ownedSubnets(s), Finding{
			Severity: Error,
			Message:  "lease-checks is fix-del or del, so a restart or reload deletes the leases of %s, unless Kea's configuration file contains the subnet, and Kea then assigns addresses that are in use",
			Remedy:   "set lease-checks to warn in Kea, or set " + s.hostsField() + ".persist to ConfigWrite",
			Paste:    pasteLeaseChecks,
		})...)
	}
	if s.Persist && len(unsaveable) > 0 {
		unsaveable[0].Severity = Warning
	}
	objects := "subnets and reservations"
	wouldUseDatabase := s.Storage == "" && len(c.HostDatabases) > 0
	if s.Storage == kea.TargetDatabase || wouldUseDatabase {
		objects = "subnets"
	}
	lost := Finding{
		Severity: Info,
		Message:  "a restart or reload loses the " + objects + " that the provider adds, until the provider restores them",
	}
	lost.Items = ownedInMemory(s)
	if len(lost.Items) > 0 {
		lost.Severity = Warning
		lost.NamesItems = true
		lost.Message += fmt.Sprintf(" (%s now)", Count(len(lost.Items), "object"))
	}
	if saveable {
		lost.Remedy = "to keep them, let the provider rewrite Kea's configuration file, which removes its comments and replaces each <?include?> with the included content; " +
			"keep a copy of the file, make the file writable for Kea, and set " + s.hostsField() + ".persist: ConfigWrite in the provider configuration"
	}
	return slices.Concat(out, []Finding{lost}, unsaveable)
}

func volatileLeases(s *Server) Finding {
	keepLeases := "just before the next restart or reload, send " + s.Family.Name("lease4-write") +
		" with the filename " + s.either("kea-leases4.csv", "kea-leases6.csv")
	if slices.Contains(s.Capabilities.MissingHooks, kea.HookLeaseCmds) {
		keepLeases = "Kea cannot save the current leases without " + kea.HookLeaseCmds + ", so renew the lease on every client right after the next restart or reload"
	}
	return Finding{
		Severity: Warning,
		Message:  "a restart or reload loses all leases, because lease-database has persist: false, and Kea then assigns addresses that are in use",
		Remedy:   "before you follow another remedy, replace the whole entry lease-database, including its name; " + keepLeases,
		Paste:    pasteLeaseFile,
	}
}

// OpaqueOptions returns the sorted names and locations of the options whose content config-write
// would erase.
func OpaqueOptions(c *kea.Configuration) []string {
	options := make([]string, 0, len(c.OpaqueOptions))
	for _, o := range c.OpaqueOptions {
		options = append(options, kea.PrintableUpTo(kea.OptionName(o.Option), maxName)+" of "+o.Where)
	}
	slices.Sort(options)
	return slices.Compact(options)
}

// ownedSubnets returns the prefixes of the subnets that have an ownership marker.
func ownedSubnets(s *Server) []string {
	return s.subnetsWith(func(_ uint32, p kea.ConfiguredSubnet) bool { return p.Digest.Marked })
}

// ownedInMemory describes the subnets and the reservations in memory that have an ownership marker.
func ownedInMemory(s *Server) []string {
	var out []string
	for _, prefix := range ownedSubnets(s) {
		out = append(out, "subnet "+prefix)
	}
	for i := range s.Hosts[kea.TargetMemory] {
		if h := &s.Hosts[kea.TargetMemory][i]; isOwned(h) {
			out = append(out, describeHost(h))
		}
	}
	return out
}

func isOwned(h *kea.Host) bool {
	_, owned := ownership.MarkOf(h.UserContext())
	return owned
}

// checkUnreadable keeps the number of unparsable entries out of the message, because that number
// changes with the leases.
func checkUnreadable(s *Server) []Finding {
	var out []Finding
	if s.Oversized > 0 {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "some host reservations are too large and are ignored",
			Items:    []string{Count(s.Oversized, "reservation")},
			Remedy:   kea.ErrHostTooLarge.Error(),
		})
	}
	if malformed := s.Unparsable - s.Oversized; malformed > 0 {
		out = append(out, Finding{
			Severity: Warning,
			Message:  "some host reservations or leases cannot be parsed and are ignored",
			Items:    []string{Count(malformed, "item")},
			Remedy:   "check that the URL points to a supported version of " + s.Family.Daemon(),
		})
	}
	if len(s.UnreadableRows) == 0 {
		return out
	}
	var rows, conditions []string
	for _, row := range s.UnreadableRows {
		rows = append(rows, row.Rows())
		conditions = append(conditions, fmt.Sprintf("host_id BETWEEN %d AND %d", row.First, row.Last))
	}
	return append(out, Finding{
		Severity:   Error,
		Items:      rows,
		NamesItems: true,
		Message: fmt.Sprintf("Kea cannot read at least %s in its hosts-database, and does not answer those clients",
			Count(len(rows), "reservation")),
		Remedy: fmt.Sprintf("correct or delete the rows with host_id %s in the hosts table", FirstFew(rows)),
		Paste:  fmt.Sprintf(pasteSelect, strings.Join(conditions[:min(len(conditions), MaxNamed)], " OR ")),
	})
}
