// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestJoinWithoutSnapshot widens a subnet over its neighbor before that neighbor is deleted by hand. The neighbor's
// machine must get its reservation back without waiting for a snapshot.
func TestJoinWithoutSnapshot(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		const oldID = 71
		n := shared.newTestNetwork(t, family)
		n.connectToKea(n.kea, "", "")
		n.updateObject(n.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
			c.Spec.SnapshotInterval = metav1.Duration{Duration: time.Hour}
		})
		nets := newNeighbors(family)
		lower := n.createResource(n.newNetworkSubnet("lower", jsonObject{"subnet": nets.lower}), isReady, isSynced)
		upper := n.createResource(n.newNetworkSubnet("upper", jsonObject{"subnet": nets.upper, "subnetId": oldID}), isReady, isSynced)
		reserved := byFamily(family, jsonObject{"ipAddress": nets.inUpper(10)}, jsonObject{"ipAddresses": []string{nets.inUpper(10)}})
		reservation := n.createResource(n.newMachineReservation("vm", reservedMachine, reserved, jsonObject{"subnet": nets.upper}), isReady)

		const remedy = `follow "Joining two subnets"`
		n.awaitConditions(n.updateFields(lower, jsonObject{"subnet": nets.joined}), isNotReady(v1alpha1.ReasonSubnetOverlaps, remedy))
		n.deleteObject(upper)
		n.awaitConditions(upper, isNotSynced(remedy))
		n.patchSpec(upper, `{"managementPolicies": ["Observe"]}`)
		n.awaitDeletion(upper)

		n.sendCommand(family.Name("subnet4-del"), jsonObject{"id": oldID})
		n.awaitConditions(lower, isReady, isSynced)
		expectNoWarning(t, lower)
		n.awaitConditions(n.updateFields(reservation, jsonObject{"subnet": nets.joined}), isReady, isSynced)
		expectEqual(t, "the machine's address", n.bootMachineOnLink(reservedMachine, addr(nets.inLower(1))), nets.inUpper(10))
	})
}
