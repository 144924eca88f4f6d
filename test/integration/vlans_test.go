// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// TestInterfacesInTwoVLANs pins both addresses of each interface in the network of its own VLAN. The
// leases come from real DHCP exchanges.
func TestInterfacesInTwoVLANs(t *testing.T) {
	t.Parallel()
	vlans := []int{20, 30}
	macs := []string{"52:54:00:67:00:20", "52:54:00:67:00:30"}
	var o4, o6 testenv.KeaOptions
	for _, id := range vlans {
		o4.Subnets = append(o4.Subnets, testenv.Subnet{
			ID:     id,
			Prefix: fmt.Sprintf("10.%d.0.0/24", id),
			Pools:  []string{fmt.Sprintf("10.%d.0.100/32", id)},
		})
		o6.Subnets = append(o6.Subnets, testenv.Subnet{
			ID:     id,
			Prefix: fmt.Sprintf("2001:db8:%d::/64", id),
			Pools:  []string{fmt.Sprintf("2001:db8:%d::100/128", id)},
		})
	}
	fx := &dualStack{relay: testenv.NewRelay(t, 1), relay6: relay6.New(t, &o6)}
	fx.relay.Configure(0, &o4)
	fx.kea6 = testenv.StartKea(t, o6)
	fx.fixture = newFixture(t, o4, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: fx.kea6.URL}}}
		c.Spec.DHCP6.Hosts.Persist = v1alpha1.HostPersistenceNever
	})

	template := fx.createNetworkNamespace("10.123.0.0/24")
	vm := &dualStackMachine{name: "vm", nc: fx.newNetworkConfiguration("vm", macs...)}
	for i, id := range vlans {
		nn := template.DeepCopy()
		nn.ObjectMeta = metav1.ObjectMeta{Namespace: fx.namespace, Name: fmt.Sprint("net", id), Annotations: template.Annotations}
		fx.createObject(nn)
		nn.Status.VlanID = id
		nn.Status.IPv6Prefix = o6.Subnets[i].Prefix
		fx.updateNetworkStatus(nn, o4.Subnets[i].Prefix)
		vm.nc.Spec.NetworkInterfaces[i].Name = fmt.Sprint("vlan", id)
	}
	fx.createObject(vm.nc)
	fx.awaitIPv6Reason(vm, string(v1alpha1.ReasonAwaitingLease))

	for i, id := range vlans {
		if _, err := fx.relay.Lease(macs[i], addr(fmt.Sprintf("10.%d.0.1", id)), testenv.Patience); err != nil {
			t.Fatal(err)
		}
		device := relay6.Device{DUID: relay6.LinkLayerDUID(macs[i]), IAID: 1}
		if _, err := fx.relay6.Lease(device, addr(fmt.Sprintf("2001:db8:%d::1", id)), testenv.Patience); err != nil {
			t.Fatal(err)
		}
	}
	expectEqual(t, "IPv6Reserved", fx.awaitIPv6Reason(vm, vitistack.ReasonIPv6Reserved), "reserved in Kea: 2 of 2")
	fx.awaitPhase(vm.nc, vitistack.PhaseReady)
	expectEqual(t, "message", vm.nc.Status.Message, "reserved in Kea: 2 of 2")
	for i, id := range vlans {
		in := vm.nc.Status.NetworkInterfaces[i]
		reserved, err := fx.getHostAddress(t.Context(), uint32(id), macs[i])
		if err != nil {
			t.Fatal(err)
		}
		expectEqual(t, in.Name, fmt.Sprintln(reserved, in.IPv4Addresses, in.IPv4Subnet, in.IPv6Addresses, in.IPv6Subnet),
			fmt.Sprintf("10.%[1]d.0.100 [10.%[1]d.0.100] 10.%[1]d.0.0/24 [2001:db8:%[1]d::100] 2001:db8:%[1]d::/64\n", id))
	}
}
