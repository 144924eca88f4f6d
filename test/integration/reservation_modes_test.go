// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestReservationModes checks that a reservation is not Ready while Kea is configured to ignore it, and that
// the provider configuration warns about the setting. The provider detects each change of the setting.
func TestReservationModes(t *testing.T) {
	t.Parallel()
	const inSubnet = "reservations-in-subnet"
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
	fx.updateKeaConfig(func(dhcp4 jsonObject) { dhcp4[inSubnet] = false })
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonIgnoredByKea, inSubnet)...)
	fx.awaitServerWarning(inSubnet, subnet)
	fx.updateKeaConfig(func(dhcp4 jsonObject) { dhcp4[inSubnet] = true })
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.50")
}
