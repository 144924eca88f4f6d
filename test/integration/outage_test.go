// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// notSynced is what a resource is whose Kea cannot be asked.
func notSynced(message string) is {
	return is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: message}
}

// TestOutage: Kea stops, and returns with nothing in memory. KeaReservations that are made, changed and deleted
// meanwhile report the outage, and are carried out when Kea is back. The others are restored, also one whose
// address is in no spec and whose lease is gone.
func TestOutage(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	leased := fx.reservation("leased", params{HWAddress: mac})
	leased.Spec.ManagementPolicies = xpv2.ManagementPolicies{
		xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionDelete,
	}
	fx.lease(mac, "10.123.0.150")
	fx.created(leased)
	added := fx.numbered(1)
	changed := fx.created(fx.numbered(2))
	deleted := fx.created(fx.numbered(3))

	fx.kea.Stop()
	const stopped = "connection refused: kea-dhcp4 is not running"
	fx.await(fx.config(), is{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Message: stopped})
	fx.create(added)
	edit(fx, changed, withAddress("10.123.0.20"))
	fx.delete(deleted)
	fx.await(added, notSynced(stopped))
	fx.await(changed, notSynced(stopped))
	fx.await(deleted, notSynced("cannot remove the reservation from kea1"))
	fx.await(leased, isReady, isSynced)
	equal(t, "the generation that Kea is known to have", changed.Status.ObservedGeneration, changed.Generation-1)

	fx.kea.Start(t)
	fx.awaitGone(deleted)
	fx.awaitInKea(mac, "10.123.0.150")
	fx.awaitInKea(macOf(1), "10.123.0.1")
	fx.awaitInKea(macOf(2), "10.123.0.20")
	fx.awaitNotInKea(macOf(3))
	for _, r := range []*v1alpha1.KeaReservation{leased, added, changed} {
		fx.await(r, isReady, isSynced)
		equal(t, "the generation that Kea is known to have", r.Status.ObservedGeneration, r.Generation)
	}
	equal(t, "spec.forProvider.ipAddress", leased.Spec.ForProvider.IPAddress, "")
}
