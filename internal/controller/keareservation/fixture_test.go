// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// apiMAC is the hardware address of the KeaReservation that wanted returns.
const apiMAC = "00:02:12:34:56:78"

func ip(s string) netip.Addr { return netip.MustParseAddr(s) }

func address(a string) func(*v1alpha1.KeaReservation) {
	return func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.IPAddress = a }
}

// cacheOf returns a lister of the given resources.
func cacheOf(t *testing.T, mgs ...*v1alpha1.KeaReservation) *runner.Lister {
	t.Helper()
	objects := make([]client.Object, len(mgs))
	for i, mg := range mgs {
		objects[i] = mg
	}
	out := runner.NewLister(testenv.Informers(objects...), V4)
	if err := out.Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	return out
}

func environmentOf(sets *connection.Sets, all *runner.Lister) environment {
	return environment{lifecycle.Env{Sets: sets, All: all}, V4.(*kind)}
}
