// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// observe lets the provider look and nothing else.
var observe = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}

// TestPolicies: a reservation that is there is observed, then managed, then left alone for a while, and
// stays in Kea when its resource goes.
func TestPolicies(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.put(kea.Reservation{Identifier: kea.HWAddress(mac), IPAddress: addr("10.123.0.60"), Hostname: "by-hand"})
	r := fx.reservation("vm01", params{HWAddress: mac})
	r.Spec.ManagementPolicies = observe
	fx.created(r)
	equal(t, "atProvider.hostname", r.Status.AtProvider.Hostname, "by-hand")
	equal(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "")
	equal(t, "the owner", owner(fx.observed(mac)), "")

	edit(fx, r, func(r *v1alpha1.KeaReservation) {
		r.Spec.ManagementPolicies = xpv2.ManagementPolicies{
			xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
		}
	})
	fx.awaitMarked(mac, "vm01")
	fx.await(r, isReady, isSynced)
	equal(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "10.123.0.60")

	pause := func(paused string, hostname string) {
		edit(fx, r, func(r *v1alpha1.KeaReservation) {
			meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: paused})
			r.Spec.ForProvider.Hostname = new(hostname)
		})
	}
	pause("true", "paused")
	fx.await(r, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused})
	equal(t, "the hostname in Kea", fx.observed(mac).Hostname, "by-hand")
	pause("false", "managed")
	fx.await(r, isReady, isSynced)
	equal(t, "the hostname in Kea", fx.observed(mac).Hostname, "managed")

	fx.delete(r)
	fx.awaitGone(r)
	fx.awaitInKea(mac, "10.123.0.60")
}
