// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestWiderSubnet widens a subnet in Kea, which drops the subnet's reservations from memory.
func TestWiderSubnet(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
	fx.updateKeaConfig(func(dhcp4 jsonObject) { dhcp4["subnet4"] = []any{jsonObject{"id": 1, "subnet": "10.123.0.0/23"}} })
	fx.awaitHost(mac, "10.123.0.50")
	fx.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Subnet = "10.123.0.0/23" })
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.50")
}

// TestFirstBoot checks that a machine gets its boot file before its first lease.
func TestFirstBoot(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.newReservation("vm01", reservationParams{HWAddress: mac, BootFileName: new("pxelinux.0")})
	fx.createObject(r)
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "no active lease")...)
	if has := fx.getHost(mac); has == nil || has.BootFileName != "pxelinux.0" || has.IPAddress.IsValid() {
		t.Errorf("Kea has %+v, want the boot file without an address", has)
	}
	fx.createLease(mac, "10.123.0.110")
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.110")
}
