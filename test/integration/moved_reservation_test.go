// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestMovedReservationKeepsNoRights moves a reservation that waits for a lease to a Kea that has a hand-made
// host for the machine.
func TestMovedReservationKeepsNoRights(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		from := shared.newTestNetwork(t, family)
		to := shared.newTestNetwork(t, family)
		move := func(name string, machine int, want xpv2.ConditionReason) {
			to.createHandMadeHost(machine, 10+machine)
			before := to.getOffer(machine)
			waiting := from.newMachineReservation(name, machine, jsonObject{"hostname": name})
			from.createResource(waiting, syncedButNotReady(v1alpha1.ReasonAwaitingLease, "")...)

			from.pauseResources(waiting) // The provider sees both edits at once.
			from.updateFields(waiting, to.addressField(20+machine))
			from.updateObject(waiting, func(r lifecycle.Resource) { r.GetProviderConfigReference().Name = to.namespace })
			from.resumeResources(waiting)
			from.awaitReason(waiting, want)
			from.awaitRequestedReconcile(waiting)
			from.awaitConditions(waiting, syncedButNotReady(want, "")...)
			from.deleteObjectAndWait(waiting)
			expectEqual(t, "the offer for "+name, to.getOffer(machine), before)
		}
		move("unrestricted", 1, v1alpha1.ReasonAddressDiffers)

		access := from.newAccessEntry(to.prefix())
		access.Adopt = v1alpha1.TakeoverNever
		to.updateAccess(access)
		move("restricted", 2, v1alpha1.ReasonNotAllowed)
	})
}
