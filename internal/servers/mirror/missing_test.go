// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSubnetGrace checks the grace period of a subnet that Kea stops listing, and of its host in
// memory.
func TestSubnetGrace(t *testing.T) {
	t.Parallel()
	full := content{subnets: []kea.Subnet{subnet1, subnet2}, memory: []kea.Reservation{host(mac1, ip(1), ownedBy(me))}}
	without := content{subnets: []kea.Subnet{subnet2}}
	type observation struct {
		Err, Found bool
		Missing    int
	}
	observe := func(m *mirror.Mirror, at time.Time) observation {
		views, errs := m.Views([]string{"kea1"}, queryFor(mac1), at)
		return observation{
			Err:     len(errs) > 0,
			Found:   len(views) > 0 && views[0].SubnetFound && views[0].Host != nil,
			Missing: len(m.Missing("kea1")),
		}
	}
	steps := map[string][]struct {
		reason   string
		after    time.Duration
		has      content
		want     changes
		observed observation
	}{
		"Removed": {
			{"During the grace period, a view of a missing subnet returns an error.", 10 * time.Second, without, changes{}, observation{Err: true, Missing: 1}},
			{"The grace period starts at the first snapshot that lacks the subnet.", 69 * time.Second, without, changes{}, observation{Err: true, Missing: 1}},
			{"After the grace period, the subnet and its hosts are removed.", 70 * time.Second, without, changes{
				Subnets:   []string{"1:10.1.0.0/24"},
				Devices:   enqueued([]kea.Identifier{mac1}).Devices,
				Addresses: enqueued(nil, ip(1)).Addresses,
			}, observation{}},
		},
		"Back": {
			{"During the grace period, a view of a missing subnet returns an error.", 10 * time.Second, without, changes{}, observation{Err: true, Missing: 1}},
			{"A subnet that returns with its hosts changes no topic.", 40 * time.Second, full, changes{}, observation{Found: true}},
			{"The grace period restarts when the subnet disappears again.", 80 * time.Second, without, changes{}, observation{Err: true, Missing: 1}},
		},
		"BackWithoutHosts": {
			{"During the grace period, a view of a missing subnet returns an error.", 10 * time.Second, without, changes{}, observation{Err: true, Missing: 1}},
			{
				"If a subnet returns without its hosts, the hosts are removed.", 40 * time.Second, content{subnets: full.subnets},
				enqueued([]kea.Identifier{mac1}, ip(1)), observation{},
			},
		},
		"Replaced": {
			{
				"A subnet is removed immediately if its ID is listed with a different prefix.", 10 * time.Second,
				content{subnets: []kea.Subnet{{ID: 1, Prefix: subnet2.Prefix}}},
				changes{
					Subnets:   []string{"1:10.1.0.0/24", "1:10.2.0.0/24", "2:10.2.0.0/24"},
					Devices:   enqueued([]kea.Identifier{mac1}).Devices,
					Addresses: enqueued(nil, ip(1)).Addresses,
				}, observation{Missing: 0},
			},
		},
	}
	for name, script := range steps {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(full, inMemory)
			for _, step := range script {
				at := noon.Add(step.after)
				checkChanges(t, step.reason, step.want, takeSnapshot(m, step.has, inMemory, at))
				if diff := cmp.Diff(step.observed, observe(m, at)); diff != "" {
					t.Errorf("%s\n-want, +got:\n%s", step.reason, diff)
				}
			}
		})
	}
}

// TestHostsToReread checks which of the hosts that a listing lacks must be read individually.
func TestHostsToReread(t *testing.T) {
	t.Parallel()
	before := content{
		subnets:  []kea.Subnet{subnet1, subnet2},
		memory:   []kea.Reservation{host(mac1, ip(1), ownedBy(me)), host(mac2, ip(2)), host(mac3, ip(3), ownedBy(otherCluster))},
		database: []kea.Reservation{host(mac1, ip(1), ownedBy(other))},
	}
	cases := map[string]struct {
		reason string
		listed content
		put    func(*mirror.Mirror)
		want   map[kea.OperationTarget][]mirror.Key
	}{
		"Lacking": {
			reason: "Only this cluster's hosts that the snapshot lacks are read again, in each store.",
			listed: content{subnets: before.subnets},
			want:   map[kea.OperationTarget][]mirror.Key{kea.TargetMemory: {key(mac1)}, kea.TargetDatabase: {key(mac1)}},
		},
		"Listed": {
			reason: "No host is read again if the snapshot lists all hosts.",
			listed: before,
			want:   map[kea.OperationTarget][]mirror.Key{},
		},
		"OtherPlace": {
			reason: "A host that the database listing lacks is read again even if the memory listing contains it.",
			listed: content{subnets: before.subnets, memory: before.memory},
			want:   map[kea.OperationTarget][]mirror.Key{kea.TargetDatabase: {key(mac1)}},
		},
		"Read": {
			reason: "A host that was read individually during the snapshot is not read again.",
			listed: content{subnets: before.subnets, database: before.database},
			put:    func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), nil, "") },
			want:   map[kea.OperationTarget][]mirror.Key{},
		},
		"SubnetMissing": {
			reason: "The hosts of a missing subnet are not read again.",
			listed: content{subnets: []kea.Subnet{subnet2}},
			want:   map[kea.OperationTarget][]mirror.Key{},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(before, inDatabase)
			sc := m.BeginSnapshot("kea1", noon)
			fill(sc, tc.listed, noon)
			if tc.put != nil {
				tc.put(m)
			}
			if diff := cmp.Diff(tc.want, m.PossiblyMissed(sc, false)); diff != "" {
				t.Errorf("%s\nPossiblyMissed(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
	if got := mirror.New(cluster).PossiblyMissed(mirror.New(cluster).BeginSnapshot("kea1", noon), false); got != nil {
		t.Errorf("PossiblyMissed(...) of the first snapshot: %v, want none", got)
	}
}
