// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestCopiesAfterChanges checks that Copies finds a device's hosts while they are added, replaced, moved and removed.
func TestCopiesAfterChanges(t *testing.T) {
	t.Parallel()
	type change struct {
		subnetID uint32
		removes  bool
	}
	put := func(subnetID uint32) change { return change{subnetID: subnetID} }
	remove := func(subnetID uint32) change { return change{subnetID: subnetID, removes: true} }
	cases := map[string][]change{
		"Replaced":            {put(1), put(1), remove(1)},
		"RemovedAndThenAdded": {put(1), remove(1), put(2), remove(2), put(1)},
		"AddedAndThenRemoved": {put(1), put(2), remove(1), put(2), remove(2), put(3)},
		"ThreeSubnets":        {put(1), put(2), put(3), remove(3), remove(1), remove(2)},
		"RemovedFromOther":    {put(1), remove(2)},
		"Global":              {put(mirror.GlobalSubnetID), put(1), remove(mirror.GlobalSubnetID)},
	}
	for name, changes := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			other := host(mac2, ip(2))
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{other}}, inMemory)
			at := m.Stores("kea1")[0]
			var want []uint32
			for i, c := range changes {
				k := mirror.Key{SubnetID: c.subnetID, ID: mac1}
				want = slices.DeleteFunc(want, func(id uint32) bool { return id == c.subnetID })
				if c.removes {
					m.PutHost(at, k, nil, "")
				} else {
					m.PutHost(at, k, &kea.Reservation{SubnetID: c.subnetID, Identifier: mac1}, "")
					want = append(want, c.subnetID)
				}
				slices.Sort(want)
				if got := subnetsOfCopies(m, mac1); !slices.Equal(got, want) {
					t.Errorf("after change %d, the device has hosts in subnets %v, want %v", i+1, got, want)
				}
			}
			if diff := cmp.Diff([]uint32{subnet1.ID}, subnetsOfCopies(m, mac2)); diff != "" {
				t.Errorf("subnets of another device: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestCopiesAfterSnapshot checks that Copies finds a host that was moved in Kea.
func TestCopiesAfterSnapshot(t *testing.T) {
	t.Parallel()
	c := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1))}}
	m := withSnapshot(c, inMemory)
	c.memory = []kea.Reservation{{SubnetID: 8, Identifier: mac1}}
	takeSnapshot(m, c, inMemory, noon)
	if diff := cmp.Diff([]uint32{8}, subnetsOfCopies(m, mac1)); diff != "" {
		t.Errorf("subnets of the device: -want, +got:\n%s", diff)
	}
}

// subnetsOfCopies returns the sorted subnet IDs of a device's hosts.
func subnetsOfCopies(m *mirror.Mirror, device kea.Identifier) (ids []uint32) {
	for _, c := range m.Copies("kea1", device) {
		ids = append(ids, c.Host.SubnetID)
	}
	slices.Sort(ids)
	return ids
}
