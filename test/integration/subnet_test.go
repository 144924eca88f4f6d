// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestNetworkWithMachines applies a subnet and its machines together. Both are restored after a
// restart of Kea. The subnet is deleted once the machines are deleted and the loss of the remaining
// leases is confirmed.
func TestNetworkWithMachines(t *testing.T) {
	t.Parallel()
	const id = derivedSubnetID
	fx := newFixture(t, testenv.KeaOptions{})
	var machines []*v1alpha1.KeaReservation
	for n := range 3 {
		machines = append(machines, fx.newReservation(fmt.Sprintf("vm%d", n), reservationParams{
			HWAddress: macOf(n),
			Subnet:    "10.64.3.0/24",
			IPAddress: fmt.Sprintf("10.64.3.%d", 10+n),
		}))
		fx.createObject(machines[n])
	}
	n := fx.newSubnet("web", v1alpha1.KeaSubnetParameters{
		Pools:      []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}},
		OptionData: []v1alpha1.OptionData{{Name: "routers", Data: "10.64.3.1"}},
	})
	fx.createObject(n)
	fx.awaitConditions(n, isReady, isSynced, condition{Type: v1alpha1.TypePersisted, Status: corev1.ConditionFalse})
	expectEqual(t, "the subnet-id", *n.Status.AtProvider.SubnetID, id)
	for _, m := range machines {
		fx.awaitConditions(m, isReady, isSynced)
	}

	fx.kea.Restart(t)
	awaitSubnetInKea(t, fx.keaClient, id)
	for _, m := range machines {
		testenv.Eventually(t, m.Name+" to be back", func(ctx context.Context) error {
			_, err := fx.keaClient.Reservation(ctx, kea.TargetMemory, id, kea.HWAddress(m.Spec.ForProvider.HWAddress))
			return err
		})
	}
	fx.awaitConditions(n, isReady, isSynced)
	fx.awaitSubnetIdle(n)

	for i := range 12 {
		fx.sendCommand("lease4-add", jsonObject{
			"ip-address": fmt.Sprintf("10.64.3.%d", 100+i),
			"hw-address": macOf(100 + i),
			"subnet-id":  id,
			"valid-lft":  3600,
		})
	}
	fx.deleteObject(n)
	left := func(message string) condition {
		return condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: message}
	}
	fx.awaitConditions(n, left("3 reservations ("), left("12 active leases ("))
	for _, m := range machines {
		fx.deleteObject(m)
	}
	fx.awaitConditions(n, left("which has 12 active leases ("), left(v1alpha1.AnnotationKeyConfirmRemovals))
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, v1alpha1.AnnotationKeyConfirmRemovals, "true")
	})
	fx.awaitDeletion(n)
	awaitNoSubnetInKea(t, fx.keaClient, id)
}

// TestSubnetRefusedLifetime covers the refusals that Kea reports without a position in the command.
// The spec's lower bound exceeds the lifetime that the subnet inherits.
func TestSubnetRefusedLifetime(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Extra: jsonObject{"valid-lifetime": 600, "min-valid-lifetime": 300, "max-valid-lifetime": 900}})
	n := fx.newSubnet("web", v1alpha1.KeaSubnetParameters{MinValidLifetime: &metav1.Duration{Duration: time.Hour}})
	fx.createObject(n)
	fx.awaitConditions(n, syncedButNotReady(v1alpha1.ReasonRefused, "min-valid-lifetime")...)
	expectEqual(t, "the number of subnet4-add", fx.countCommands("subnet4-add"), 1)
}
