// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// releaseUnusedMemory returns memory to the operating system after each burst of work, until ctx is
// canceled. Go would keep that memory for the next burst. It does nothing if GOGC is set.
func releaseUnusedMemory(ctx context.Context) {
	if os.Getenv("GOGC") == "" {
		releaseWhenQuiet(ctx, readHeap, debug.FreeOSMemory)
	}
}

const (
	// quietInterval is the period over which the allocation rate is measured.
	quietInterval = 10 * time.Second
	// minRelease is the smallest number of bytes that is worth a garbage collection.
	minRelease = 16 << 20
)

// releaseWhenQuiet calls release after an interval with few allocations, if the unused memory exceeds
// minRelease and 10% of the live heap. A release costs CPU time in proportion to the live heap.
func releaseWhenQuiet(ctx context.Context, read func() heapUsage, release func()) {
	before := read()
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(quietInterval):
		}
		now := read()
		worthwhile := max(minRelease, now.live/10)
		isQuiet := now.allocated-before.allocated < worthwhile/4
		hasUnusedMemory := now.held > now.live+worthwhile
		if isQuiet && hasUnusedMemory {
			release()
		}
		before = now
	}
}

// heapUsage contains sizes in bytes.
type heapUsage struct {
	// allocated is the total of all allocations since the process started.
	allocated uint64
	// live is the size of the objects that the last garbage collection kept. held also includes
	// garbage, and free memory that has not been returned to the operating system.
	live, held uint64
}

func readHeap() heapUsage {
	read := func(name string) uint64 {
		sample := []metrics.Sample{{Name: name}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	return heapUsage{
		allocated: read("/gc/heap/allocs:bytes"),
		live:      read("/gc/heap/live:bytes"),
		held:      read("/memory/classes/heap/objects:bytes") + read("/memory/classes/heap/free:bytes"),
	}
}
