// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestLease checks that a machine without a lease waits without an error. Its first leased address is then
// written to the spec and stays reserved, even if the machine later gets another lease.
func TestLease(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	r := fx.newReservation("vm01", reservationParams{HWAddress: mac})
	// A generated KeaReservation already has its external name. No second reconcile follows to set the name,
	// so the first must suffice.
	r.Annotations = map[string]string{meta.AnnotationKeyExternalName: mac}
	fx.createObject(r)
	fx.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAwaitingLease, mac)...)
	fx.awaitReservationsIdle(r)
	fx.createLease(mac, "10.123.0.150")
	fx.awaitConditions(r, isReady, isSynced, leaseConfirmed(corev1.ConditionTrue, v1alpha1.ReasonLeaseMatches, ""))
	expectEqual(t, "spec.forProvider.ipAddress", r.Spec.ForProvider.IPAddress, "10.123.0.150")
	fx.awaitHost(mac, "10.123.0.150")

	fx.sendCommand("lease4-del", jsonObject{"ip-address": "10.123.0.150"})
	fx.createLease(mac, "10.123.0.151")
	fx.awaitConditions(r, isReady, isSynced, leaseConfirmed(corev1.ConditionFalse, v1alpha1.ReasonOtherLease, "10.123.0.151"))
	fx.awaitHost(mac, "10.123.0.150")
	fx.deleteObjectAndWait(r)
	fx.awaitNoHost(mac)
}

// TestClonedClientID checks that a clone is not advised to delete its original's lease.
func TestClonedClientID(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, poolOfThree())
	for n := range 2 {
		fx.sendCommand("lease4-add", jsonObject{"ip-address": addressOf(100 + n), "hw-address": macOf(n), "client-id": "ff:00:00:00:01:00:02:ab:11"})
	}
	clone := fx.newReservation("clone", reservationParams{HWAddress: macOf(1)})
	fx.createObject(clone)
	fx.awaitConditions(clone, isReady, hasWarning(v1alpha1.ReasonMayBeIgnored, "shares its client-id with "+macOf(0)))
	if text := formatReservation(t, clone); strings.Contains(text, leaseDeletion) {
		t.Errorf("the clone is advised to delete a lease:\n%s", text)
	}
}
