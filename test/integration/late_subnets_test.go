// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const reasonNoSubnets = "NoSubnets"

// TestLateSubnets checks that no status loses its address, even briefly, while Kea runs without subnets. Kea
// does so when a sidecar sends config-set after the start.
func TestLateSubnets(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{})
	fx.createNetworkNamespace(subnet)
	nc := fx.newNetworkConfiguration("machine", "00:02:12:00:00:0a")
	fx.createLease("00:02:12:00:00:0a", "10.123.0.110")
	fx.createObject(nc)
	fx.awaitPhase(nc, vitistack.PhaseReady)
	r := fx.createReadyReservation(fx.newStaticReservation("vm01", "10.123.0.50"))
	fx.awaitSnapshots(2)

	// After the grace period the provider rightly treats the subnets as removed. A busy machine can take
	// that long, and such an attempt proves nothing.
	testenv.Eventually(t, "an attempt within the grace period", func(context.Context) error {
		absent, lost := removeSubnetsTemporarily(fx, r, nc)
		if len(lost) > 0 && absent >= mirror.SubnetGrace {
			return fmt.Errorf("the subnets were absent for %s", absent)
		}
		for _, found := range lost {
			t.Error(found)
		}
		return nil
	})
}

// removeSubnetsTemporarily removes Kea's subnets until every KeaReservation has been reconciled, and waits for
// the recovery. It returns an upper limit for the time that the provider saw no subnets, and each status
// that lacked its address.
func removeSubnetsTemporarily(fx *fixture, r *v1alpha1.KeaReservation, nc *vitistack.NetworkConfiguration) (absent time.Duration, lost []string) {
	fx.t.Helper()
	lostReservations := fx.watchViolations(&v1alpha1.KeaReservationList{}, func(r *v1alpha1.KeaReservation) error {
		if at := r.Status.AtProvider; at.IPAddress == "" || at.Subnet == "" || at.SubnetID == nil {
			return fmt.Errorf("status.atProvider has %q in %q: %s", at.IPAddress, at.Subnet, formatConditions(r))
		}
		return nil
	})
	lostMachines := fx.watchViolations(&vitistack.NetworkConfigurationList{}, func(nc *vitistack.NetworkConfiguration) error {
		interfaces := nc.Status.NetworkInterfaces
		showsAddress := len(interfaces) == 1 && slices.Equal(interfaces[0].IPv4Addresses, []string{"10.123.0.110"})
		if !showsAddress || nc.Status.Phase == vitistack.PhaseError {
			return fmt.Errorf("it is %s with %+v: %s", nc.Status.Phase, interfaces, nc.Status.Message)
		}
		return nil
	})
	var nets any
	start := time.Now()
	fx.updateKeaConfig(func(dhcp4 jsonObject) {
		nets = dhcp4["subnet4"]
		dhcp4["subnet4"] = []any{}
	})
	pc := fx.newConfig()
	fx.awaitConditions(pc, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: reasonNoSubnets})
	// Snapshots can be far apart, so request the reconciles instead of waiting for them.
	all := &v1alpha1.KeaReservationList{}
	if err := fx.client.List(fx.t.Context(), all, client.InNamespace(fx.namespace)); err != nil {
		fx.t.Fatal(err)
	}
	for i := range all.Items {
		fx.awaitRequestedReconciles(&all.Items[i])
	}
	fx.updateKeaConfig(func(dhcp4 jsonObject) { dhcp4["subnet4"] = nets })
	fx.awaitConditions(pc, isReady)
	absent = time.Since(start)
	fx.awaitHost(mac, "10.123.0.50")
	fx.awaitHost("00:02:12:00:00:0a", "10.123.0.110")
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitPhase(nc, vitistack.PhaseReady)
	fx.awaitSnapshots(2)
	return absent, append(lostReservations(), lostMachines()...)
}

// TestSubnetsThatComeLater checks that a reservation that is created while Kea has no subnets is applied once
// the subnets exist.
func TestSubnetsThatComeLater(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Extra: jsonObject{"subnet4": []any{}}})
	r := fx.newStaticReservation("vm01", "10.123.0.50")
	fx.createObject(r)
	fx.awaitConfigReady()
	fx.awaitRequestedReconciles(r)
	fx.updateKeaConfig(func(dhcp4 jsonObject) { dhcp4["subnet4"] = []any{jsonObject{"id": 1, "subnet": subnet}} })
	fx.awaitConditions(r, isReady, isSynced)
	fx.awaitHost(mac, "10.123.0.50")
}
