// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestUnservedMachines makes and reverts each mistake after which the provider no longer serves a machine. The
// machines are off, and have adopted reservations outside the pool, so a deletion would change their offers.
func TestUnservedMachines(t *testing.T) {
	t.Parallel()
	c := newCluster(t, allCRDs...)
	c.addNetworkProvisioning()
	c.patchVitiStackCRD(vitistack.NetworkNamespaceResource)
	c.kubeconfig = c.plane.Kubeconfig
	c.startProvider()
	for _, family := range families {
		t.Run(family.Daemon(), func(t *testing.T) { testUnservedMachines(t, c, family) })
	}
}

// addNetworkProvisioning adds spec.networkProvisioning to the NetworkNamespace CRD.
func (c *cluster) addNetworkProvisioning() {
	c.t.Helper()
	const patch = `[{
		"op": "add",
		"path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/networkProvisioning",
		"value": {"type": "object", "properties": {"provider": {"type": "string"}}}
	}]`
	crd := &extv1.CustomResourceDefinition{}
	crd.Name = vitistack.NetworkNamespaceResource.String()
	if err := c.client.Patch(c.t.Context(), crd, client.RawPatch(types.JSONPatchType, []byte(patch))); err != nil {
		c.t.Fatal(err)
	}
}

func testUnservedMachines(t *testing.T, c *cluster, family kea.Family) {
	var other testNetwork
	n := c.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
		other = testNetwork{n.daemon, 3}
		o.Subnets = []testenv.Subnet{
			n.newFileSubnet(n.newHandMadeHost(1, 11), n.newHandMadeHost(2, 12)),
			other.newFileSubnet(other.newHandMadeHost(2, 12)),
		}
	})
	n.connectToKea(n.kea, "", "")
	getOffers := func() [3]offer { return [...]offer{n.getOffer(1), n.getOffer(2), other.getOffer(2)} }
	original := getOffers()

	nn := n.createVLAN()
	// Without net1, the static network is the oldest.
	updateIPAllocation(n.fixture, testNetwork{n.daemon, 2}.createVLAN(), `{"type": "static"}`)
	other.createVLAN()
	oneCard := n.newNetworkConfiguration("one-card", n.mac(1))
	twoCards := n.newNetworkConfiguration("two-cards", n.mac(2), other.mac(2))
	twoCards.Spec.NetworkInterfaces[0].Name = "vlan1"
	twoCards.Spec.NetworkInterfaces[1].Name = "vlan3"
	machines := []*vitistack.NetworkConfiguration{oneCard, twoCards}
	for _, nc := range machines {
		nc.Spec.Provider = "proxmox"
		n.createObject(nc)
		n.awaitMachineCondition(nc, byFamily(family, vitistack.ConditionReady, vitistack.ConditionIPv6Reserved), "")
	}
	setProvider := func(value string) {
		for _, nc := range machines {
			n.updateObject(nc, func(nc *vitistack.NetworkConfiguration) { nc.Spec.Provider = value })
		}
	}
	mistypeServer := func() { updateIPAllocation(n.fixture, nn, `{"type": "dhcp", "provider": "kae"}`) }

	for _, mistake := range []struct {
		apply, revert func()
		cause         string
	}{
		{
			apply:  mistypeServer,
			revert: func() { updateIPAllocation(n.fixture, nn, `{"provider": "kea"}`) },
			cause:  `NetworkNamespace net1 names the unknown DHCP server "kae"`,
		},
		{
			apply:  func() { updateIPAllocation(n.fixture, nn, `{"type": "static"}`) },
			revert: func() { updateIPAllocation(n.fixture, nn, `{"type": "dhcp"}`) },
			cause:  "NetworkNamespace net1 has become static",
		},
		{
			apply:  func() { n.patchSpec(nn, `{"networkProvisioning": {"provider": "manual"}, "ipAllocation": null}`) },
			revert: func() { updateIPAllocation(n.fixture, nn, `{"type": "dhcp"}`) },
			cause:  "NetworkNamespace net1 has become static",
		},
		{
			apply:  func() { setProvider("kubevirt") },
			revert: func() { setProvider("proxmox") },
			cause:  `spec.provider "kubevirt" is not in --accepted-providers`,
		},
		{
			apply:  func() { n.deleteObjectAndWait(nn) },
			revert: func() { nn = n.createVLAN() },
			cause:  "has left NetworkNamespace net1",
		},
	} {
		mistake.apply()
		for _, nc := range machines {
			n.awaitMachineCondition(nc, "RemovalsHeld", mistake.cause)
		}
		plan := runProgram(t, 0, "", "plan", "--fail-on=blocked",
			newKubeconfigFlag(t, c.plane), "--provider-config=ClusterProviderConfig/"+n.namespace)
		expectContains(t, "plan", plan.stdout, mistake.cause, "needs confirmation")

		mistake.revert()
		n.awaitHeldMachines(0)
		expectEqual(t, "the offers after: "+mistake.cause, getOffers(), original)
	}

	mistypeServer()
	n.awaitHeldMachines(len(machines))
	n.deleteObject(oneCard)
	n.awaitNoHost(n.mac(1))
	n.updateObject(n.newConfigRef(), confirmRemovals)
	n.awaitNoHost(n.mac(2))
	expectEqual(t, "the offer in the other network", other.getOffer(2), original[2])
}

// updateIPAllocation merges JSON into spec.ipAllocation, which the Go type lacks.
func updateIPAllocation(fx *fixture, nn *crds.NetworkNamespace, value string) {
	fx.t.Helper()
	fx.patchSpec(nn, fmt.Sprintf(`{"ipAllocation": %s}`, value))
}
