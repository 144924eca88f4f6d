// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestExcludesFirstLast checks that exclude-first-last-24 affects the leases from the pools of a /24 or a wider
// subnet, but neither a narrower subnet nor a reservation.
func TestExcludesFirstLast(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{
		Subnets: []testenv.Subnet{
			{ID: subnetA, Prefix: "10.123.0.0/23", Pools: []string{"10.123.0.255 - 10.123.1.1"}},
			{ID: 24, Prefix: "10.24.0.0/24", Pools: []string{"10.24.0.0 - 10.24.0.1"}},
			{ID: 25, Prefix: "10.25.0.0/25", Pools: []string{"10.25.0.0 - 10.25.0.1"}},
		},
		Extra: map[string]any{"compatibility": map[string]any{"exclude-first-last-24": true}},
	}
	relay.Configure(0, &options)
	s := serverOf(t, testenv.StartKea(t, options))
	c, err := s.Configuration(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.mustAdd(t, kea.TargetMemory, host(kea.HWAddress("02:00:00:00:00:02"), "10.123.1.0"))

	for _, tc := range []struct {
		mac, subnet, want string
		excludes          bool
	}{
		{"02:00:00:00:00:01", "10.123.0.0/23", "10.123.1.1", true},
		{"02:00:00:00:00:02", "10.123.0.0/23", "10.123.1.0", true},
		{"02:00:00:00:00:03", "10.24.0.0/24", "10.24.0.1", true},
		{"02:00:00:00:00:04", "10.25.0.0/25", "10.25.0.0", false},
	} {
		subnet := netip.MustParsePrefix(tc.subnet)
		got, err := relay.Lease(tc.mac, subnet.Addr(), testenv.Patience)
		if err != nil || got.String() != tc.want {
			t.Errorf("%s: got %s and the error %v, want %s", tc.mac, got, err, tc.want)
		}
		if excludes := c.ExcludesFirstLastIn(subnet); excludes != tc.excludes {
			t.Errorf("ExcludesFirstLastIn(%s) = %t, want %t", subnet, excludes, tc.excludes)
		}
	}
}
