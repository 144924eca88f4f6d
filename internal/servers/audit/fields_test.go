// SPDX-License-Identifier: Apache-2.0

package audit_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

func fieldsOf(differences ...kea.Difference) ([]audit.Field, int) {
	return audit.Fields([]string{"kea1"}, func(string) []kea.Difference { return differences })
}

func TestValues(t *testing.T) {
	for value, want := range map[string]string{
		"pxelinux.0":                           "pxelinux.0",
		"a\n{\"msg\":\"Changed Kea\"}\x1b[2J":  `a {"msg":"Changed Kea"} [2J`,
		"http://boot.example/ipxe":             "http://boot.example/ipxe",
		"http://user:p@ss@boot.example/ipxe":   "http://(hidden)@boot.example/ipxe",
		"http://boot.example/ipxe?token=1":     "http://boot.example/ipxe?(hidden)",
		"http://user:pa?ss@boot.example/ipxe":  "(hidden)",
		"iscsi:user:password@10.0.0.1::::iqn":  "(hidden)@10.0.0.1::::iqn",
		"iscsi:user:pass://word@10.0.0.1::iqn": "(hidden)@10.0.0.1::iqn",
		strings.Repeat("a", 60<<10):            strings.Repeat("a", 253) + "…",
	} {
		host := kea.Reservation{BootFileName: value}
		added := audit.ReservationDifferences(kea.Reservation{}, host)
		removed := audit.ReservationDifferences(host, kea.Reservation{})
		got, _ := fieldsOf(append(added, removed...)...)
		if diff := cmp.Diff([]audit.Field{{Name: "boot-file-name", New: want}, {Name: "boot-file-name", Old: want}}, got); diff != "" {
			t.Errorf("%.50q: -want, +got:\n%s", value, diff)
		}
	}
}

func TestOptionValues(t *testing.T) {
	for name, tc := range map[string]struct {
		option kea.OptionData
		want   string
	}{
		"Addresses":    {kea.OptionData{Name: "routers", Data: "10.0.0.1"}, "10.0.0.1"},
		"DHCPv6":       {kea.OptionData{Code: 23, Space: "dhcp6", Data: "2001:db8::53"}, "2001:db8::53"},
		"Text":         {kea.OptionData{Code: 67, Data: "ipxe.efi"}, "ipxe.efi"},
		"TextAsBytes":  {kea.OptionData{Code: 67, Data: "'a,b'", CSVFormat: new(false)}, "(hidden) (csv-format false)"},
		"Flag":         {kea.OptionData{Code: 150, Data: "secret", NeverSend: new(true)}, "(hidden) (never-send)"},
		"Class":        {kea.OptionData{Code: 67, Data: "http://boot/a?secret", ClientClasses: []string{"uefi"}}, "http://boot/a?(hidden) for uefi"},
		"Vendor":       {kea.OptionData{Code: 43, Data: "secret"}, "(hidden)"},
		"Suboption":    {kea.OptionData{Code: 3, Space: "vendor-3561", Data: "secret"}, "(hidden)"},
		"SiteSpecific": {kea.OptionData{Code: 224, Data: "secret"}, "(hidden)"},
		"BootParams":   {kea.OptionData{Name: "bootfile-param", Space: "dhcp6", Data: "secret"}, "(hidden)"},
	} {
		t.Run(name, func(t *testing.T) {
			options := []kea.OptionData{tc.option}
			got, _ := fieldsOf(append(option.Differences(nil, options), option.Differences(options, nil)...)...)
			field := kea.OptionName(tc.option)
			if diff := cmp.Diff([]audit.Field{{Name: field, New: tc.want}, {Name: field, Old: tc.want}}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestSizeIsBounded(t *testing.T) {
	for _, value := range []string{"a", strings.Repeat(`"`, 60<<10)} {
		var differences []kea.Difference
		for i := range 1000 {
			differences = append(differences, kea.Difference{Field: fmt.Sprint(i, value), Observed: value, Want: value})
		}
		fields, omitted := fieldsOf(differences...)
		if len(fields) == 0 || len(fields)+omitted != len(differences) {
			t.Errorf("got %d fields and %d omitted fields, want %d in total", len(fields), omitted, len(differences))
		}
		if encoded, err := json.Marshal(fields); err != nil || len(encoded) > 12<<10 {
			t.Errorf("the fields have %d bytes, want at most 12 KiB: %v", len(encoded), err)
		}
	}
}
