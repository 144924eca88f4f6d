// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestPutHost(t *testing.T) {
	t.Parallel()
	const cause = "ns/writer"
	caused := func(devices []kea.Identifier, addresses ...netip.Addr) changes {
		c := enqueued(devices, addresses...)
		for hw := range c.Devices {
			c.Devices[hw] = cause
		}
		for a := range c.Addresses {
			c.Addresses[a] = cause
		}
		return c
	}
	mine := func(change ...func(*kea.Reservation)) *kea.Reservation {
		return new(host(mac1, ip(1), append([]func(*kea.Reservation){ownedBy(me)}, change...)...))
	}
	cases := map[string]struct {
		reason    string
		known     *kea.Reservation
		read      *kea.Reservation
		cause     string
		want      changes
		tombstone bool
	}{
		"Same": {reason: "A read that matches the mirror changes no topic.", known: mine(), read: mine()},
		"Found": {
			reason: "A new host that a resource reads changes the topic of its address.",
			read:   mine(),
			cause:  cause,
			want:   caused(nil, ip(1)),
		},
		"Field": {
			reason: "A new hostname changes the address's topic, because the conflict message of another resource names the hostname.",
			known:  mine(),
			read:   mine(named("a")),
			cause:  cause,
			want:   caused(nil, ip(1)),
		},
		"Moved": {
			reason: "A host's new address changes the topics of both addresses.",
			known:  mine(),
			read:   new(host(mac1, ip(2), ownedBy(me))),
			cause:  cause,
			want:   caused(nil, ip(1), ip(2)),
		},
		"TakenOver": {
			reason: "A change of owner changes the device's topic.",
			known:  mine(),
			read:   new(host(mac1, ip(1), ownedBy(other))),
			cause:  cause,
			want:   caused([]kea.Identifier{mac1}, ip(1)),
		},
		"Adopted": {
			reason: "The adoption of an unmarked host changes the device's topic.",
			known:  new(host(mac1, ip(1))),
			read:   mine(),
			cause:  cause,
			want:   caused([]kea.Identifier{mac1}, ip(1)),
		},
		"Removed": {
			reason: "A host that a resource removed changes its device and address topics, and gets no tombstone.",
			known:  mine(),
			cause:  cause,
			want:   caused([]kea.Identifier{mac1}, ip(1)),
		},
		"Gone": {
			reason:    "A host that disappears without a cause gets a tombstone.",
			known:     mine(),
			want:      enqueued([]kea.Identifier{mac1}, ip(1)),
			tombstone: true,
		},
		"GoneUnmarked": {
			reason: "A host without a marker gets no tombstone.",
			known:  new(host(mac1, ip(1))),
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"GoneAbroad": {
			reason: "A host of another cluster gets no tombstone.",
			known:  new(host(mac1, ip(1), ownedBy(otherCluster))),
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"NeverThere": {reason: "A host that never existed gets no tombstone.", want: changes{}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := content{subnets: []kea.Subnet{subnet1}}
			if tc.known != nil {
				c.memory = []kea.Reservation{*tc.known}
			}
			m := withSnapshot(c, inMemory)
			checkChanges(t, tc.reason, tc.want, m.PutHost(memory, key(mac1), tc.read, tc.cause))
			v := viewOf(t, m, mac1, noon)
			if diff := cmp.Diff(tc.read, v.Host, equate()); diff != "" {
				t.Errorf("%s\nViews(...): -want, +got:\n%s", tc.reason, diff)
			}
			if (v.Tombstone != nil) != tc.tombstone {
				t.Errorf("%s\nViews(...): tombstone: %+v, want one: %t", tc.reason, v.Tombstone, tc.tombstone)
			}
			after := content{subnets: c.subnets}
			if tc.read != nil {
				after.memory = []kea.Reservation{*tc.read}
			}
			if next := takeSnapshot(m, after, inMemory, noon.Add(time.Minute)); !next.Empty() {
				t.Errorf("%s\nCommit(...): %+v, want no changes, as the read has reported them", tc.reason, next)
			}
		})
	}
	if got := mirror.New(cluster).PutHost(memory, key(mac1), mine(), ""); !got.Empty() {
		t.Errorf("PutHost(...) before the first snapshot: %+v, want no changes", got)
	}
}

func TestPutHolders(t *testing.T) {
	t.Parallel()
	client := kea.Reservation{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AA"}, IPAddress: ip(1)}
	cases := map[string]struct {
		reason  string
		known   []kea.Reservation
		found   []kea.Reservation
		want    changes
		holders []string
		next    content
		later   changes
	}{
		"Same": {
			reason:  "A read that matches the mirror changes no topic.",
			known:   []kea.Reservation{host(mac1, ip(1))},
			found:   []kea.Reservation{host(mac1, ip(1))},
			holders: []string{mac1.Value},
			next:    content{memory: []kea.Reservation{host(mac1, ip(1))}},
		},
		"Found": {
			reason:  "A new host changes the topics of its device and its address.",
			found:   []kea.Reservation{host(mac1, ip(1))},
			holders: []string{mac1.Value},
			want:    enqueued([]kea.Identifier{mac1}, ip(1)),
			next:    content{memory: []kea.Reservation{host(mac1, ip(1))}},
		},
		"Moved": {
			reason:  "A host that has moved to the address also changes the topic of its former address.",
			known:   []kea.Reservation{host(mac1, ip(2))},
			found:   []kea.Reservation{host(mac1, ip(1))},
			holders: []string{mac1.Value},
			want:    enqueued([]kea.Identifier{mac1}, ip(1), ip(2)),
			next:    content{memory: []kea.Reservation{host(mac1, ip(1))}},
		},
		"MovedAway": {
			reason: "The next snapshot finds the new address of a host that has moved.",
			known:  []kea.Reservation{host(mac1, ip(1))},
			next:   content{memory: []kea.Reservation{host(mac1, ip(2))}},
			later:  enqueued([]kea.Identifier{mac1}, ip(1), ip(2)),
		},
		"Gone": {
			reason: "A host that no longer has the address is reported as removed only by the next snapshot.",
			known:  []kea.Reservation{host(mac1, ip(1))},
			later:  enqueued([]kea.Identifier{mac1}, ip(1)),
		},
		"Two": {
			reason:  "Kea can have two hosts with one address (ip-reservations-unique false).",
			known:   []kea.Reservation{host(mac1, ip(1))},
			found:   []kea.Reservation{host(mac1, ip(1)), client},
			holders: []string{mac1.Value, "01AA"},
			want:    enqueued([]kea.Identifier{client.Identifier}, ip(1)),
			next:    content{memory: []kea.Reservation{host(mac1, ip(1)), client}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: tc.known}, inMemory)
			checkChanges(t, tc.reason, tc.want, m.PutHolders(memory, 1, ip(1), tc.found))
			q := queryFor(mac3)
			q.Addresses = []netip.Addr{ip(1)}
			views, _ := m.Views([]string{"kea1"}, q, noon)
			var holders []string
			for _, r := range views[0].Holders {
				holders = append(holders, r.Identifier.Value)
			}
			if diff := cmp.Diff(tc.holders, holders); diff != "" {
				t.Errorf("%s\nViews(...): holders: -want, +got:\n%s", tc.reason, diff)
			}
			tc.next.subnets = []kea.Subnet{subnet1}
			checkChanges(t, tc.reason, tc.later, takeSnapshot(m, tc.next, inMemory, noon.Add(time.Minute)))
		})
	}
	if got := mirror.New(cluster).PutHolders(memory, 1, ip(1), []kea.Reservation{client}); !got.Empty() {
		t.Errorf("PutHolders(...) before the first snapshot: %+v, want no changes", got)
	}
}

// TestHoldersLeft checks that removing one of several hosts with the same address leaves the other
// hosts as its holders.
func TestHoldersLeft(t *testing.T) {
	t.Parallel()
	all := []kea.Identifier{mac1, mac2, kea.HWAddress("00:00:00:00:00:04")}
	for n := 1; n <= len(all); n++ {
		for gone := range n {
			t.Run(fmt.Sprintf("%dOf%d", gone+1, n), func(t *testing.T) {
				var known []kea.Reservation
				var want []kea.Identifier
				for i, hw := range all[:n] {
					known = append(known, host(hw, ip(1)))
					if i != gone {
						want = append(want, hw)
					}
				}
				m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: known}, inMemory)
				m.PutHost(memory, key(all[gone]), nil, "")
				q := queryFor(mac3)
				q.Addresses = []netip.Addr{ip(1)}
				views, _ := m.Views([]string{"kea1"}, q, noon)
				var got []kea.Identifier
				for _, r := range views[0].Holders {
					got = append(got, r.Identifier)
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("Views(...): holders: -want, +got:\n%s", diff)
				}
			})
		}
	}
}

// TestCanary checks the choice of a second host whose presence proves that a store is available.
func TestCanary(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, database: []kea.Reservation{host(mac1, ip(1))}}, inDatabase)
	if k, ok := m.Canary(database, key(mac2)); !ok || k != key(mac1) {
		t.Errorf("Canary(...): %v, %t, want %v", k, ok, key(mac1))
	}
	if k, ok := m.Canary(database, key(mac1)); ok {
		t.Errorf("Canary(...): %v, want none, because the store has no other host", k)
	}
	if k, ok := m.Canary(memory, key(mac2)); ok {
		t.Errorf("Canary(...): %v, want none in memory", k)
	}
	sc := m.BeginSnapshot("kea1", noon)
	fill(sc, content{database: []kea.Reservation{
		host(mac2, ip(2)),
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AA"}},
	}}, noon)
	inDB := sc.Count(kea.TargetDatabase)
	inMem := sc.Count(kea.TargetMemory)
	if inDB != 2 || inMem != 0 {
		t.Errorf("Count(...): %d in the database and %d in memory, want 2 and 0", inDB, inMem)
	}
}
