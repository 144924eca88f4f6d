// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/synctest"
)

func TestReleaseWhenQuiet(t *testing.T) {
	const mb = 1 << 20
	cases := map[string]struct {
		after heapUsage
		want  bool
	}{
		"QuietAfterBurst": {heapUsage{allocated: 1 * mb, live: 50 * mb, held: 75 * mb}, true},
		"Busy":            {heapUsage{allocated: 20 * mb, live: 50 * mb, held: 75 * mb}, false},
		"LittleUnused":    {heapUsage{allocated: 1 * mb, live: 50 * mb, held: 60 * mb}, false},
		"LargeHeap":       {heapUsage{allocated: 1 * mb, live: 500 * mb, held: 525 * mb}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), quietInterval*3/2)
				defer cancel()
				usage := heapUsage{}
				released := false
				read := func() (now heapUsage) {
					now = usage
					usage = tc.after
					return now
				}
				releaseWhenQuiet(ctx, read, func() { released = true })
				if released != tc.want {
					t.Errorf("released: got %t, want %t", released, tc.want)
				}
			})
		})
	}
}

// TestReadHeap checks that the runtime's metrics include garbage until the memory is released.
func TestReadHeap(t *testing.T) {
	const size = 8 * minRelease
	before := readHeap()
	garbage := make([]byte, size)
	with := readHeap()
	runtime.KeepAlive(garbage)
	debug.FreeOSMemory()
	if after := readHeap(); with.allocated < before.allocated+size || after.held > with.held-size/2 {
		t.Errorf("before an allocation of %d bytes: %+v; after it: %+v; after the release: %+v", size, before, with, after)
	}
}
