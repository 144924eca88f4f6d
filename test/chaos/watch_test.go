// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"time"
)

// firstViolation runs a check four times a second until ctx ends, and returns its first error.
func firstViolation(ctx context.Context, check func() error) (first error) {
	tick := time.NewTicker(250 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return first
		case <-tick.C:
			first = cmp.Or(first, check())
		}
	}
}
