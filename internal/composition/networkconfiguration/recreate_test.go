// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
)

// TestAwaitsOwner covers a KeaReservation that is restored before its NetworkConfiguration, which
// the garbage collector deletes immediately.
func TestAwaitsOwner(t *testing.T) {
	vm := Machine("vm", []string{MAC1})
	restored := func(o ...ReservationOption) *v1alpha1.KeaReservation {
		out := Reservation(vm, At("10.0.0.0/24"), MAC1, append([]ReservationOption{Holding, Terminating}, o...)...)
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
		"Restored": {reason: "The NetworkConfiguration comes in a moment.", gone: restored(), after: time.Second, want: true},
		"Late":     {reason: "It does not come any more.", gone: restored(), after: time.Hour},
		"Deleted":  {reason: "The machine was deleted: its address was found out after the KeaReservation had been made.", gone: restored(func(r *v1alpha1.KeaReservation) { r.Generation = 3 }), after: time.Second},
		"Leased": {reason: "The machine was deleted: its KeaReservation had been created with the address of its lease.", gone: restored(func(r *v1alpha1.KeaReservation) {
			meta.SetExternalCreatePending(r, Epoch)
			meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: "10.0.0.5"})
		}), after: time.Second},
		"Unnamed": {reason: "The machine is there, and lacks the device.", gone: restored(), after: time.Second, exists: true},
		"Orphan":  {reason: "It belongs to none.", gone: restored(Orphaned), after: time.Second},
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
