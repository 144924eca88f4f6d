// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestLease: a machine without a lease waits, which is no error. Once it has one, that address is in the
// spec and reserved, whatever lease the machine gets later.
func TestLease(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.reservation("vm01", params{HWAddress: mac})
	// As those of a NetworkConfiguration have it: one reconcile must do, since none follows that sets it.
	r.Annotations = map[string]string{meta.AnnotationKeyExternalName: mac}
	fx.create(r)
	fx.await(r, notReady(v1alpha1.ReasonAwaitingLease, mac)...)
	fx.checkQuiet(r)
	fx.lease(mac, "10.123.0.150")
	fx.await(r, isReady, isSynced, confirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, ""))
	equal(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "10.123.0.150")
	fx.awaitInKea(mac, "10.123.0.150")

	fx.command("lease4-del", object{"ip-address": "10.123.0.150"})
	fx.lease(mac, "10.123.0.151")
	fx.await(r, isReady, isSynced, confirmed(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, "10.123.0.151"))
	fx.awaitInKea(mac, "10.123.0.150")
	fx.delete(r)
	fx.awaitGone(r)
	fx.awaitNotInKea(mac)
}
