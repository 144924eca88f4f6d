// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestOrphans checks that each reservation of a missing resource is an orphan.
func TestOrphans(t *testing.T) {
	t.Parallel()
	mine := host(mac1, ip(1), ownedBy(me))
	elsewhere := host(mac1, ip(1), ownedBy(me))
	elsewhere.SubnetID = subnet2.ID
	type device struct {
		resource string
		hw       kea.Identifier
	}
	cases := map[string]struct {
		reason   string
		existing []device
		memory   []kea.Reservation
		database []kea.Reservation
		kea2     []kea.Reservation
		want     []string
	}{
		"Exists": {
			reason:   "A reservation whose resource exists is not an orphan.",
			existing: []device{{"ns/a", mac1}},
			memory:   []kea.Reservation{mine},
		},
		"Gone": {
			reason: "A reservation whose resource does not exist is an orphan.",
			memory: []kea.Reservation{mine},
			want:   []string{"memory@kea1 1"},
		},
		"OtherName": {
			reason:   "A reservation is an orphan even if a resource with another name has its device.",
			existing: []device{{"ns/b", mac1}},
			memory:   []kea.Reservation{mine},
			want:     []string{"memory@kea1 1"},
		},
		"OtherMAC": {
			reason:   "A reservation is an orphan if its resource now has another device.",
			existing: []device{{"ns/a", mac2}},
			memory:   []kea.Reservation{mine},
			want:     []string{"memory@kea1 1"},
		},
		"Abroad": {
			reason: "A reservation of another cluster is not an orphan.",
			memory: []kea.Reservation{host(mac1, ip(1), ownedBy(otherCluster))},
		},
		"Unmarked": {reason: "A reservation without a marker is not an orphan.", memory: []kea.Reservation{host(mac1, ip(1))}},
		"Unreadable": {
			reason: "A reservation whose marker names no resource is not an orphan.",
			memory: []kea.Reservation{host(mac1, ip(1), ownedBy(ownership.Owner{Cluster: cluster}))},
		},
		"TwoStores": {
			reason:   "An orphan is listed once for each store.",
			memory:   []kea.Reservation{mine},
			database: []kea.Reservation{mine},
			want:     []string{"database@kea1 1", "memory@kea1 1"},
		},
		"TwoServers": {
			reason: "An orphan is listed once for each server.",
			memory: []kea.Reservation{mine},
			kea2:   []kea.Reservation{mine},
			want:   []string{"memory@kea1 1", "memory@kea2 1"},
		},
		"TwoSubnets": {
			reason: "An orphan is listed once for each subnet.",
			memory: []kea.Reservation{mine, elsewhere},
			want:   []string{"memory@kea1 1", "memory@kea1 2"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			subnets := []kea.Subnet{subnet1, subnet2}
			m := withSnapshot(content{subnets: subnets, memory: tc.memory, database: tc.database}, inDatabase)
			second := m.BeginSnapshot("kea2", noon)
			fill(second, content{subnets: subnets, memory: tc.kea2}, noon)
			m.Commit(second, inMemory, noon)
			got, err := m.Orphans(func(resource string, hw kea.Identifier) (bool, error) {
				m.Drop("kea3") // The callback may lock the mirror.
				return slices.Contains(tc.existing, device{resource, hw}), nil
			})
			var stores []string
			for _, o := range got {
				if o.Resource != me.Resource || o.Device != mac1 || o.IPAddress != ip(1) {
					t.Errorf("%s\nOrphans(...): %v", tc.reason, o)
				}
				stores = append(stores, fmt.Sprintf("%s %d", o.Store, o.SubnetID))
			}
			slices.Sort(stores)
			if diff := cmp.Diff(tc.want, stores); diff != "" || err != nil {
				t.Errorf("%s\nOrphans(...): %v; -want, +got:\n%s", tc.reason, err, diff)
			}
		})
	}
}

// TestOrphansUnknown checks that Orphans fails if it cannot determine whether a resource exists.
func TestOrphansUnknown(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1), ownedBy(me))}}, inMemory)
	unknown := errors.New("unknown")
	if _, err := m.Orphans(func(string, kea.Identifier) (bool, error) { return false, unknown }); !errors.Is(err, unknown) {
		t.Errorf("Orphans(...): error %v, want %v", err, unknown)
	}
	none := mirror.New(cluster)
	if got, err := none.Orphans(func(string, kea.Identifier) (bool, error) { return false, unknown }); got != nil || err != nil {
		t.Errorf("Orphans(...) of a mirror that has read nothing: %v, %v, want none", got, err)
	}
}

// TestOrphansForgetsTombstones checks that a tombstone is kept only while its resource exists.
func TestOrphansForgetsTombstones(t *testing.T) {
	t.Parallel()
	for _, exists := range []bool{true, false} {
		full := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1), ownedBy(me))}}
		m := withSnapshot(full, inMemory)
		takeSnapshot(m, content{subnets: full.subnets}, inMemory, noon.Add(time.Minute))
		if viewOf(t, m, mac1, noon).Tombstone == nil {
			t.Fatal("the lost reservation has no tombstone")
		}
		if _, err := m.Orphans(func(resource string, hw kea.Identifier) (bool, error) {
			return exists && resource == me.Resource && hw == mac1, nil
		}); err != nil {
			t.Fatal(err)
		}
		if got := viewOf(t, m, mac1, noon).Tombstone != nil; got != exists {
			t.Errorf("Orphans(...): the resource exists: %t, but the tombstone was kept: %t", exists, got)
		}
	}
}
