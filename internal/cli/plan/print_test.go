// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

func TestPrintCountsAdoptions(t *testing.T) {
	first := []string{"kea1"}
	second := []string{"kea2"}
	marker := dryrun.Field{Name: dryrun.OwnerField, New: "dhcp/vm", Servers: first}
	takeover := dryrun.Field{Name: dryrun.OwnerField, Old: "dhcp/other", New: "dhcp/vm", Servers: first}
	hostname := dryrun.Field{Name: "hostname", New: "vm", Servers: first}
	copied := dryrun.Field{Name: "hostname", New: "vm", Servers: second}
	replaced := dryrun.Field{Name: "hostname", Old: "old", New: "vm", Servers: second}
	for name, tc := range map[string]struct {
		entry     Entry
		isCounted bool
	}{
		"OnlyMarker": {Entry{Changes: []dryrun.Field{marker}}, true},
		"Copy":       {Entry{Changes: []dryrun.Field{marker, copied}}, true},
		"Replaced":   {Entry{Changes: []dryrun.Field{marker, replaced}}, false},
		"Takeover":   {Entry{Changes: []dryrun.Field{takeover}}, false},
		"OtherField": {Entry{Changes: []dryrun.Field{marker, hostname}}, false},
		"Warning":    {Entry{Changes: []dryrun.Field{marker}, Warnings: []string{"an option is lost"}}, false},
		"Message":    {Entry{Changes: []dryrun.Field{marker}, Message: "no lease"}, false},
	} {
		tc.entry.Action = Adopt
		tc.entry.Reference = Reference{Kind: "KeaReservation", Namespace: "dhcp", Name: "vm"}
		report := Report{Entries: []*Entry{&tc.entry}}
		var text strings.Builder
		if err := report.Print(&text, PrintOptions{}); err != nil {
			t.Fatal(err)
		}
		isCounted := strings.Contains(text.String(), "> adopt 1 KeaReservation: only the owner changes")
		isListed := strings.Contains(text.String(), "> adopt KeaReservation dhcp/vm")
		if isCounted != tc.isCounted || isListed == tc.isCounted {
			t.Errorf("%s: want the adoption counted (%t) or else listed, got:\n%s", name, tc.isCounted, &text)
		}
	}
}
