// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestReadOnlyAccount checks that a read-only account is enough for observed resources, and that the provider
// attempts no write. A resource that needs a write names the refused command.
func TestReadOnlyAccount(t *testing.T) {
	t.Parallel()
	f := &commandFilter{refuses: changesKea}
	fx := newFixture(t, testenv.KeaOptions{}, f.startProxy(t))
	fx.createHostFromJSON(inMemory, mac, "10.123.0.60", nil)
	r := fx.newReservation("vm01", reservationParams{HWAddress: mac})
	r.Spec.ManagementPolicies = observeOnly
	fx.createReadyReservation(r)
	expectEqual(t, "status.atProvider.ipAddress", r.Status.AtProvider.IPAddress, "10.123.0.60")
	fx.awaitConditions(fx.newConfig(), isReady)
	if n, names := f.getRefusedCommands(); n > 0 {
		t.Errorf("commands that write were sent: %v", names)
	}
	fx.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ManagementPolicies = nil })
	fx.awaitConditions(r, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "reservation-update"})
}
