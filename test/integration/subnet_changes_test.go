// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/hex"
	"errors"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// Codes of DHCP options.
const (
	optionVendor   = 43
	optionLifetime = 51
)

// TestSubnetChanges changes a subnet while it serves devices. The devices must get the new settings. The
// provider must not write repeatedly, even for the vendor option, whose content Kea does not return.
func TestSubnetChanges(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	o := testenv.KeaOptions{}
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	// offered returns an option that a device in the subnet is offered.
	offered := func(code byte) string {
		t.Helper()
		offer, err := relay.Offer(otherMAC, addr("10.64.3.1"), testenv.Patience, code)
		if err != nil {
			t.Fatal(err)
		}
		return hex.EncodeToString(offer.Options[code])
	}
	pool := func(first, last string) []v1alpha1.SubnetPool {
		return []v1alpha1.SubnetPool{{First: first, Last: last}}
	}
	n := fx.newSubnet("web", v1alpha1.KeaSubnetParameters{
		Pools:         pool("10.64.3.100", "10.64.3.110"),
		ValidLifetime: &metav1.Duration{Duration: time.Hour},
		OptionData:    []v1alpha1.OptionData{{Code: new(int32(optionVendor)), CSVFormat: new(false), Data: vendorData}},
	})
	fx.createObject(n)
	fx.awaitConditions(n, isReady, isSynced)
	has, err := relay.Lease(mac, addr("10.64.3.1"), testenv.Patience)
	if err != nil || has.Compare(addr("10.64.3.110")) > 0 {
		t.Fatalf("the device gets %s, %v", has, err)
	}
	expectEqual(t, "the lifetime", offered(optionLifetime), "00000e10")
	expectEqual(t, "the vendor option", offered(optionVendor), vendorData)
	fx.awaitSubnetIdle(n)

	// Kea ignores the renewal of an address outside all pools. The device keeps the address until its lease
	// ends.
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) {
		n.Spec.ForProvider.Pools = pool("10.64.3.200", "10.64.3.210")
		n.Spec.ForProvider.ValidLifetime = nil
	})
	fx.awaitConditions(n, isReady, isSynced)
	expectEqual(t, "the pool's first address in the status", n.Status.AtProvider.Pools[0].First, "10.64.3.200")
	if err := relay.Renew(mac, has, 2*time.Second); !errors.Is(err, testenv.ErrNoAnswer) {
		t.Errorf("the renewal of an address that is in no pool any more: %v", err)
	}
	if l, err := fx.keaClient.LeasesIn(t.Context(), derivedSubnetID); err != nil || len(l) != 1 || l[0].IPAddress != has {
		t.Errorf("the leases are %v, %v, want that of %s", l, err, has)
	}
	expectEqual(t, "Kea's default lifetime", offered(optionLifetime), "00001c20")
	expectEqual(t, "the vendor option after a change of others", offered(optionVendor), vendorData)

	machine := fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: macOf(1), Subnet: "10.64.3.0/24", IPAddress: "10.64.3.10"}))
	const wider = "10.64.2.0/23"
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Subnet = wider })
	fx.awaitConditions(n, isReady, isSynced)
	fx.updateObject(machine, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Subnet = wider })
	fx.awaitConditions(machine, isReady, isSynced)
	expectEqual(t, "the subnet-id of the wider subnet", *n.Status.AtProvider.SubnetID, derivedSubnetID)
	offer, err := relay.Offer(otherMAC, addr("10.64.2.1"), testenv.Patience)
	if err != nil || offer.Address.Compare(addr("10.64.3.200")) < 0 {
		t.Errorf("a device in the new part gets %s, %v", offer.Address, err)
	}
	fx.awaitSubnetIdle(n)
	fx.kea.Restart(t)
	awaitSubnetInKea(t, fx.keaClient, derivedSubnetID)
	expectEqual(t, "the vendor option after a restart", offered(optionVendor), vendorData)
}

// TestSubnetObstacles checks that an obstacle on either of two servers is reported before anything is
// written. The subnet is created once the obstacle is removed.
func TestSubnetObstacles(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	of := func(id int, prefix string) testenv.Subnet { return testenv.Subnet{ID: id, Prefix: prefix} }
	phones := of(72, "10.72.0.0/24")
	floor := of(73, "10.73.0.0/24")
	phones.Pools = []string{"10.72.0.100 - 10.72.0.110"}
	phones.Extra = jsonObject{"option-data": []jsonObject{{"code": optionVendor, "csv-format": false, "data": vendorData}}}
	floor.SharedNetwork = "floor-1"
	o1 := testenv.KeaOptions{Subnets: []testenv.Subnet{of(70, "10.70.0.0/16"), of(5, "10.71.0.0/24"), phones, floor}}
	o2 := testenv.KeaOptions{Subnets: []testenv.Subnet{of(7, "10.71.0.0/24"), of(99, "10.99.0.0/24")}, Postgres: createDatabase(t)}
	// The servers share their leases, so that kea2 may get the pool of phones.
	o1.Hooks = []string{testenv.HookPgSQL, testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds}
	o1.Extra = jsonObject{"lease-database": o2.Postgres.HostsDatabase(nil)}
	o2.Extra = jsonObject{"lease-database": o2.Postgres.HostsDatabase(nil)}
	relay.Configure(0, &o1)
	second := newMember(t, "kea2", testenv.StartKea(t, o2), o2)
	left := kea.Reservation{SubnetID: 99, Identifier: kea.HWAddress(mac), IPAddress: addr("10.99.0.10")}
	if err := errors.Join(second.keaClient.AddReservation(t.Context(), kea.TargetDatabase, left), second.keaClient.DeleteSubnet(t.Context(), 99)); err != nil {
		t.Fatal(err)
	}
	fx := newFixture(t, o1, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: second.name, URL: second.URL})
	})
	fx.awaitConditions(fx.newConfigRef(), isReady, isHealthy)
	cases := []struct {
		name    string
		p       v1alpha1.KeaSubnetParameters
		reason  xpv2.ConditionReason
		message string
		// remove removes the obstacle by changing Kea or the spec.
		remove func(*v1alpha1.KeaSubnet)
	}{
		{
			"overlap", v1alpha1.KeaSubnetParameters{Subnet: "10.70.3.0/24"}, v1alpha1.ReasonSubnetOverlaps, "server kea1 has 10.70.0.0/16 (subnet-id 70)",
			func(*v1alpha1.KeaSubnet) { fx.sendCommand("subnet4-del", jsonObject{"id": 70}) },
		},
		{
			"ids", v1alpha1.KeaSubnetParameters{Subnet: "10.71.0.0/24"}, v1alpha1.ReasonSubnetIDsDiffer, "ID 5 on server kea1 and ID 7 on server kea2",
			func(*v1alpha1.KeaSubnet) { fx.sendCommand("subnet4-del", jsonObject{"id": 5}) },
		},
		{
			"phones", v1alpha1.KeaSubnetParameters{Subnet: phones.Prefix}, v1alpha1.ReasonOpaqueOption, "vendor-encapsulated-options",
			func(n *v1alpha1.KeaSubnet) {
				fx.updateObject(n, func(n *v1alpha1.KeaSubnet) {
					n.Spec.ForProvider.OptionData = []v1alpha1.OptionData{{
						Code:      new(int32(optionVendor)),
						CSVFormat: new(false),
						Data:      vendorData,
					}}
				})
			},
		},
		{
			"network", v1alpha1.KeaSubnetParameters{
				Subnet:            "10.74.0.0/24",
				SharedNetworkName: new("floor-1"),
			}, v1alpha1.ReasonSharedNetworkNotFound, "server kea2 has no shared network floor-1",
			func(*v1alpha1.KeaSubnet) {
				(&fixture{t: t, kea: second.Kea}).sendCommand("network4-add", jsonObject{"shared-networks": []jsonObject{{"name": "floor-1", "subnet4": []jsonObject{}}}})
			},
		},
		{
			"member", v1alpha1.KeaSubnetParameters{Subnet: floor.Prefix}, v1alpha1.ReasonSharedNetworkNotFound, "server kea2 has no shared network floor-1",
			func(*v1alpha1.KeaSubnet) {}, // The previous case adds the shared network.
		},
		{
			"left", v1alpha1.KeaSubnetParameters{
				Subnet:   "10.75.0.0/24",
				SubnetID: new(int64(99)),
			}, v1alpha1.ReasonSubnetIDInUse, "server kea2 still has 1 reservation under subnet-id 99",
			func(*v1alpha1.KeaSubnet) {
				if err := second.keaClient.DeleteReservation(t.Context(), kea.TargetDatabase, 99, left.Identifier); err != nil {
					t.Fatal(err)
				}
			},
		},
	}
	all := make([]*v1alpha1.KeaSubnet, len(cases))
	for i, tc := range cases {
		all[i] = named(fx.newSubnet(tc.name, tc.p))
		fx.createObject(all[i])
	}
	for i, tc := range cases {
		fx.awaitConditions(all[i], condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: tc.reason, Message: tc.message})
	}
	for _, command := range []string{"subnet4-add", "subnet4-update", "subnet4-del", "network4-add", "network4-subnet-add"} {
		expectEqual(t, "the number of "+command, fx.countCommands(command), 0)
	}
	for i, tc := range cases {
		tc.remove(all[i])
	}
	for _, n := range all {
		fx.awaitConditions(n, readyOnAllServers...)
	}
	offer, err := relay.Offer(otherMAC, addr("10.72.0.1"), testenv.Patience, optionVendor)
	if got := hex.EncodeToString(offer.Options[optionVendor]); err != nil || got != vendorData {
		t.Errorf("devices of the subnet that was adopted get %q as vendor option, %v, want %s", got, err, vendorData)
	}
}
