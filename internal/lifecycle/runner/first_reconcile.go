// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"time"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// headStart is how long a new resource waits for a lookup in Kea, such as its device's lease. Most
// resources then become Ready in their first reconcile, without an intermediate status write.
// Resources that are created together share one lookup.
const headStart = 500 * time.Millisecond

// untilFirstReconcile returns how long a new resource waits unless a change in Kea or an edit enqueues it.
func (c *kindController) untilFirstReconcile(ctx context.Context, r lifecycle.Resource) time.Duration {
	k, expects := c.kind.(lifecycle.Expecter)
	if !expects {
		return 0
	}
	if scope, ok := c.scopeNow(ctx, r); ok && k.Expect(r, scope) {
		return headStart
	}
	return 0
}
