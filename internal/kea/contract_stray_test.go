// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestStrayReservation narrows a subnet around its reservations. Configuration must report a stray reservation if
// and only if Kea cannot start from the saved file.
func TestStrayReservation(t *testing.T) {
	t.Parallel()
	type members = map[string]any
	wide := [...]string{kea.DHCPv4: "10.123.0.0/16", kea.DHCPv6: "2001:db8:123::/48"}
	narrow := [...]string{kea.DHCPv4: "10.123.1.0/24", kea.DHCPv6: "2001:db8:123:1::/64"}
	cases := map[string]struct {
		family kea.Family
		hosts  []members
		stray  string
	}{
		"Inside": {kea.DHCPv4, []members{{"ip-address": "10.123.1.0"}, {"ip-address": "10.123.1.255"}, {"hostname": "no-address"}}, ""},
		"Below":  {kea.DHCPv4, []members{{"ip-address": "10.123.1.5"}, {"ip-address": "10.123.0.5"}}, "10.123.0.5"},
		"Above":  {kea.DHCPv4, []members{{"ip-address": "10.123.2.5"}, {"ip-address": "10.123.1.5"}}, "10.123.2.5"},
		"SecondIPv6Address": {
			kea.DHCPv6, []members{{"ip-addresses": []string{"2001:db8:123:1::5", "2001:db8:123:2::5"}}}, "2001:db8:123:2::5",
		},
		"DelegatedPrefix": {
			kea.DHCPv6, []members{{"ip-addresses": []string{"2001:db8:123:1::5"}, "prefixes": []string{"2001:db8:123:2::/64"}}}, "",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for i, host := range tc.hosts {
				host["hw-address"] = fmt.Sprintf("02:00:00:00:00:%02x", i+1)
			}
			k := testenv.StartKea(t, testenv.KeaOptions{
				DHCPv6:  tc.family == kea.DHCPv6,
				Subnets: []testenv.Subnet{{ID: subnetA, Prefix: wide[tc.family], Reservations: tc.hosts}},
			})
			s := &server{Client: newClient(t, kea.Config{URL: k.URL, Family: tc.family}), url: k.URL}
			wantClass(t, "narrow", s.UpdateSubnet(t.Context(), subnetConfig(subnetA, narrow[tc.family])), "ok")

			c, err := s.Configuration(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var stray string
			if c.StrayReservation != nil {
				stray = c.StrayReservation.Address.String()
			}
			if stray != tc.stray {
				t.Errorf("got the stray address %q, want %q", stray, tc.stray)
			}

			wantClass(t, "config-write", s.WriteConfig(t.Context()), "ok")
			k.Stop()
			if err := k.TryStart(); (err == nil) != (tc.stray == "") {
				t.Errorf("the start from the saved file returned %v, with the stray address %q", err, tc.stray)
			}
		})
	}
}
