// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// cacheOf returns a lister of the given resources.
func cacheOf(t *testing.T, mgs ...*v1alpha1.KeaReservation) *lifecycle.Lister[*v1alpha1.KeaReservation] {
	t.Helper()
	objects := make([]client.Object, len(mgs))
	for i, mg := range mgs {
		objects[i] = mg
	}
	out := lifecycle.NewLister(testenv.Informers(objects...), &v1alpha1.KeaReservation{}, TopicsOf)
	if err := out.Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	return out
}

// TestCountConditions: each KeaReservation is counted once for each condition, whether it has it or not.
func TestCountConditions(t *testing.T) {
	r := func(conditions ...xpv2.Condition) *v1alpha1.KeaReservation {
		mg := &v1alpha1.KeaReservation{}
		mg.SetConditions(conditions...)
		return mg
	}
	got := countConditions([]*v1alpha1.KeaReservation{r(), r(xpv2.Unavailable(), xpv2.ReconcileSuccess()), r(xpv2.Available(), xpv2.ReconcileSuccess())})
	in := func(ct xpv2.ConditionType, s corev1.ConditionStatus, reason xpv2.ConditionReason) connection.ReservationCondition {
		return connection.ReservationCondition{Config: connection.DefaultRef, Type: ct, Status: s, Reason: reason}
	}
	want := map[connection.ReservationCondition]int{
		in(xpv2.TypeReady, corev1.ConditionTrue, xpv2.ReasonAvailable):         1,
		in(xpv2.TypeReady, corev1.ConditionFalse, xpv2.ReasonUnavailable):      1,
		in(xpv2.TypeReady, corev1.ConditionUnknown, ""):                        1,
		in(xpv2.TypeSynced, corev1.ConditionTrue, xpv2.ReasonReconcileSuccess): 2,
		in(xpv2.TypeSynced, corev1.ConditionUnknown, ""):                       1,
		in(v1alpha1.TypeReplicated, corev1.ConditionUnknown, ""):               3,
		in(v1alpha1.TypeLeaseConfirmed, corev1.ConditionUnknown, ""):           3,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("countConditions(...): -want, +got:\n%s", diff)
	}
}
