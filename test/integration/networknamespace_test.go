// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	crds "github.com/vitistack/crds/pkg/v1alpha1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestManagedNetworks adopts a subnet that kea-operator has created in Kea's memory. The adopted subnet
// survives a restart of Kea, and stays when its NetworkNamespace changes its prefix or is deleted. The subnet
// that the provider creates for the new prefix is deleted with the NetworkNamespace.
func TestManagedNetworks(t *testing.T) {
	t.Parallel()
	const hw, first, second = "00:02:12:00:00:0a", "10.65.0.0/24", "10.66.0.0/24"
	fx := newFixture(t, testenv.KeaOptions{})
	fx.sendCommand("subnet4-add", jsonObject{"subnet4": []jsonObject{{
		"id":             7,
		"subnet":         first,
		"valid-lifetime": 4000,
		"pools":          []jsonObject{{"pool": "10.65.0.4 - 10.65.0.254"}},
		"option-data":    []jsonObject{{"name": "routers", "data": "10.65.0.1"}},
	}}})
	nn := fx.createNetworkNamespace(first)
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	adopted := fx.awaitSubnetWithPrefix(first)
	expectEqual(t, "the subnet-id", *adopted.Status.AtProvider.SubnetID, 7)
	fx.kea.Restart(t)
	awaitSubnetInKea(t, fx.keaClient, 7)

	fx.updateNetworkStatus(nn, second)
	made := fx.awaitSubnetWithPrefix(second)
	id := uint32(*made.Status.AtProvider.SubnetID)
	nc := fx.newNetworkConfiguration("vm01", hw)
	fx.createObject(nc)
	fx.awaitPhase(nc, vitistack.PhaseReconciling)
	fx.sendCommand("lease4-add", jsonObject{"ip-address": "10.66.0.4", "hw-address": hw, "subnet-id": id, "valid-lft": 3600})
	fx.awaitPhase(nc, vitistack.PhaseReady)

	fx.deleteObject(nc)
	fx.sendCommand("lease4-del", jsonObject{"ip-address": "10.66.0.4"})
	fx.deleteObject(nn)
	fx.awaitDeletion(made)
	fx.awaitDeletion(adopted)
	awaitNoSubnetInKea(t, fx.keaClient, id)
	awaitSubnetInKea(t, fx.keaClient, 7)
}

// TestWaitForGeneratedSubnetIsNoFailure uses a paused KeaSubnet in place of a KeaSubnet that is still in the queue.
func TestWaitForGeneratedSubnetIsNoFailure(t *testing.T) {
	t.Parallel()
	const prefix = "10.65.0.0/24"
	fx := newFixture(t, testenv.KeaOptions{})
	queued := fx.newSubnet("net", subnetParams{Subnet: prefix, Pools: poolIn("10.65.0")})
	queued.Annotations = map[string]string{meta.AnnotationKeyReconciliationPaused: "true"}
	fx.createObject(queued)
	nn := fx.newNetworkNamespace("net")
	nn.Annotations["kea.crossplane.io/subnet"] = "managed"
	fx.createObject(nn)
	fx.updateNetworkStatus(nn, prefix)
	fx.createObject(fx.newNetworkConfiguration("vm01", mac))
	generated := fx.newReservation("vm01-000212345678", reservationParams{})
	fx.awaitReason(generated, v1alpha1.ReasonSubnetNotFound)
	fx.resumeResources(queued)
	fx.awaitReason(generated, v1alpha1.ReasonAwaitingLease)

	fx.createObject(fx.newReservation("mistyped", reservationParams{Subnet: "10.66.0.0/24", HWAddress: otherMAC}))
	fx.awaitLogLine("Resource failed", "mistyped", "SubnetNotFound")
	for _, line := range fx.provider.getLogLinesWith(fx.namespace + "/vm01") {
		if strings.Contains(line, `"level":"warn"`) || strings.Contains(line, "Resource recovered") {
			t.Errorf("the log contains %s", line)
		}
	}
}
