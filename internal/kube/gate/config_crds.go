// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"context"
	"fmt"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// CheckConfigCRDs returns an error if a CRD of provider configurations is terminating, gone or unreadable. A deleted
// CRD indicates that the installation was deleted by mistake, because an uninstallation deletes these CRDs last.
//
// kubectl deletes CRDs in the order of their manifests, which begin with ClusterProviderConfig. Crossplane's CRDs
// are deleted in no fixed order: see docs/backup.md.
func (g *Gate) CheckConfigCRDs(ctx context.Context) error {
	for _, crd := range []CRD{ClusterProviderConfigs, ProviderConfigs} {
		deleted, err := g.isDeleted(ctx, crd.name())
		if err != nil {
			return err
		}
		if deleted {
			return fmt.Errorf(`CustomResourceDefinition %s was deleted: follow "The provider was deleted by mistake" in docs/backup.md`, crd.name())
		}
	}
	return nil
}

// isDeleted asks the API server whether a CRD is terminating or gone. Watches are not ordered with each other, so
// the deletion of a resource can reach the provider before the earlier deletion of a CRD.
func (g *Gate) isDeleted(ctx context.Context, name string) (bool, error) {
	// Without Crossplane, the provider may list CRDs, but not get them.
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinitionList"))
	err := g.clients.apiServer.List(ctx, list, &client.ListOptions{
		FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, name),

		// The API server's cache is recent enough, because it also triggers the deletion of a CRD's resources.
		Raw: &metav1.ListOptions{ResourceVersion: "0"},
	})
	if err != nil {
		return false, fmt.Errorf("cannot check whether CustomResourceDefinition %s exists: %w", name, err)
	}
	return len(list.Items) == 0 || !list.Items[0].DeletionTimestamp.IsZero(), nil
}
