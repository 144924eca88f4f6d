// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestReservationModes: a reservation that Kea is configured to ignore is not Ready, and the provider
// configuration warns of the setting. Both follow a new configuration of Kea.
func TestReservationModes(t *testing.T) {
	t.Parallel()
	const inSubnet = "reservations-in-subnet"
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.created(fx.static("vm01", "10.123.0.50"))
	fx.setConfig(func(dhcp4 object) { dhcp4[inSubnet] = false })
	fx.await(r, notReady(v1alpha1.ReasonIgnoredByKea, inSubnet)...)
	fx.awaitWarning(inSubnet, subnet)
	fx.setConfig(func(dhcp4 object) { dhcp4[inSubnet] = true })
	fx.await(r, isReady, isSynced)
	fx.awaitInKea(mac, "10.123.0.50")
}
