// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Priorities of requests.
const (
	// priorityNormal is controller-runtime's default, which new and edited resources have.
	priorityNormal = 0
	// prioritySingle is for a retry, and for a change in Kea that affects few resources.
	prioritySingle = -10
	// priorityMany is for polls, and for a change that affects many resources.
	priorityMany = handler.LowPriority
)

// priorityAtStart returns the priority of a resource that exists when the controller starts. Unfinished work
// does not wait for the rest of the fleet.
func priorityAtStart(k lifecycle.ControllerKind, r lifecycle.Resource) int {
	ready := r.GetCondition(xpv2.TypeReady)
	if meta.WasDeleted(r) || ready.ObservedGeneration != r.GetGeneration() {
		return priorityNormal
	}
	if ready.Status == corev1.ConditionTrue {
		return priorityMany
	}
	if past := k.Past(r); past.Blocked && !past.Waiting {
		// If Kea has restarted too, an earlier turn would let a rival take the place of an owner that has no
		// claim. See lifecycle.Rivals.HasClaim.
		return priorityMany
	}
	return priorityNormal
}

// burst is the number of seconds of the rate limit that an idle queue can save up.
const burst = 10

// reconcileLimit is the rate limit of one kind. It protects the API server and Kea, so the queue
// takes a token for every reconcile, and the scheduler returns the token if the reconcile succeeded
// without writing to either.
type reconcileLimit struct{ *rate.Limiter }

func newReconcileLimit(perSecond int) reconcileLimit {
	return reconcileLimit{rate.NewLimiter(rate.Limit(perSecond), burst*perSecond)}
}

// refund returns one token. A rate.Reservation cannot be canceled after its time has come.
func (l reconcileLimit) refund() { l.ReserveN(time.Now(), -1) }
