// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestDHCPv6WireForm(t *testing.T) {
	first := netip.MustParseAddr("2001:db8::ab")
	second := netip.MustParseAddr("2001:db8::1")
	for name, tc := range map[string]struct {
		fromKea, toKea string
		addresses      []netip.Addr
	}{
		"NoAddress": {
			fromKea: `{"subnet-id": 1, "duid": "00:01:02", "ip-addresses": [ ], "prefixes": [ ], "hostname": ""}`,
			toKea:   `{"duid":"00:01:02","subnet-id":1}`,
		},
		"AddressesKeepTheirOrder": {
			fromKea:   `{"subnet-id": 1, "duid": "00:01:02", "ip-addresses": ["2001:DB8:0::00AB", "2001:db8::1"], "prefixes": []}`,
			toKea:     `{"duid":"00:01:02","ip-addresses":["2001:db8::ab","2001:db8::1"],"subnet-id":1}`,
			addresses: []netip.Addr{first, second},
		},
		"PrefixesAreKeptButAreNotAddresses": {
			fromKea: `{"subnet-id": 1, "duid": "00:01:02", "ip-addresses": [], "prefixes": ["2001:db8:9::/48"], "excluded-prefixes": [""]}`,
			toKea:   `{"duid":"00:01:02","excluded-prefixes":[""],"prefixes":["2001:db8:9::/48"],"subnet-id":1}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var r kea.Reservation
			if err := r.UnmarshalJSON([]byte(tc.fromKea)); err != nil {
				t.Fatal(err)
			}
			host := kea.HostOf(&r)
			if !slices.Equal(r.Addresses(), tc.addresses) || !slices.Equal(host.Addresses(), tc.addresses) {
				t.Errorf("addresses: got %v and %v, want %v", r.Addresses(), host.Addresses(), tc.addresses)
			}
			if got, err := host.Reservation().MarshalJSON(); err != nil || string(got) != tc.toKea {
				t.Errorf("got %s, %v, want %s", got, err, tc.toKea)
			}
		})
	}
}
