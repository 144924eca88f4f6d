// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
)

// layoutsPerSnapshot limits the number of subnets whose pools a snapshot reads individually.
const layoutsPerSnapshot = 100

// readLayouts keeps the pools in the mirror current for the address usage. It reads the layouts that
// are outdated. It sends no command while the subnets stay the same.
func (r *Reader) readLayouts(ctx context.Context) {
	ids := r.mirror.OutdatedLayouts(r.name)
	for _, id := range ids[:min(len(ids), layoutsPerSnapshot)] {
		if r.AskLayout(ctx, id) != nil {
			return // The usage is only informational, and the next snapshot tries again.
		}
	}
}
