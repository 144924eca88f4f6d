// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// fleet is the number of devices in the benchmarks.
const fleet = 50_000

var wide = kea.Subnet{ID: 1, Prefix: netip.MustParsePrefix("10.0.0.0/8")}

func hwOf(n int) kea.Identifier {
	return kea.HWAddress(fmt.Sprintf("00:02:12:%02x:%02x:%02x", n>>16, n>>8&0xff, n&0xff))
}

func ipOf(n int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)})
}

// fleetOf returns marked hosts and their leases.
func fleetOf(n int) content {
	c := content{subnets: []kea.Subnet{wide}}
	for i := range n {
		c.memory = append(c.memory, host(hwOf(i), ipOf(i), ownedBy(ownership.Owner{
			Cluster:  cluster,
			Resource: fmt.Sprintf("tenant-a/vm%05d", i),
		})))
		c.leases = append(c.leases, lease(hwOf(i), ipOf(i), noon))
	}
	return c
}

func fleetQuery(n int) mirror.Query {
	return mirror.Query{Device: hwOf(n), Subnet: subnet(kea.SubnetRef{Prefix: wide.Prefix}), Addresses: []netip.Addr{ipOf(n)}}
}

// BenchmarkSnapshot measures taking a snapshot of an idle fleet from decoded pages, and comparing
// it with the previous snapshot.
func BenchmarkSnapshot(b *testing.B) {
	c := fleetOf(fleet)
	page := pageOf(c.memory)
	m := mirror.New(cluster)
	takeSnapshot(m, c, inMemory, noon)
	at := noon
	b.ReportAllocs()
	for b.Loop() {
		at = at.Add(time.Second)
		if ch := snapshotPage(m, c, page, at); !ch.Empty() {
			b.Fatalf("%+v", ch)
		}
	}
}

// BenchmarkCommit measures only the comparison of two snapshots.
func BenchmarkCommit(b *testing.B) {
	c := fleetOf(fleet)
	m := mirror.New(cluster)
	takeSnapshot(m, c, inMemory, noon)
	b.ReportAllocs()
	b.ResetTimer()
	for n := range b.N {
		b.StopTimer()
		at := noon.Add(time.Duration(n+1) * time.Second)
		sc := m.BeginSnapshot("kea1", at)
		fill(sc, c, at)
		b.StartTimer()
		if ch := m.Commit(sc, inMemory, at); !ch.Empty() {
			b.Fatalf("%+v", ch)
		}
	}
}

// BenchmarkViews measures the query for one device of a fleet.
func BenchmarkViews(b *testing.B) {
	m := mirror.New(cluster)
	takeSnapshot(m, fleetOf(fleet), inMemory, noon)
	names := []string{"kea1"}
	b.ReportAllocs()
	for b.Loop() {
		if v, errs := m.Views(names, fleetQuery(77), noon); len(v) != 1 || v[0].Host == nil || len(v[0].Leases) != 1 {
			b.Fatalf("%+v %v", v, errs)
		}
	}
}
