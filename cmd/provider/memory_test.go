// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
)

func TestTuneGC(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		// The live heap is 100 bytes. The provider starts, is idle, takes a snapshot, and is busy.
		totals := []uint64{0, 900, 901, 931, 1500}
		read := func() (allocated, live uint64) {
			allocated, totals = totals[0], totals[1:]
			if len(totals) == 0 {
				cancel()
			}
			return allocated, 100
		}
		var got []int
		tuneGC(ctx, read, func(percent int) { got = append(got, percent) })
		if want := []int{busyGCPercent, idleGCPercent, busyGCPercent}; !slices.Equal(got, want) {
			t.Errorf("percentages: got %v, want %v", got, want)
		}
	})
}
