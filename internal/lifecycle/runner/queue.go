// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/handler"
)

// Priorities of requests. New and edited resources have controller-runtime's default of 0.
const (
	// prioritySingle is for a retry, and for a change in Kea that affects few resources.
	prioritySingle = -10
	// priorityMany is for polls, and for a change that affects many resources. controller-runtime
	// uses the same priority for the resources that exist at startup.
	priorityMany = handler.LowPriority
)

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
