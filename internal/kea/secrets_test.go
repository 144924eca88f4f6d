// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRefusedOptionDataIsHidden sends options that Kea cannot parse, in a reservation and in a subnet.
func TestRefusedOptionDataIsHidden(t *testing.T) {
	t.Parallel()
	const secret = "s3cr3t"
	definitions := []map[string]any{
		{"name": "token", "code": 225, "type": "record", "record-types": "uint8, string"},
		{"name": "server", "code": 226, "type": "ipv4-address"},
	}
	s := serverOf(t, testenv.StartKea(t, testenv.KeaOptions{Extra: map[string]any{"option-def": definitions}}))
	for name, tc := range map[string]struct {
		option kea.OptionData
		want   string
	}{
		"Undefined":      {kea.OptionData{Code: 224, Data: secret}, "hexadecimal digits: (hidden)"},
		"Long":           {kea.OptionData{Code: 224, Data: strings.Repeat(secret+"\n", 300)}, "hexadecimal digits: (hidden)"},
		"SwappedFields":  {kea.OptionData{Name: "token", Data: secret + ", 1"}, "(space: dhcp4, code: 225): (hidden)"},
		"PrivateAddress": {kea.OptionData{Name: "server", Data: secret}, "(space: dhcp4, code: 226): (hidden)"},
		"TypeEmpty":      {kea.OptionData{Code: 43, Data: secret}, "invalid option data field type"},
		"Standard":       {kea.OptionData{Name: "routers", Data: "10.123.0.300"}, "10.123.0.300"},
	} {
		reservation := host(hw1, "10.123.0.51")
		reservation.OptionData = []kea.OptionData{tc.option}
		subnet := kea.SubnetConfig{ID: 99, Prefix: netip.MustParsePrefix("10.99.0.0/24"), OptionData: reservation.OptionData}
		for _, err := range []error{s.AddReservation(t.Context(), kea.TargetMemory, reservation), s.AddSubnet(t.Context(), subnet)} {
			if err == nil || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), secret) {
				t.Errorf("%s: got the error %v, want %q and no secret", name, err, tc.want)
			}
		}
	}
}
