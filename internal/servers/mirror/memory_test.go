// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// largeHosts returns n marked hosts of about 10 kB each. Each round has different identifiers.
func largeHosts(round, n int, subnetID uint32) []kea.Reservation {
	out := make([]kea.Reservation, 0, n)
	for i := range n {
		hw := kea.HWAddress(fmt.Sprintf("02:00:00:%02x:%02x:%02x", round, i>>8, i&0xff))
		r := host(hw, ip(1), ownedBy(me), named(strings.Repeat("x", 10000)))
		r.SubnetID = subnetID
		out = append(out, r)
	}
	return out
}

// TestMemoryOfHostile checks the limit on tombstones. If a server lists different hosts each time,
// every host qualifies for a tombstone, but the mirror keeps no more tombstones than the server ever
// had hosts.
func TestMemoryOfHostile(t *testing.T) {
	const hosts, rounds = 300, 5
	m := mirror.New(cluster)
	for round := range rounds {
		takeSnapshot(m, content{
			subnets: []kea.Subnet{subnet1},
			memory:  largeHosts(round, hosts, subnet1.ID),
		}, inMemory, noon.Add(time.Duration(round)*time.Minute))
	}
	tombstone := 0
	for round := range rounds {
		for _, r := range largeHosts(round, hosts, subnet1.ID) {
			if v := viewOf(t, m, r.Identifier, noon); v.Tombstone != nil {
				tombstone++
			}
		}
	}
	if tombstone == 0 || tombstone > hosts {
		t.Errorf("%d hosts are remembered, want %d at most", tombstone, hosts)
	}
}

// TestMemoryOfMissing checks the limit on the hosts that are kept for temporarily missing subnets.
func TestMemoryOfMissing(t *testing.T) {
	const hosts, rounds = 300, 6
	m := mirror.New(cluster)
	kept := 0
	for round := range rounds {
		sub := kea.Subnet{ID: uint32(round) + 1, Prefix: subnet2.Prefix}
		sub.Prefix, _ = ip(0).Prefix(24 + round)
		takeSnapshot(m, content{
			subnets: []kea.Subnet{sub},
			memory:  largeHosts(round, hosts, sub.ID),
		}, inMemory, noon.Add(time.Duration(round)*time.Second))
	}
	for round := range rounds {
		for _, r := range largeHosts(round, hosts, uint32(round)+1) {
			if m.HasHost(memory, mirror.Key{SubnetID: r.SubnetID, ID: r.Identifier}) {
				kept++
			}
		}
	}
	if kept < hosts || kept > 2*hosts+1 {
		t.Errorf("%d hosts are kept, want %d at most", kept, 2*hosts)
	}
}

// TestManyHolders checks that a view contains at least one holder of an address, and at most 64.
func TestManyHolders(t *testing.T) {
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, memory: largeHosts(0, 500, subnet1.ID)}, inMemory)
	q := queryFor(mac1)
	q.Addresses = []netip.Addr{ip(1)}
	views, _ := m.Views([]string{"kea1"}, q, noon)
	if n := len(views[0].Holders); n == 0 || n > 64 {
		t.Errorf("there are %d holders", n)
	}
}

// TestRepeated checks that a snapshot counts the hosts that are listed more than once.
func TestRepeated(t *testing.T) {
	s := mirror.New(cluster).BeginSnapshot("kea1", noon)
	for range 3 {
		s.AddHosts(kea.TargetMemory, pageOf(largeHosts(0, 10, subnet1.ID)))
	}
	if s.Repeated() != 20 || s.Total() != 10 {
		t.Errorf("got %d repetitions of %d hosts, want 20 of 10", s.Repeated(), s.Total())
	}
	if s.Memory() < 10*10000 || s.Memory() > 10*12000 {
		t.Errorf("got %d bytes, want the size of 10 hosts", s.Memory())
	}
}
