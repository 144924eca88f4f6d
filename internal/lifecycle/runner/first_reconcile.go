// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const (
	// headStart is how long a new resource waits for a lookup in Kea, such as its device's lease. Most
	// resources then become Ready in their first reconcile, without an intermediate status write.
	// Resources that are created together share one lookup.
	headStart = 500 * time.Millisecond

	// In a mass creation, the statuses that only report a wait are about statusGap apart. A machine that boots before
	// its turn saves two of six API writes.
	statusGap = 100 * time.Millisecond
	// maxGapInNamespace limits the effect of other namespaces. The first resource of a namespace does not wait at all.
	maxGapInNamespace = time.Minute
	maxStatusDelay    = 20 * time.Minute
)

// untilFirstReconcile returns how long a new resource waits unless a change in Kea or an edit enqueues it.
func (c *kindController) untilFirstReconcile(ctx context.Context, r lifecycle.Resource) time.Duration {
	k, expects := c.kind.(lifecycle.Expecter)
	if !expects {
		return 0
	}
	scope, ok := c.scopeNow(ctx, r)
	if !ok {
		return 0
	}
	switch started, onlyWaits := k.Expect(r, scope); {
	case !started:
		return 0
	case onlyWaits:
		return headStart + c.unreported.add(client.ObjectKeyFromObject(r))
	default:
		return headStart
	}
}

// unreportedWaits contains the new resources that have not reported their wait yet.
type unreportedWaits struct {
	mu        sync.Mutex // guards the fields below
	resources map[types.NamespacedName]bool
	// added counts the resources of each namespace since resources was last empty.
	added map[string]int
}

// add adds a resource, and returns the time until its turn.
func (u *unreportedWaits) add(name types.NamespacedName) time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.resources == nil {
		u.resources = map[types.NamespacedName]bool{}
		u.added = map[string]int{}
	}
	afterAll := time.Duration(len(u.resources)) * statusGap
	afterNamespace := time.Duration(u.added[name.Namespace]) * maxGapInNamespace
	u.resources[name] = true
	u.added[name.Namespace]++
	return min(afterAll, afterNamespace, maxStatusDelay)
}

// remove records that a resource is being reconciled.
func (u *unreportedWaits) remove(name types.NamespacedName) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.resources, name)
	if len(u.resources) == 0 {
		u.resources = nil
		u.added = nil
	}
}
