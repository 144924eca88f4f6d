// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestExcludesFirstLast checks that exclude-first-last-24 affects the leases from a pool, but not reservations.
func TestExcludesFirstLast(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{
		Subnets: []testenv.Subnet{{ID: subnetA, Prefix: "10.123.0.0/23", Pools: []string{"10.123.0.255 - 10.123.1.1"}}},
		Extra:   map[string]any{"compatibility": map[string]any{"exclude-first-last-24": true}},
	}
	relay.Configure(0, &options)
	s := serverOf(t, testenv.StartKea(t, options))
	c, err := s.Configuration(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if layout, _ := c.Layout(subnetA); !layout.ExcludesFirstLast {
		t.Error("the layout lacks the setting")
	}

	s.mustAdd(t, kea.TargetMemory, host(kea.HWAddress("02:00:00:00:00:02"), "10.123.1.0"))
	for mac, want := range map[string]string{"02:00:00:00:00:01": "10.123.1.1", "02:00:00:00:00:02": "10.123.1.0"} {
		got, err := relay.Lease(mac, netip.MustParseAddr("10.123.0.0"), testenv.Patience)
		if err != nil || got.String() != want {
			t.Errorf("%s: got %s and the error %v, want %s", mac, got, err, want)
		}
	}
}
