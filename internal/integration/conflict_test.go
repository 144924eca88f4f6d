// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestConflict: an address that another host has is not taken. The resource names the host, and gets the
// address once it is free. So two resources swap their addresses, over a third one.
func TestConflict(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	const printer = "00:02:12:00:00:03"
	fx.put(kea.Reservation{Identifier: kea.HWAddress(printer), IPAddress: addr("10.123.0.50")})
	a := fx.static("vm01", "10.123.0.50")
	fx.create(a)
	fx.await(a, notReady(v1alpha1.ReasonAddressConflict, printer)...)
	fx.remove(printer)
	fx.await(a, isReady, isSynced)

	b := fx.created(fx.reservation("vm02", params{HWAddress: other, IPAddress: "10.123.0.51"}))
	edit(fx, a, withAddress("10.123.0.51"))
	edit(fx, b, withAddress("10.123.0.50"))
	fx.await(a, notReady(v1alpha1.ReasonAddressConflict, "a free address")...)
	fx.await(b, notReady(v1alpha1.ReasonAddressConflict, "a free address")...)
	edit(fx, a, withAddress("10.123.0.52"))
	fx.await(a, isReady, isSynced)
	fx.await(b, isReady, isSynced)
	edit(fx, a, withAddress("10.123.0.51"))
	fx.await(a, isReady, isSynced)
	fx.awaitInKea(mac, "10.123.0.51")
	fx.awaitInKea(other, "10.123.0.50")
}

// TestOwnership: a reservation that is marked as another cluster's is left alone until the adopt annotation
// is set. Of two resources of one device the second waits, and has the reservation once the first is gone.
func TestOwnership(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.put(kea.Reservation{Identifier: kea.HWAddress(mac), IPAddress: addr("10.123.0.60"), UserContext: marked("prod/web")})
	first := fx.reservation("first", params{HWAddress: mac})
	fx.create(first)
	fx.await(first, notReady(v1alpha1.ReasonOwnedByAnother, "a KeaReservation of another cluster")...)
	edit(fx, first, func(r *v1alpha1.KeaReservation) {
		r.SetAnnotations(map[string]string{v1alpha1.AnnotationKeyAdopt: "true"})
	})
	fx.await(first, isReady, isSynced)
	fx.awaitMarked(mac, "first")

	second := fx.static("second", "10.123.0.51")
	fx.create(second)
	fx.await(second, notReady(v1alpha1.ReasonOwnedByAnother, "KeaReservation "+fx.key("first").String())...)
	fx.awaitInKea(mac, "10.123.0.60")
	fx.delete(first)
	fx.awaitGone(first)
	fx.await(second, isReady, isSynced)
	fx.awaitInKea(mac, "10.123.0.51")
}
