// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// warnings returns the Warnings of ServerStatus.
func (s *Server) warnings(settings mirror.Settings) []string {
	var out []string
	r := s.Result()
	if r.ConfigurationErr != nil {
		out = append(out, fmt.Sprintf("cannot check whether Kea is configured to ignore reservations: %v", r.ConfigurationErr))
	}
	if ahead := s.Client().ClockAhead(); ahead.Abs() > time.Minute {
		out = append(out, fmt.Sprintf("the clock of Kea, or of a proxy in front of Kea, is %s: synchronize the clocks with NTP", differs(ahead)))
	}
	if c := r.Configuration; c != nil && settings.Primary == kea.TargetDatabase && slices.ContainsFunc(c.HostDatabases, func(d kea.HostDatabase) bool { return d.ReadOnly }) {
		out = append(out, "one of Kea's hosts-databases is read-only: Kea writes reservations only to the databases listed before it, and answers every change with an error; make the database writable, or remove it from hosts-databases")
	}
	if settings.Identifiers != nil && !slices.Contains(settings.Identifiers, "hw-address") {
		out = append(out, "host-reservation-identifiers does not include hw-address: Kea ignores all reservations")
	}
	add := func(ignores func(kea.SubnetPolicy) bool, format string) {
		if list := subnetsWith(settings.Policies, ignores); list != "" {
			out = append(out, fmt.Sprintf(format, list))
		}
	}
	add(func(p kea.SubnetPolicy) bool { return !p.ReservationsInSubnet },
		"reservations-in-subnet is false for %s: Kea ignores reservations there")
	add(func(p kea.SubnetPolicy) bool {
		return p.ReservationsInSubnet && p.ReservationsOutOfPool && len(p.Pools) > 0
	}, "reservations-out-of-pool is true for %s: Kea ignores reservations of addresses inside pools there")
	if warning := haServerNameWarning(s.HA(), settings.Policies); warning != "" {
		out = append(out, warning)
	}
	if c := r.Configuration; c != nil && c.Backend && s.Persists() {
		out = append(out, "hosts.persist: ConfigWrite has no effect: "+errBackend.Error()+"; set hosts.persist to Never")
	}
	if s.sharedDatabase.Load() && !s.set.IsShared() {
		out = append(out, "another server uses the same hosts-database: set hosts.shared to true, so that each reservation is written once")
	}
	if r.Unparsable > 0 {
		out = append(out, fmt.Sprintf("%d host reservations and leases cannot be parsed and are ignored: check that the URL points to a supported version of kea-dhcp4", r.Unparsable))
	}
	if warning := rowsWarning(r.UnreadableRows); warning != "" {
		out = append(out, warning)
	}
	var missing []netip.Prefix
	for _, sub := range s.mirror.Missing(s.Name) {
		missing = append(missing, sub.Prefix)
	}
	if len(missing) > 0 {
		out = append(out, fmt.Sprintf("Kea no longer lists %s: its configuration may not have arrived yet", firstFew(missing, netip.Prefix.Compare)))
	}
	return out
}

// haServerNameWarning returns a warning if only some subnets of a high-availability server have an
// ha-server-name, and "" otherwise. Once any subnet has the name, a returning server synchronizes
// only the leases of the subnets that have it.
func haServerNameWarning(ha []kea.HAStatus, policies map[uint32]kea.SubnetPolicy) string {
	if len(ha) == 0 {
		return ""
	}
	with := subnetsWith(policies, func(p kea.SubnetPolicy) bool { return p.HAServerName != "" })
	without := subnetsWith(policies, func(p kea.SubnetPolicy) bool { return p.HAServerName == "" })
	switch {
	case with == "" || without == "":
		return ""
	case len(ha) > 1:
		return fmt.Sprintf("ha-server-name is missing for %s: a server with several high-availability relationships "+
			"serves no clients in such a subnet; set ha-server-name (haServerName in a KeaSubnet) on every subnet", without)
	default:
		return fmt.Sprintf("ha-server-name is set for %s but not for %s: after an outage, the server does not fetch the leases of "+
			"subnets without the name from its partner, and assigns addresses that are already in use; "+
			"set ha-server-name (haServerName in a KeaSubnet) on every subnet or on none", with, without)
	}
}

func subnetsWith(policies map[uint32]kea.SubnetPolicy, is func(kea.SubnetPolicy) bool) string {
	var prefixes []netip.Prefix
	for _, p := range policies {
		if is(p) {
			prefixes = append(prefixes, p.Prefix)
		}
	}
	return firstFew(prefixes, netip.Prefix.Compare)
}

// firstFew sorts a list and formats its first five items and the number of remaining items. It
// returns "" for an empty list.
func firstFew[T any](list []T, compare func(a, b T) int) string {
	const most = 5
	slices.SortFunc(list, compare)
	var names []string
	for _, item := range list[:min(len(list), most)] {
		names = append(names, fmt.Sprint(item))
	}
	text := strings.Join(names, ", ")
	if more := len(list) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// differs describes a clock offset. It rounds to minutes, because the seconds vary between answers.
func differs(ahead time.Duration) string {
	minutes, direction := ahead.Abs().Round(time.Minute)/time.Minute, "ahead of"
	if ahead < 0 {
		direction = "behind"
	}
	return fmt.Sprintf("about %d min %s the provider's", minutes, direction)
}

// maxRows bounds how many rows a warning names.
const maxRows = 10

// rowsWarning names the rows of the hosts-database that Kea refuses to read, or returns "".
func rowsWarning(rows []*kea.UnreadableError) string {
	if len(rows) == 0 {
		return ""
	}
	ids := make([]string, 0, maxRows)
	for _, row := range rows[:min(len(rows), maxRows)] {
		ids = append(ids, row.Rows())
	}
	if len(rows) > maxRows {
		ids = append(ids, "…")
	}
	return fmt.Sprintf("Kea cannot read at least %d reservations in its hosts-database, and does not answer those clients: "+
		"correct or delete the rows with host_id %s in the hosts table", len(rows), strings.Join(ids, ", "))
}
