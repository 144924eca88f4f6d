// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"os"
	"runtime/debug"
)

// gcPercent is the heap growth, in percent, that triggers garbage collection. Go's default of 100
// would double the memory used by the caches.
const gcPercent = 50

// LimitGarbage applies gcPercent unless GOGC is set.
func LimitGarbage() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}
