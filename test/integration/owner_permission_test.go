// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestOwnerReferencePermission removes the owner reference of a generated KeaSubnet, as the restore of a backup
// does. With OpenShift's admission plugin, only a user who may delete an object can change its owner references.
func TestOwnerReferencePermission(t *testing.T) {
	t.Parallel()
	theirs, err := vitiStackCRDs()
	if err != nil {
		t.Fatal(err)
	}
	plane := testenv.StartControlPlaneWithPlugin(t, "OwnerReferencesPermissionEnforcement", theirs...)
	kube, err := newClient(plane)
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{environment: &environment{client: kube}, t: t, plane: plane, env: []string{"REVISION_NAME="}}
	c.useServiceAccount()
	c.applyKustomization("standalone")
	c.startProvider("--leader-election-namespace=" + providerNamespace)

	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.createObject(fx.newConfig())
	const prefix = "10.65.0.0/24"
	network := fx.createNetworkNamespace(prefix)
	fx.updateObject(network, func(nn *crds.NetworkNamespace) { nn.Annotations["kea.crossplane.io/subnet"] = "managed" })
	subnet := fx.awaitSubnetWithPrefix(prefix)

	fx.updateObject(subnet, func(s *v1alpha1.KeaSubnet) { s.OwnerReferences = nil })
	testenv.Eventually(t, "the restored owner reference", func(ctx context.Context) error {
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(subnet), subnet); err != nil {
			return err
		}
		return errorIf(!metav1.IsControlledBy(subnet, network), "the NetworkNamespace does not control the KeaSubnet")
	})
}
