// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestOutage stops Kea and starts it again with empty memory. KeaReservations that are created, changed or
// deleted meanwhile report the outage, and are applied when Kea is back. The others are restored, including a
// reservation that has neither an address in its spec nor a lease.
func TestOutage(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	leased := fx.newReservation("leased", reservationParams{HWAddress: mac})
	leased.Spec.ManagementPolicies = xpv2.ManagementPolicies{
		xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionDelete,
	}
	fx.createLease(mac, "10.123.0.150")
	fx.createReadyReservation(leased)
	added := fx.newNumberedReservation(1)
	changed := fx.createReadyReservation(fx.newNumberedReservation(2))
	deleted := fx.createReadyReservation(fx.newNumberedReservation(3))

	fx.kea.Stop()
	const stopped = "connection refused: kea-dhcp4 is not running"
	fx.awaitConditions(fx.newConfig(), condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Message: stopped})
	fx.createObject(added)
	fx.updateObject(changed, withAddress("10.123.0.20"))
	fx.deleteObject(deleted)
	fx.awaitConditions(added, isNotSynced(stopped))
	fx.awaitConditions(changed, isNotSynced(stopped))
	fx.awaitConditions(deleted, isNotSynced("cannot remove the reservation from kea1"))
	fx.awaitConditions(leased, isReady, isSynced)
	expectEqual(t, "the generation that Kea is known to have", changed.Status.ObservedGeneration, changed.Generation-1)

	fx.kea.Start(t)
	fx.awaitDeletion(deleted)
	fx.awaitHost(mac, "10.123.0.150")
	fx.awaitHost(macOf(1), "10.123.0.1")
	fx.awaitHost(macOf(2), "10.123.0.20")
	fx.awaitNoHost(macOf(3))
	for _, r := range []*v1alpha1.KeaReservation{leased, added, changed} {
		fx.awaitConditions(r, isReady, isSynced)
		expectEqual(t, "the generation that Kea is known to have", r.Status.ObservedGeneration, r.Generation)
	}
	expectEqual(t, "spec.forProvider.ipAddress", leased.Spec.ForProvider.IPAddress, "")
}
