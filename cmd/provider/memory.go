// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// The heap growth, in percent, that triggers garbage collection. Go's default of 100 would double
// the memory used by the caches. A low value costs CPU time in proportion to the allocation rate,
// so it applies only while the provider allocates little.
const (
	busyGCPercent = 50
	idleGCPercent = 30
)

// gcTuneInterval is the period over which the allocation rate is measured.
const gcTuneInterval = 10 * time.Second

// limitGarbage applies busyGCPercent unless GOGC is set.
func limitGarbage() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(busyGCPercent)
	}
}

// adaptGarbageLimit switches between the two percentages until ctx is canceled, unless GOGC is set.
func adaptGarbageLimit(ctx context.Context) {
	if os.Getenv("GOGC") == "" {
		tuneGC(ctx, readHeap, func(percent int) { debug.SetGCPercent(percent) })
	}
}

// tuneGC calls set whenever the percentage changes. The provider is busy if it allocates more than
// half of its live heap in one interval. A snapshot of Kea usually allocates less.
func tuneGC(ctx context.Context, read func() (allocated, live uint64), set func(percent int)) {
	current := busyGCPercent
	set(current)
	before, _ := read()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(gcTuneInterval):
		}
		allocated, live := read()
		next := idleGCPercent
		if allocated-before > live/2 {
			next = busyGCPercent
		}
		if next != current {
			set(next)
		}
		before, current = allocated, next
	}
}

// readHeap returns the bytes allocated since the process started, and the size of the live heap.
func readHeap() (allocated, live uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64()
}
