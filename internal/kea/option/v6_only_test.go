// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestV6OnlyPreferred checks which clients get option 108 if they request it. Such a client takes no address (RFC 8925).
func TestV6OnlyPreferred(t *testing.T) {
	t.Parallel()
	const mac, code = "02:00:00:00:00:01", 108
	const pool, inPool, outsidePool = "10.123.0.128/26", "10.123.0.130", "10.123.0.10"
	options := []map[string]any{{"name": "v6-only-preferred", "data": "1800"}}
	inSubnet := map[string]any{"option-data": options}
	onPool := map[string]any{"pools": []map[string]any{{"pool": pool, "option-data": options}}}
	for name, tc := range map[string]struct {
		settings          map[string]any
		reserved, offered string
		getsOption        bool
	}{
		"Subnet":             {inSubnet, outsidePool, "0.0.0.0", true},
		"PoolWithAddress":    {onPool, inPool, inPool, true},
		"PoolWithoutAddress": {onPool, outsidePool, outsidePool, false},
	} {
		t.Run(name, func(t *testing.T) {
			o := testenv.KeaOptions{Subnets: []testenv.Subnet{{
				ID:           1,
				Prefix:       "10.123.0.0/24",
				Pools:        []string{pool},
				Reservations: []map[string]any{{"hw-address": mac, "ip-address": tc.reserved}},
				Extra:        tc.settings,
			}}}
			relay := testenv.NewRelay(t, 1)
			relay.Configure(0, &o)
			testenv.StartKea(t, o)
			offer, err := relay.Offer(mac, netip.MustParseAddr("10.123.0.0"), testenv.Patience, code)
			if err != nil {
				t.Fatal(err)
			}
			if _, gotOption := offer.Options[code]; offer.Address.String() != tc.offered || gotOption != tc.getsOption {
				t.Errorf("Kea offers %s with the option: %t, want %s and %t", offer.Address, gotOption, tc.offered, tc.getsOption)
			}
		})
	}
}
