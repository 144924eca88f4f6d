// SPDX-License-Identifier: Apache-2.0

package fairqueue

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// TestStopsUnderLoad stops the controller in the middle of its work, some hundred times: it does so when a CRD
// has changed, and when another replica is to take over. A queue that hands out a request while it is shut
// down has hung there, and no new machine got a reservation after that; the test would then not end.
func TestStopsUnderLoad(t *testing.T) {
	const (
		stops    = 200
		workers  = 20
		requests = 1000
	)
	for range stops {
		ctx, stop := context.WithCancel(t.Context())
		c, err := controller.NewUnmanaged("stops-under-load", controller.Options{
			SkipNameValidation:      new(true),
			MaxConcurrentReconciles: workers,
			LogConstructor:          func(*reconcile.Request) logr.Logger { return logr.Discard() },
			NewQueue:                Options{}.New,
			Reconciler: reconcile.Func(func(_ context.Context, r reconcile.Request) (reconcile.Result, error) {
				if r.Name == strconv.Itoa(requests/2) {
					stop()
				}
				return reconcile.Result{RequeueAfter: time.Nanosecond}, nil
			}),
		})
		if err != nil {
			t.Fatal(err)
		}
		err = c.Watch(source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			for i := range requests {
				q.Add(reconcile.Request{NamespacedName: types.NamespacedName{Name: strconv.Itoa(i)}})
			}
			return nil
		}))
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Start(ctx); err != nil {
			t.Fatal(err)
		}
	}
}
