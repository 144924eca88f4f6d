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
	r := fx.created(fx.static("vm01", "10.123.0.50"))
	fx.setConfig(func(dhcp4 object) { dhcp4["subnet4"] = []any{object{"id": 1, "subnet": "10.123.0.0/23"}} })
	fx.awaitInKea(mac, "10.123.0.50")
	edit(fx, r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Subnet = "10.123.0.0/23" })
	fx.await(r, isReady, isSynced)
	fx.awaitInKea(mac, "10.123.0.50")
}

// TestFirstBoot checks that a machine gets its boot file before its first lease.
func TestFirstBoot(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.reservation("vm01", params{HWAddress: mac, BootFileName: new("pxelinux.0")})
	fx.create(r)
	fx.await(r, notReady(v1alpha1.ReasonAwaitingLease, "no active lease")...)
	if has := fx.observed(mac); has == nil || has.BootFileName != "pxelinux.0" || has.IPAddress.IsValid() {
		t.Errorf("Kea has %+v, want the boot file without an address", has)
	}
	fx.lease(mac, "10.123.0.110")
	fx.await(r, isReady, isSynced)
	fx.awaitInKea(mac, "10.123.0.110")
}
