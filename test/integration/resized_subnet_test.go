// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestRenameInWidenedSubnet replaces a reservation that still has the prefix from before a widening.
func TestRenameInWidenedSubnet(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced)
		old := n.createResource(n.newMachineReservation("old", reservedMachine, n.addressField(10)), isReady)
		n.awaitConditions(n.updateFields(subnet, jsonObject{"subnet": n.widerPrefix()}), isReady, isSynced)

		other := shared.newFixture(t, n.kea)
		stranger := n.newMachineReservation("stranger", reservedMachine)
		stranger.SetNamespace(other.namespace)
		other.createObject(stranger)
		other.awaitReason(stranger, v1alpha1.ReasonSubnetNotFound)
		other.deleteObjectAndWait(stranger)

		renamed := n.createResource(n.newMachineReservation("renamed", reservedMachine), isNotReady(v1alpha1.ReasonOwnedByAnother, "inherits"))
		n.deleteObjectAndWait(old)
		n.awaitConditions(renamed, isReady, isSynced)
		expectEqual(t, "the address after the rename", n.getOffer(reservedMachine).Address, n.address(10))

		n.updateObject(renamed, func(r lifecycle.Resource) { r.SetManagementPolicies(withoutDelete) })
		n.deleteObjectAndWait(renamed)
		restored := n.createResource(n.newMachineReservation("renamed", reservedMachine), isReady, isSynced)
		expectEqual(t, "the address without the status", n.getOffer(reservedMachine).Address, n.address(10))

		n.deleteObjectAndWait(restored)
		expectEqual(t, "the address after the deletion", n.bootMachine(reservedMachine), n.address(100))
	})
}
