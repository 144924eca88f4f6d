// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

const codeUsage = "free-addresses"

// Usage is the result of servers.Set.AddressUsage.
type Usage struct {
	counted []allocation.SubnetUsage
	unknown []netip.Prefix
}

// UsageOf counts the addresses of a set of kea-dhcp4 servers.
func UsageOf(set *servers.Set) Usage {
	counted, unknown := set.AddressUsage()
	return Usage{counted, unknown}
}

// SubnetUsage is the form of allocation.SubnetUsage in the report.
type SubnetUsage struct {
	Subnet   netip.Prefix     `json:"subnet"`
	Scope    allocation.Scope `json:"scope"`
	Total    uint64           `json:"total"`
	Reserved uint64           `json:"reserved"`
	Leased   uint64           `json:"leased"`
	Free     uint64           `json:"free"`
	// ReservedOutsideScope counts the reserved addresses that the other fields do not count.
	ReservedOutsideScope uint64 `json:"reservedOutsideScope,omitempty"`
}

// reservedCell returns the text of the column RESERVED.
func (s SubnetUsage) reservedCell() string {
	switch {
	case s.ReservedOutsideScope == 0:
		return fmt.Sprint(s.Reserved)
	case s.Scope == allocation.InPools:
		return fmt.Sprintf("%d (+%d outside the pools)", s.Reserved, s.ReservedOutsideScope)
	default:
		return fmt.Sprintf("%d (+%d elsewhere)", s.Reserved, s.ReservedOutsideScope)
	}
}

func (u Usage) subnets() []SubnetUsage {
	out := make([]SubnetUsage, 0, len(u.counted))
	for _, s := range u.counted {
		out = append(out, SubnetUsage{s.Subnet, s.Scope, s.Total, s.Reserved, s.Leased, s.Free(), s.ReservedOutsideScope})
	}
	return out
}

// Check returns the check for subnets that are nearly full. A full subnet is only a warning, because the check
// full-pools reports the error if DHCP clients are affected.
func (u Usage) Check() findings.SetCheck {
	return findings.SetCheck{
		Code:    codeUsage,
		Run:     u.check,
		Success: fmt.Sprintf("every IPv4 subnet is less than %d%% full", findings.FullPercent),
	}
}

func (u Usage) check(read []*findings.Server) []findings.Finding {
	var out []findings.Finding
	if i := slices.IndexFunc(read, func(s *findings.Server) bool { return s.Err != nil || s.HostsErr != nil }); i >= 0 {
		out = append(out, findings.Finding{Severity: findings.Skipped, Message: read[i].Name + ": " + findings.NotRead})
	}
	if i := slices.IndexFunc(read, func(s *findings.Server) bool { return s.DatabaseErr != nil }); i >= 0 {
		out = append(out, findings.Finding{Severity: findings.Skipped, Message: read[i].Name + ": " + read[i].DatabaseErr.Error()})
	}
	if unknown := findings.SortedPrefixes(u.unknown); len(unknown) > 0 {
		out = append(out, findings.Finding{
			Severity:   findings.Skipped,
			Items:      unknown,
			NamesItems: true,
			Message:    "the pools or the leases of " + findings.FirstFew(unknown) + " could not be read",
		})
	}
	var full []string
	for _, s := range u.counted {
		if s.UsedShare() >= findings.FullPercent/100.0 {
			full = append(full, fmt.Sprintf("%s: %d of %d addresses are free (%d reserved, %d leased)",
				s.Subnet, s.Free(), s.Total, s.Reserved, s.Leased))
		}
	}
	if len(full) > 0 {
		out = append(out, findings.Finding{
			Severity: findings.Warning,
			Items:    full,
			Message: fmt.Sprintf("at least %d%% of a subnet's allocatable addresses are in use (%s)",
				findings.FullPercent, findings.Count(len(full), "subnet")),
			Remedy: "enlarge a pool, add a pool, or delete unused reservations",
		})
	}
	return out
}

// maxUsageRows is the number of subnets that the text shows.
const maxUsageRows = findings.MaxNamed

// usageTable returns the lines of the report's section about addresses.
func usageTable(subnets []SubnetUsage) []string {
	if len(subnets) == 0 {
		return nil
	}
	rows := "  SUBNET\tSCOPE\tTOTAL\tRESERVED\tLEASED\tFREE"
	for _, s := range subnets[:min(len(subnets), maxUsageRows)] {
		rows += fmt.Sprintf("\n  %s\t%s\t%d\t%s\t%d\t%d", s.Subnet, s.Scope, s.Total, s.reservedCell(), s.Leased, s.Free)
	}
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 3, ' ', 0)
	_, _ = w.Write([]byte(rows)) // A strings.Builder never fails.
	_ = w.Flush()
	lines := append([]string{"", "Addresses"}, strings.Split(table.String(), "\n")...)
	if more := len(subnets) - maxUsageRows; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more; -o json lists all", more))
	}
	return lines
}
