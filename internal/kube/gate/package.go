// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
)

// PackageDeleted reports whether Kubernetes is deleting the objects of the provider's Crossplane package. The
// ProviderRevision owns the CRDs of provider configurations directly, so their deletion starts before the deletion
// of the managed resources, and lasts while a configuration is in use. Call it only from a running part.
func (g *Gate) PackageDeleted(ctx context.Context) (bool, error) {
	found, _ := g.crds.split([]CRD{ProviderConfigs, ClusterProviderConfigs})
	isRevision := func(owner metav1.OwnerReference) bool { return owner.Kind == "ProviderRevision" }
	for _, crd := range found {
		if !slices.ContainsFunc(crd.OwnerReferences, isRevision) {
			continue
		}
		if deleted, err := g.isDeleted(ctx, crd.Name); deleted || err != nil {
			return deleted, err
		}
	}
	return false, nil
}

// isDeleted asks the API server whether a CRD is terminating or gone. Watches are not ordered with each other, so
// the deletion of a resource can reach the provider before the earlier deletion of a CRD.
func (g *Gate) isDeleted(ctx context.Context, name string) (bool, error) {
	list, err := g.clients.crds.ApiextensionsV1().CustomResourceDefinitions().List(ctx, metav1.ListOptions{
		FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, name).String(),

		// The API server's cache is recent enough, because it also triggers the deletion of a CRD's resources.
		ResourceVersion: "0",
	})
	if err != nil {
		return false, fmt.Errorf("cannot read CustomResourceDefinition %s: %w", name, err)
	}
	return len(list.Items) == 0 || !list.Items[0].DeletionTimestamp.IsZero(), nil
}
