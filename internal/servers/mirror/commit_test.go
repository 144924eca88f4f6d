// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestCommit checks which topics the difference between two snapshots affects.
func TestCommit(t *testing.T) {
	t.Parallel()
	subnets := []kea.Subnet{subnet1}
	both := []kea.Identifier{mac1, mac2}
	cases := map[string]struct {
		reason        string
		before, after content
		settings      func(*mirror.Settings)
		want          changes
	}{
		"Idle": {
			reason: "Two equal snapshots report no changes, though a lease was renewed.",
			before: content{
				subnets: subnets,
				memory:  []kea.Reservation{host(mac1, ip(1), ownedBy(me))},
				leases:  []kea.Lease{lease(mac1, ip(1), noon)},
			},
			after: content{
				subnets: subnets,
				memory:  []kea.Reservation{host(mac1, ip(1), ownedBy(me))},
				leases:  []kea.Lease{lease(mac1, ip(1), noon.Add(time.Minute))},
			},
		},
		"OtherOrder": {
			reason: "The order of a listing does not matter.",
			before: content{
				subnets: subnets,
				memory:  []kea.Reservation{host(mac1, ip(1)), host(mac2, ip(2))},
				leases:  []kea.Lease{lease(mac1, ip(1), noon), lease(mac2, ip(2), noon)},
			},
			after: content{
				subnets: subnets,
				memory:  []kea.Reservation{host(mac2, ip(2)), host(mac1, ip(1))},
				leases:  []kea.Lease{lease(mac2, ip(2), noon), lease(mac1, ip(1), noon)},
			},
		},
		"Added": {
			reason: "A new host changes the topics of its device and its address.",
			before: content{subnets: subnets},
			after:  content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1))}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"Gone": {
			reason: "A removed host changes only the topics of its own device and address.",
			before: content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1)), host(mac2, ip(2))}},
			after:  content{subnets: subnets, memory: []kea.Reservation{host(mac2, ip(2))}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"Moved": {
			reason: "A host's new address changes the topics of the device and of both addresses.",
			before: content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1))}},
			after:  content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(2))}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1), ip(2)),
		},
		"Field": {
			reason: "A host's new hostname changes the topics of its device and its address.",
			before: content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1))}},
			after:  content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1), named("a"))}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"WithoutAddress": {
			reason: "A new host without an address changes only its device's topic.",
			before: content{subnets: subnets},
			after:  content{subnets: subnets, memory: []kea.Reservation{{SubnetID: 1, Identifier: mac1}}},
			want:   enqueued([]kea.Identifier{mac1}),
		},
		"LeaseAdded": {
			reason: "A new lease changes the topics of its device and its address.",
			before: content{subnets: subnets},
			after:  content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"LeaseGone": {
			reason: "A removed lease changes the topics of its device and its address.",
			before: content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			after:  content{subnets: subnets},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"LeaseOver": {
			reason: "An expired lease that Kea still lists changes the topics of its device and its address.",
			before: content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			after: content{
				subnets: subnets,
				leases:  []kea.Lease{lease(mac1, ip(1), noon, func(l *kea.Lease) { l.ValidLifetime = time.Second })},
			},
			want: enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"LeasePassedOn": {
			reason: "A lease that passes to another device changes the topics of both devices and the address.",
			before: content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			after:  content{subnets: subnets, leases: []kea.Lease{lease(mac2, ip(1), noon)}},
			want:   enqueued(both, ip(1)),
		},
		"LeaseDeclined": {
			reason: "A declined lease changes the topics of its former device and its address.",
			before: content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			after:  content{subnets: subnets, leases: []kea.Lease{lease(kea.Identifier{}, ip(1), noon, state(kea.LeaseStateDeclined))}},
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"LeaseReclaimed": {
			reason: "Reclaimed and released leases change no topic.",
			before: content{subnets: subnets},
			after: content{
				subnets: subnets,
				leases: []kea.Lease{
					lease(mac1, ip(1), noon, state(kea.LeaseStateExpiredReclaimed)), lease(mac2, ip(2), noon, state(kea.LeaseStateReleased)),
				},
			},
		},
		"SubnetAdded": {
			reason: "A new subnet changes the topics of its ID and its prefix.",
			before: content{subnets: subnets},
			after:  content{subnets: []kea.Subnet{subnet1, subnet2}},
			want:   changes{Subnets: []string{"2:10.2.0.0/24"}},
		},
		"SubnetMissing": {
			reason: "A subnet that has just disappeared from the listing changes no topic yet.",
			before: content{subnets: []kea.Subnet{subnet1, subnet2}, memory: []kea.Reservation{host(mac1, ip(1), ownedBy(me))}},
			after:  content{subnets: []kea.Subnet{subnet2}},
		},
		"Subnets": {
			reason: "A change of a subnet's reservation configuration changes the subnet's topics.",
			before: content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1))}},
			after:  content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1))}},
			settings: func(s *mirror.Settings) {
				s.Subnets = map[uint32]kea.ConfiguredSubnet{1: {Prefix: subnet1.Prefix, ReservationsInSubnet: true}}
			},
			want: changes{Subnets: []string{"1:10.1.0.0/24"}},
		},
		"LeasesUnknown": {
			reason:   "Losing the lease hook library changes the subnet's topics, not the topics of its leases.",
			before:   content{subnets: subnets, leases: []kea.Lease{lease(mac1, ip(1), noon)}},
			after:    content{subnets: subnets},
			settings: func(s *mirror.Settings) { s.LeasesKnown = false },
			want:     changes{Subnets: []string{"1:10.1.0.0/24"}},
		},
		"SubnetsUnknown": {
			reason:   "Losing the subnet hook library affects every resource, because any subnet-id may exist.",
			before:   content{subnets: subnets},
			after:    content{},
			settings: func(s *mirror.Settings) { s.SubnetsKnown = false },
			want:     changes{Everything: true},
		},
		"Primary": {
			reason: "A change of the primary store changes the subnet's topics and the server status.",
			before: content{subnets: subnets},
			after:  content{subnets: subnets},
			settings: func(s *mirror.Settings) {
				s.Primary = kea.TargetDatabase
				s.Database = true
			},
			want: changes{Subnets: []string{"1:10.1.0.0/24"}, Servers: true},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := mirror.New(cluster)
			settings := inMemory
			if first := takeSnapshot(m, tc.before, settings, noon); !first.Empty() {
				t.Errorf("Commit(...) of the first snapshot: %+v, want no changes", first)
			}
			if tc.settings != nil {
				tc.settings(&settings)
			}
			checkChanges(t, tc.reason, tc.want, takeSnapshot(m, tc.after, settings, noon.Add(30*time.Second)))
			if again := takeSnapshot(m, tc.after, settings, noon.Add(40*time.Second)); !again.Empty() {
				t.Errorf("Commit(...) of the same snapshot again: %+v, want no changes", again)
			}
			if diff := cmp.Diff(settings, m.Settings("kea1"), equate()); diff != "" {
				t.Errorf("Settings(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// TestCommitPlaces checks that the memory and the database of a server are compared separately.
func TestCommitPlaces(t *testing.T) {
	t.Parallel()
	subnets := []kea.Subnet{subnet1}
	before := content{
		subnets:  subnets,
		memory:   []kea.Reservation{host(mac1, ip(1), ownedBy(me))},
		database: []kea.Reservation{host(mac1, ip(1), ownedBy(me)), host(mac2, ip(2), ownedBy(me))},
	}
	cases := map[string]struct {
		reason     string
		after      content
		settings   mirror.Settings
		want       changes
		tombstones map[kea.Identifier]bool
	}{
		"GoneInOne": {
			reason:     "A host that remains in the other store gets no tombstone.",
			settings:   inDatabase,
			after:      content{subnets: subnets, database: before.database},
			want:       enqueued([]kea.Identifier{mac1}, ip(1)),
			tombstones: map[kea.Identifier]bool{mac1: false, mac2: false},
		},
		"GoneInBoth": {
			reason:     "A host that disappears from both stores gets a tombstone.",
			settings:   inDatabase,
			after:      content{subnets: subnets},
			want:       enqueued([]kea.Identifier{mac1, mac2}, ip(1), ip(2)),
			tombstones: map[kea.Identifier]bool{mac1: true, mac2: true},
		},
		"NoDatabase": {
			reason:   "When the database is removed, a host that was only in the database gets a tombstone.",
			settings: inMemory,
			after:    content{subnets: subnets, memory: before.memory},
			want: changes{
				Subnets:   []string{"1:10.1.0.0/24"},
				Servers:   true,
				Devices:   enqueued([]kea.Identifier{mac1, mac2}).Devices,
				Addresses: enqueued(nil, ip(1), ip(2)).Addresses,
			},
			tombstones: map[kea.Identifier]bool{mac1: false, mac2: true},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(before, inDatabase)
			checkChanges(t, tc.reason, tc.want, takeSnapshot(m, tc.after, tc.settings, noon.Add(time.Minute)))
			for hw, want := range tc.tombstones {
				if v := viewOf(t, m, hw, noon); (v.Tombstone != nil) != want {
					t.Errorf("%s\nViews(...) of %s: tombstone: %+v, want one: %t", tc.reason, hw, v.Tombstone, want)
				}
			}
		})
	}
}

// TestCommitSingleReads covers reads of single hosts during a snapshot that may already have read
// those hosts.
func TestCommitSingleReads(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason string
		listed []kea.Reservation
		put    func(*mirror.Mirror)
		want   string
		next   changes
	}{
		"Added": {
			reason: "A host that was added during the snapshot is kept, although the snapshot lacks it.",
			put:    func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), new(host(mac1, ip(9))), "ns/a") },
			want:   "10.1.0.9",
		},
		"Updated": {
			reason: "A host that was updated during the snapshot keeps the updated value.",
			listed: []kea.Reservation{host(mac1, ip(1))},
			put:    func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), new(host(mac1, ip(9))), "ns/a") },
			want:   "10.1.0.9",
		},
		"Removed": {
			reason: "A removed host stays absent, though the snapshot has it.",
			listed: []kea.Reservation{host(mac1, ip(1))},
			put:    func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), nil, "ns/a") },
			want:   "none",
		},
		"HolderFound": {
			reason: "A host that was read by address during the snapshot keeps the value that was read.",
			listed: []kea.Reservation{host(mac1, ip(1))},
			put: func(m *mirror.Mirror) {
				m.PutHolders(memory, 1, ip(9), []kea.Reservation{host(mac1, ip(9))})
			},
			want: "10.1.0.9",
		},
		"Unconfirmed": {
			reason: "A snapshot may have read a host before or after a write in progress, so the known host is kept.",
			listed: nil,
			put:    func(m *mirror.Mirror) { m.SetUnconfirmed(memory, key(mac1), new(host(mac1, ip(1)))) },
			want:   "10.1.0.1",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1))}}, inMemory)
			sc := m.BeginSnapshot("kea1", noon.Add(time.Minute))
			fill(sc, content{subnets: []kea.Subnet{subnet1}, memory: tc.listed}, noon.Add(time.Minute))
			tc.put(m)
			checkChanges(t, tc.reason, changes{}, m.Commit(sc, inMemory, noon.Add(time.Minute)))
			got := "none"
			if v := viewOf(t, m, mac1, noon); v.Host != nil {
				got = v.Host.IPAddress.String()
			}
			if got != tc.want {
				t.Errorf("%s\nViews(...): %s, want %s", tc.reason, got, tc.want)
			}
		})
	}
}

// TestAbandon checks that the content of a failed snapshot is discarded, and that single reads are
// kept.
func TestAbandon(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1))}}, inMemory)
	sc := m.BeginSnapshot("kea1", noon.Add(time.Minute))
	fill(sc, content{}, noon.Add(time.Minute))
	m.PutHost(memory, key(mac2), new(host(mac2, ip(2))), "ns/a")
	m.Abandon(sc)
	for hw, want := range map[kea.Identifier]string{mac1: "10.1.0.1", mac2: "10.1.0.2"} {
		if v := viewOf(t, m, hw, noon); v.Host == nil || v.Host.IPAddress.String() != want {
			t.Errorf("Views(...) of %s: %+v, want %s", hw, v.Host, want)
		}
	}
	if got := m.LastSnapshot("kea1"); !got.Equal(noon) {
		t.Errorf("LastSnapshot(...): %s, want the time of the previous snapshot, %s", got, noon)
	}
	// The next snapshot overrides a read that preceded it.
	checkChanges(t, "The next snapshot is compared with the previous snapshot and the single reads.", enqueued([]kea.Identifier{mac2}, ip(2)),
		takeSnapshot(m, content{
			subnets: []kea.Subnet{subnet1},
			memory:  []kea.Reservation{host(mac1, ip(1))},
		}, inMemory, noon.Add(2*time.Minute)))
}
