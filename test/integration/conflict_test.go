// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestConflict checks that a resource names the host that has its address, and gets the address once it is
// free. Two resources can swap addresses through a third address.
func TestConflict(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	const printer = "00:02:12:00:00:03"
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(printer), IPAddress: addr("10.123.0.50")})
	a := fx.newStaticReservation("vm01", "10.123.0.50")
	fx.createObject(a)
	fx.awaitConditions(a, syncedButNotReady(v1alpha1.ReasonAddressConflict, printer)...)
	fx.deleteHost(printer)
	fx.awaitConditions(a, isReady, isSynced)

	b := fx.createReadyReservation(fx.newReservation("vm02", reservationParams{HWAddress: otherMAC, IPAddress: "10.123.0.51"}))
	fx.updateObject(a, withAddress("10.123.0.51"))
	fx.updateObject(b, withAddress("10.123.0.50"))
	fx.awaitConditions(a, syncedButNotReady(v1alpha1.ReasonAddressConflict, "swapping-two-addresses")...)
	fx.awaitConditions(b, syncedButNotReady(v1alpha1.ReasonAddressConflict, "swapping-two-addresses")...)
	fx.updateObject(a, withAddress("10.123.0.52"))
	fx.awaitConditions(a, isReady, isSynced)
	fx.awaitConditions(b, isReady, isSynced)
	fx.updateObject(a, withAddress("10.123.0.51"))
	fx.awaitConditions(a, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.51")
	fx.awaitHost(otherMAC, "10.123.0.50")
}
