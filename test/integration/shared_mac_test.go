// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// TestVLANsWithOneMAC checks that only the interface in the reservation's network shows the addresses.
func TestVLANsWithOneMAC(t *testing.T) {
	t.Parallel()
	fx := newDualStack(t)
	first := fx.createNetworkNamespace(subnet)
	second := first.DeepCopy()
	first.Status.VlanID = 20
	first.Status.IPv6Prefix = "2001:db8:123::/64"
	fx.updateNetworkStatus(first, subnet)
	second.ObjectMeta = metav1.ObjectMeta{Namespace: fx.namespace, Name: "net30", Annotations: first.Annotations}
	fx.createObject(second)
	second.Status.VlanID = 30
	fx.updateNetworkStatus(second, "10.30.0.0/24")

	vm := &dualStackMachine{name: "vm", mac: macOf(1), duid: newDevice6(1).DUID}
	fx.bootMachine(vm)
	vm.nc = fx.newNetworkConfiguration(vm.name, vm.mac, vm.mac)
	vm.nc.Spec.NetworkInterfaces[0].Name = "vlan20"
	vm.nc.Spec.NetworkInterfaces[1].Name = "vlan30"
	fx.createObject(vm.nc)

	const explanation = "reserved in Kea: 1 of 2; vlan30 gets no reservation"
	expectContains(t, "IPv6Reserved", fx.awaitIPv6Reason(vm, vitistack.ReasonIPv6Reserved), explanation)
	fx.awaitPhase(vm.nc, vitistack.PhaseReady)
	expectContains(t, "the message", vm.nc.Status.Message, explanation, "a MAC address of its own")
	reserved, err := fx.getHostAddress(t.Context(), 1, vm.mac)
	if err != nil {
		t.Fatal(err)
	}
	addressesOf := func(i int) string {
		in := vm.nc.Status.NetworkInterfaces[i]
		return fmt.Sprintf("%v %v %q %q %t", in.IPv4Addresses, in.IPv6Addresses, in.IPv4Subnet, in.IPv6Subnet, in.DHCPReserved)
	}
	expectEqual(t, "vlan20", addressesOf(0), fmt.Sprintf("[%s] [%s] %q %q true", reserved, vm.address, subnet, first.Status.IPv6Prefix))
	expectEqual(t, "vlan30", addressesOf(1), `[] [] "" "" false`)
}
