// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
)

// TestRemoveAsRead checks that a duplicate KeaReservation is not deleted if it acquired the address
// after it was read.
func TestRemoveAsRead(t *testing.T) {
	t.Parallel()
	kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(Reservation(Machine("vm", []string{MAC1}), At("10.0.0.0/24"), MAC1)).Build()
	r := &reconciler{kube: kube, log: logging.NewNopLogger()}
	list := &v1alpha1.KeaReservationList{}
	if err := kube.List(t.Context(), list); err != nil || len(list.Items) != 1 {
		t.Fatalf("there are %d: %v", len(list.Items), err)
	}
	read := list.Items[0].DeepCopy()
	now := list.Items[0].DeepCopy()
	now.Spec.ForProvider.IPAddress = "10.0.0.5"
	if err := kube.Update(t.Context(), now); err != nil {
		t.Fatal(err)
	}
	if err := r.remove(t.Context(), read); !kerrors.IsConflict(err) {
		t.Errorf("remove() of what has changed: %v, want a conflict", err)
	}
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(now), now); err != nil {
		t.Errorf("it is gone: %v", err)
	}
	if err := r.remove(t.Context(), now); err != nil {
		t.Errorf("remove(): %v", err)
	}
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(now), now); !kerrors.IsNotFound(err) {
		t.Errorf("it is still there: %v", err)
	}
}

// TestCreateWaitsForCache checks that the next reconcile finds a new KeaReservation6 in the cache, and
// that a cache that stays stale blocks the worker for only a second.
func TestCreateWaitsForCache(t *testing.T) {
	t.Parallel()
	for lag, want := range map[time.Duration]time.Duration{0: 0, 50 * time.Millisecond: 50 * time.Millisecond, time.Hour: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithInterceptorFuncs(interceptor.Funcs{
				Get: func(ctx context.Context, c client.WithWatch, k client.ObjectKey, o client.Object, _ ...client.GetOption) error {
					if time.Since(start) < lag {
						return kerrors.NewNotFound(v1alpha1.KeaReservation6GroupResource, k.Name)
					}
					return c.Get(ctx, k, o)
				},
			}).Build()
			r := &reconciler{
				kube: kube,
				children: map[kea.Family]*childKind{
					kea.DHCPv6: {Controller: &runner.Controller{}},
				},
			}
			u := &unstructured.Unstructured{}
			u.SetGroupVersionKind(v1alpha1.KeaReservation6GroupVersionKind)
			u.SetName("vm")
			if err := r.create(t.Context(), kea.DHCPv6, u); err != nil || time.Since(start) != want {
				t.Errorf("with a lag of %s: create returned %v after %s, want nil after %s", lag, err, time.Since(start), want)
			}
		})
	}
}
