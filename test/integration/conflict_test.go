// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestConflict checks that a resource names the host that has its address, and gets the address
// once it is free. Two resources can swap addresses by way of a third address.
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
