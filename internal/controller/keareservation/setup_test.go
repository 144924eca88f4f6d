// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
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
