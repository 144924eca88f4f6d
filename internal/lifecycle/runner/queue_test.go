// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func available(r *testResource) {
	r.SetConditions(xpv2.Available().WithObservedGeneration(r.Generation))
}
func edited(r *testResource) { r.Generation++ }

func notReady(reason xpv2.ConditionReason) func(*testResource) {
	return func(r *testResource) {
		r.SetConditions(xpv2.Condition{
			Type:               xpv2.TypeReady,
			Status:             corev1.ConditionFalse,
			Reason:             reason,
			ObservedGeneration: r.Generation,
		})
	}
}

// newFleet returns resources in a namespace that are named 0, 1 and so on.
func newFleet(namespace string, size int, changes ...func(*testResource)) (fleet []*testResource) {
	for i := range size {
		r := newResource(changes...)
		r.Namespace = namespace
		r.Name = strconv.Itoa(i)
		fleet = append(fleet, r)
	}
	return fleet
}

// orderAtStart starts a controller with one worker, and returns the order in which it reconciles an initial list.
func orderAtStart(t *testing.T, list []*testResource) (order []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		reconciled := make(chan string, len(list))
		record := reconcile.Func(func(_ context.Context, req reconcile.Request) (reconcile.Result, error) {
			reconciled <- req.String()
			return reconcile.Result{}, nil
		})
		c := newFixture(t, &fakeExternal{}, config()).r.kindController
		c.limit = newReconcileLimit(len(list))
		mgr := runningManager{t: t, list: list}
		if err := c.addController(mgr, 1, record, &stateRecorder{}, newRestoreLoop(c, Options{}, lifecycle.Env{})); err != nil {
			t.Fatal(err)
		}
		for range list {
			order = append(order, <-reconciled)
		}
	})
	return order
}

// TestOrderAtStart checks which resources overtake the Ready resources that precede them in the initial list.
func TestOrderAtStart(t *testing.T) {
	overtakes := []string{"ns/0", "ns/a", "ns/1", "ns/2"} // The priorities take turns.
	waits := []string{"ns/0", "ns/1", "ns/2", "ns/a"}
	rival := notReady(v1alpha1.ReasonAddressConflict)
	for name, tc := range map[string]struct {
		resource *testResource
		want     []string
	}{
		"New":           {newResource(), overtakes},
		"Creating":      {newResource(notReady(xpv2.ReasonCreating)), overtakes},
		"AwaitingLease": {newResource(notReady(v1alpha1.ReasonAwaitingLease)), overtakes},
		"Edited":        {newResource(available, edited), overtakes},
		"Deleted":       {newResource(available, deleted), overtakes},
		"Ready":         {newResource(available), waits},
		"Rival":         {newResource(rival), waits},
		"EditedRival":   {newResource(rival, edited), overtakes},
		"DeletedRival":  {newResource(rival, deleted), overtakes},
	} {
		t.Run(name, func(t *testing.T) {
			list := append(newFleet("ns", 3, available), tc.resource)
			if diff := cmp.Diff(tc.want, orderAtStart(t, list)); diff != "" {
				t.Errorf("order: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestWaitingTenantAtStart checks that thousands of waiting resources delay neither the new resource nor the Ready
// resources of another namespace.
func TestWaitingTenantAtStart(t *testing.T) {
	list := newFleet("busy", 3000, notReady(v1alpha1.ReasonAwaitingLease))
	list = append(list, newFleet("ns", 2, available)...)
	list = append(list, newResource())
	want := []string{"busy/0", "ns/0", "ns/a", "ns/1", "busy/1"}
	if diff := cmp.Diff(want, orderAtStart(t, list)[:len(want)]); diff != "" {
		t.Errorf("order: -want, +got:\n%s", diff)
	}
}

// TestPriorityOfRequeue checks that a poll has the low priority, and that a resource keeps its priority while it
// waits for the first reconcile of its provider configuration.
func TestPriorityOfRequeue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newFixture(t, &fakeExternal{ready: xpv2.Available()}, newResource(withFinalizer, seenInKea), config())
		if diff := cmp.Diff(new(priorityMany), p.mustReconcile(t).Priority); diff != "" {
			t.Errorf("priority of the poll: -want, +got:\n%s", diff)
		}
		p.sets.Close(connection.DefaultRef)
		if got := p.mustReconcile(t); got.RequeueAfter != startWait || got.Priority != nil {
			t.Errorf("the result is %+v, want a delay of %s and no new priority", got, startWait)
		}
	})
}
