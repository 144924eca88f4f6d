// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestContentLeases checks that Content returns the leases under a subnet ID, however their addresses are spread.
func TestContentLeases(t *testing.T) {
	t.Parallel()
	addresses := map[uint32][]netip.Addr{
		1: {ip(3), ip(1), ip(5)},
		2: {ip(2), ip(4)},
		3: {ip(6), netip.MustParseAddr("192.0.2.1")},
		4: {netip.MustParseAddr("255.255.255.255")},
		5: nil,
	}
	c := content{subnets: []kea.Subnet{subnet1}}
	for subnetID, all := range addresses {
		for _, a := range all {
			c.leases = append(c.leases, lease(mac1, a, noon, func(l *kea.Lease) { l.SubnetID = subnetID }))
		}
	}
	m := withSnapshot(c, inMemory)
	for subnetID, want := range addresses {
		var got []netip.Addr
		for _, l := range m.Content("kea1", subnetID, noon).Leases {
			got = append(got, l.IPAddress)
		}
		slices.SortFunc(got, netip.Addr.Compare)
		slices.SortFunc(want, netip.Addr.Compare)
		if !slices.Equal(got, want) {
			t.Errorf("subnet %d has the leases %v, want %v", subnetID, got, want)
		}
	}
}
