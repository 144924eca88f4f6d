// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestHandWrittenSubnet adopts a subnet with host bits, changes it, and lets the provider restore it.
// The settings that the spec does not name survive each step.
func TestHandWrittenSubnet(t *testing.T) {
	t.Parallel()
	const id, prefix = 20, "10.20.0.7/24"
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet(), {
		ID:     id,
		Prefix: prefix,
		Extra: jsonObject{
			"comment": "office",
			"pools":   []jsonObject{{"pool": "10.20.0.64/26", "pool-id": 7, "comment": "guests", "client-classes": []string{"KNOWN"}}},
		},
	}}})
	n := fx.adoptSubnet("office", subnetParams{
		Subnet:               prefix,
		DDNSTTLPercent:       new(0.3333333333),
		DDNSQualifyingSuffix: new("büro.example"),
		Pools: []v1alpha1.SubnetPool{
			{Pool: "10.20.0.100 - 10.20.0.200", OptionData: []v1alpha1.OptionData{{Name: "interface-mtu", Data: "9000"}}},
			{Pool: "10.20.0.16/28"},
		},
	})
	machine := fx.createReadyReservation(fx.newReservation("vm", reservationParams{HWAddress: mac, Subnet: prefix, IPAddress: "10.20.0.10", Hostname: new("café")}))
	expectEqual(t, "the hostname", machine.Status.AtProvider.Hostname, "café")
	check := func() {
		t.Helper()
		c := fx.getSubnetInKea(n)
		expectEqual(t, "the prefix", c.Prefix.String(), prefix)
		expectEqual(t, "the comment", string(c.Members()[kea.MemberComment]), `"office"`)
		expectEqual(t, "the TTL", string(c.Extra["ddns-ttl-percent"]), "0.333333")
		expectEqual(t, "the number of pools", len(c.Pools), 2)
		resized := c.Pools[len(c.Pools)-1]
		expectEqual(t, "the number of pool options", len(resized.OptionData), 1)
		resized.OptionData = nil
		expectEqual(t, "the resized pool", resized.Members().String(),
			`{"client-classes":["KNOWN"],"pool":"10.20.0.100-10.20.0.200","pool-id":7,"user-context":{"comment":"guests"}}`)
	}
	fx.awaitConditions(n, isReady, isSynced)
	check()
	fx.awaitSubnetIdle(n)

	// An invalid spec must neither prevent the restore nor change the restored subnet.
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools[1].Pool = "10.20.0.0/25" })
	fx.awaitConditions(n, condition{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonRefused,
		Message: "overlaps pool 10.20.0.100-10.20.0.200",
	})
	fx.sendCommand("subnet4-del", jsonObject{"id": id})
	awaitSubnetInKea(t, fx.keaClient, id)
	check()
}

func TestAdoptionNamesReplacedPools(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Subnets: []testenv.Subnet{{
		ID:     1,
		Prefix: "10.64.3.0/24",
		Pools:  []string{"10.64.3.50-10.64.3.99", "10.64.3.150-10.64.3.250"},
		Extra:  jsonObject{"option-data": []jsonObject{{"name": "routers", "data": "10.64.3.254"}}},
	}}})
	fx.adoptSubnet("web", subnetParams{
		Pools:      []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}},
		OptionData: []v1alpha1.OptionData{{Name: "routers", Data: "10.64.3.1"}},
	})
	expectContains(t, "the event", fx.awaitAdoptionEvent("web").Message,
		"pool 10.64.3.50-10.64.3.99 (now removed)", "pool 10.64.3.150-10.64.3.250 (now 10.64.3.100-10.64.3.200)", "10.64.3.254 (now 10.64.3.1)")
}
