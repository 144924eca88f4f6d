// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"math"
)

// SyncLeases makes the server fetch the leases of its high-availability partner (ha-sync). The
// partner serves no client meanwhile. If the server fails, the partner resumes by itself after the
// client's timeout.
func (c *Client) SyncLeases(ctx context.Context, partner string) error {
	args := map[string]any{"server-name": partner, "max-period": int(math.Ceil(c.timeout.Seconds()))}
	return c.run(ctx, request{Command: "ha-sync", Arguments: args, effect: once}, nil)
}
