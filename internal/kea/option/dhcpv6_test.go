// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

func TestCheckDHCPv6(t *testing.T) {
	named := func(name, data string) kea.OptionData { return kea.OptionData{Name: name, Space: "dhcp6", Data: data} }
	ntpServer := func(data string) kea.OptionData {
		return kea.OptionData{Name: "ntp-server", Space: "dhcp6", CSVFormat: new(false), Data: data}
	}
	for name, tc := range map[string]struct {
		desired, observed []kea.OptionData
		want              string
	}{
		"EmptyByDesign":      {desired: []kea.OptionData{named("rapid-commit", "")}},
		"NoData":             {desired: []kea.OptionData{named("dns-servers", "")}, want: "has no data"},
		"EmptyContainer":     {desired: []kea.OptionData{named("ntp-server", "")}, want: "reaches clients empty"},
		"TwoVendors":         {desired: []kea.OptionData{named("vendor-opts", "4491"), named("vendor-opts", "32473")}},
		"Repeated":           {desired: []kea.OptionData{named("dns-servers", "::1"), named("dns-servers", "::2")}, want: "more than once"},
		"CodeOfDHCPv4Option": {desired: []kea.OptionData{{Code: 51, Space: "dhcp6", Data: "example.com"}}},
		"Suboptions":         {desired: []kea.OptionData{ntpServer("00030003016100")}, observed: []kea.OptionData{ntpServer("")}},
		"DHCPv4Suboptions": {
			desired:  []kea.OptionData{ntpServer("0303016100")},
			observed: []kea.OptionData{ntpServer("")},
			want:     "not a sequence of sub-options",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := option.Check(tc.desired, tc.observed, []kea.OptionDefinition{})
			if wantProblem := tc.want != ""; (len(got) > 0) != wantProblem {
				t.Fatalf("got %v, want a problem: %t", got, wantProblem)
			}
			if len(got) > 0 && !strings.Contains(got[0].Message, tc.want) {
				t.Errorf("got %v, want %q", got, tc.want)
			}
		})
	}
}

// TestMergeDHCPv6Vendors checks that managing one vendor's option keeps another vendor's.
func TestMergeDHCPv6Vendors(t *testing.T) {
	observed := []kea.OptionData{{Name: "vendor-opts", Code: 17, Space: "dhcp6", Data: "4491"}}
	if got := option.Merge(observed, []kea.OptionData{{Code: 17, Space: "dhcp6", Data: "32473"}}, nil); len(got) != 2 {
		t.Errorf("got %+v, want an option for each vendor", got)
	}
}
