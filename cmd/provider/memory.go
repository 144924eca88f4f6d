// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"runtime/debug"
)

// gcPercent is the heap growth, in percent, that triggers garbage collection. Go's default of 100
// would double the memory used by the caches, which need about 5 KB per machine.
const gcPercent = 50

// limitGarbage applies gcPercent unless GOGC is set.
func limitGarbage() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
