// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestBackupRestoredBeforeSubnet restores a reservation with an outdated owner reference into an empty Kea, then
// its machine, and finally its subnet. Only the resource that Kubernetes deletes stores the address.
func TestBackupRestoredBeforeSubnet(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(_ testNetwork, o *testenv.KeaOptions) { o.Subnets = []testenv.Subnet{} })
		n.createVLAN()
		nc := n.newNetworkConfiguration("vm", n.mac(1))
		owner := expand.ControllerRef(nc)
		owner.UID = "00000000-0000-0000-0000-000000000001"
		restored := n.newMachineReservation("vm", 1, n.addressField(11))
		restored.SetOwnerReferences([]metav1.OwnerReference{owner})
		restored.SetFinalizers([]string{managed.FinalizerName})

		n.createObject(restored)
		n.createObject(nc)
		n.awaitConditions(restored, isNotSynced("no server is known to have "+n.prefix()))
		n.createObject(n.newNetworkSubnet("subnet"))

		n.awaitDeletion(restored)
		expectEqual(t, "the leased address", n.bootMachine(1), n.address(11))
		n.deleteObject(nc)
	})
}

// TestDeletionWithoutSubnet deletes resources that were created with an address in a subnet that Kea lacks. A machine
// lists their device, but is not a namesake of their owner, so no deletion waits for the subnet.
func TestDeletionWithoutSubnet(t *testing.T) {
	t.Parallel()
	const machine = 77 // A machine affects the deletions of its MAC address in every test.
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		missing := testNetwork{n.daemon, 2}
		inMissingSubnet := jsonObject{"subnet": missing.prefix()}
		n.createVLAN()
		nc := n.newNetworkConfiguration("vm", n.mac(machine))
		n.createObject(nc)

		mistyped := n.newMachineReservation("mistyped", machine, inMissingSubnet, missing.addressField(11))
		n.deleteObjectAndWait(n.createResource(mistyped, isNotReady(v1alpha1.ReasonSubnetNotFound, "")))

		// This is the state of an adopted resource from a backup after its network was renumbered.
		adopted := n.newMachineReservation("adopted", machine, inMissingSubnet, missing.addressField(11))
		adopted.SetOwnerReferences([]metav1.OwnerReference{expand.ControllerRef(nc)})
		n.createResource(adopted, isNotReady(v1alpha1.ReasonSubnetNotFound, ""))
		n.bootMachine(machine)
		n.awaitDeletion(adopted)
	})
}
