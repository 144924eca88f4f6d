// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// awaitSubnetOf waits until there is a KeaSubnet with a prefix, and it is Ready.
func (fx *fixture) awaitSubnetOf(prefix string) *v1alpha1.KeaSubnet {
	fx.t.Helper()
	found := &v1alpha1.KeaSubnet{}
	testenv.Eventually(fx.t, "a KeaSubnet for "+prefix, func(ctx context.Context) error {
		all := &v1alpha1.KeaSubnetList{}
		if err := fx.client.List(ctx, all, client.InNamespace(fx.namespace)); err != nil {
			return err
		}
		for i := range all.Items {
			if all.Items[i].Spec.ForProvider.Subnet == prefix {
				found = &all.Items[i]
				return nil
			}
		}
		return fmt.Errorf("there are %d others", len(all.Items))
	})
	fx.await(found, isReady, isSynced)
	return found
}

// TestManagedNetworks: the provider takes over from kea-operator, which has made a subnet in the memory of Kea. That one outlasts a
// restart of Kea from now on, and stays when its NetworkNamespace has another prefix, or is deleted. The new network has a
// subnet, too, and a machine; it goes with them.
func TestManagedNetworks(t *testing.T) {
	t.Parallel()
	const hw, first, second = "00:02:12:00:00:0a", "10.65.0.0/24", "10.66.0.0/24"
	fx := newFixture(t, testenv.KeaOptions{})
	fx.command("subnet4-add", object{"subnet4": []object{{
		"id":             7,
		"subnet":         first,
		"valid-lifetime": 4000,
		"pools":          []object{{"pool": "10.65.0.4 - 10.65.0.254"}},
		"option-data":    []object{{"name": "routers", "data": "10.65.0.1"}},
	}}})
	nn := fx.networkNamespace(first)
	edit(fx, nn, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	adopted := fx.awaitSubnetOf(first)
	equal(t, "the subnet-id", *adopted.Status.AtProvider.SubnetID, 7)
	fx.kea.Restart(t)
	awaitSubnet(t, fx.at, 7, true)

	fx.setPrefix(nn, second)
	made := fx.awaitSubnetOf(second)
	id := uint32(*made.Status.AtProvider.SubnetID)
	nc := fx.networkConfiguration("vm01", hw)
	fx.create(nc)
	fx.awaitPhase(nc, vitistack.PhaseReconciling)
	fx.command("lease4-add", object{"ip-address": "10.66.0.4", "hw-address": hw, "subnet-id": id, "valid-lft": 3600})
	fx.awaitPhase(nc, vitistack.PhaseReady)

	fx.delete(nc)
	fx.command("lease4-del", object{"ip-address": "10.66.0.4"})
	fx.delete(nn)
	fx.awaitGone(made)
	fx.awaitGone(adopted)
	awaitSubnet(t, fx.at, id, false)
	awaitSubnet(t, fx.at, 7, true)
}
