// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
)

// TestAwaitsOwner covers a KeaReservation that is restored before its NetworkConfiguration, which
// the garbage collector deletes immediately.
func TestAwaitsOwner(t *testing.T) {
	vm := Machine("vm", []string{MAC1})
	restored := func(o ...ReservationOption) *v1alpha1.KeaReservation {
		out := Reservation(vm, At("10.0.0.0/24"), MAC1, append([]ReservationOption{WithAddress, Terminating}, o...)...)
		if out.Generation == 0 {
			out.Generation = 2
		}
		out.CreationTimestamp = metav1.NewTime(Epoch)
		return out
	}
	for name, tc := range map[string]struct {
		reason string
		gone   *v1alpha1.KeaReservation
		after  time.Duration
		exists bool
		want   bool
	}{
		"Restored": {
			reason: "A recently restored KeaReservation waits for its NetworkConfiguration.",
			gone:   restored(),
			after:  time.Second,
			want:   true,
		},
		"Late": {
			reason: "A KeaReservation that was restored an hour ago no longer waits for its NetworkConfiguration.",
			gone:   restored(),
			after:  time.Hour,
		},
		"Deleted": {
			reason: "A KeaReservation whose address was pinned after creation was not restored, so it does not wait.",
			gone:   restored(func(r *v1alpha1.KeaReservation) { r.Generation = 3 }),
			after:  time.Second,
		},
		"Leased": {
			reason: "A KeaReservation that the controller created with a leased address was not restored, so it does not wait.",
			gone: restored(func(r *v1alpha1.KeaReservation) {
				meta.SetExternalCreatePending(r, Epoch)
				meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: "10.0.0.5"})
			}),
			after: time.Second,
		},
		"Unnamed": {
			reason: "A KeaReservation does not wait if its NetworkConfiguration exists.",
			gone:   restored(),
			after:  time.Second,
			exists: true,
		},
		"Orphan": {reason: "A KeaReservation without an owner reference does not wait.", gone: restored(Orphaned), after: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			kube := fake.NewClientBuilder().WithScheme(newScheme(t))
			if tc.exists {
				kube = kube.WithObjects(vm)
			}
			r := &reconciler{vitistack: kube.Build(), now: func() time.Time { return Epoch.Add(tc.after) }}
			if got := r.awaitsOwner(t.Context(), tc.gone); got != tc.want {
				t.Errorf("%s\nawaitsOwner(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}

// TestOwnerArrivesDuringRecreates restores a NetworkConfiguration just before recreates gets it by name.
func TestOwnerArrivesDuringRecreates(t *testing.T) {
	vm := Machine("vm", []string{MAC1})
	restored := Reservation(vm, At("10.0.0.0/24"), MAC1, WithAddress, Terminating)
	restored.CreationTimestamp = metav1.NewTime(Epoch)
	kube := fake.NewClientBuilder().WithScheme(newScheme(t)).Build()
	r := &reconciler{machines: machinesOf(t, kube), now: func() time.Time { return Epoch }}
	if err := r.machines.store.AddIndexers(byMAC.Indexers()); err != nil {
		t.Fatal(err)
	}
	r.vitistack = interceptor.NewClient(kube, interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return r.machines.store.Add(vm)
		},
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return errors.New("the NetworkNamespaces are not cached yet")
		},
	})
	if !r.recreates(t.Context(), restored) {
		t.Error("recreates(...): false, want true")
	}
}
