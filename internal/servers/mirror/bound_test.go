// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"runtime"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// heapInUse returns how many bytes are in use.
func heapInUse() int {
	runtime.GC()
	runtime.GC()
	var s runtime.MemStats
	runtime.ReadMemStats(&s)
	return int(s.HeapAlloc)
}

// bytesPerObject returns the heap that a mirror retains for each of n hosts or leases.
func bytesPerObject(c *content, n int) int {
	before := heapInUse()
	m := mirror.New(cluster)
	takeSnapshot(m, *c, inMemory, noon)
	after := heapInUse()
	runtime.KeepAlive(m)
	runtime.KeepAlive(c)
	return (after - before) / n
}

// TestMemoryPerHost checks that a marked host takes no more memory than snapshot/limits.go assumes,
// and that Host.Memory estimates the size within a factor of two.
func TestMemoryPerHost(t *testing.T) {
	const n, limit = 20_000, 470
	hosts := fleetOf(n)
	hosts.leases = nil
	got := bytesPerObject(&hosts, n)
	counted := pageOf(hosts.memory[:1])[0]
	inRange := got <= limit && got >= limit/4
	estimateIsClose := got <= 2*counted.Memory() && counted.Memory() <= 2*got
	if !inRange || !estimateIsClose {
		t.Errorf("a host takes %d bytes, and %d are counted for it, want %d at most", got, counted.Memory(), limit)
	}
	t.Logf("%d bytes", got)
}

// TestMemoryPerLease checks that a lease takes no more memory than snapshot/limits.go assumes.
func TestMemoryPerLease(t *testing.T) {
	const n, limit = 20_000, 400
	leases := fleetOf(n)
	leases.memory = nil
	got := bytesPerObject(&leases, n)
	if got > limit || got < limit/4 {
		t.Errorf("a lease takes %d bytes, want %d at most", got, limit)
	}
	t.Logf("%d bytes", got)
}

// TestIdleAllocations checks that a snapshot without changes allocates nothing for a host, and only
// an index entry for a lease. A view costs the same whatever the size of the fleet.
func TestIdleAllocations(t *testing.T) {
	const n, perSnapshot, perView = 2000, 2000 + 200, 60
	c := fleetOf(n)
	page := pageOf(c.memory)
	m := mirror.New(cluster)
	takeSnapshot(m, c, inMemory, noon)
	at := noon
	got := testing.AllocsPerRun(5, func() {
		at = at.Add(time.Second)
		if changes := snapshotPage(m, c, page, at); !changes.Empty() {
			t.Errorf("Commit(...): %+v, want no changes", changes)
		}
	})
	if got > perSnapshot {
		t.Errorf("a snapshot of %d hosts that changes nothing allocates %.0f times, want %d at most", n, got, perSnapshot)
	}
	names := []string{"kea1"}
	got = testing.AllocsPerRun(100, func() { m.Views(names, fleetQuery(77), noon) })
	if got > perView {
		t.Errorf("a view allocates %.0f times, want %d at most", got, perView)
	}
}
