// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ReadMetadata reads the metadata of one object from the API server's cache. It lists by name, because without
// Crossplane the provider's role does not allow get.
func ReadMetadata(ctx context.Context, apiServer client.Reader, kind schema.GroupVersionKind, key client.ObjectKey) (_ metav1.ObjectMeta, found bool, _ error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	err := apiServer.List(ctx, list, &client.ListOptions{
		Namespace:     key.Namespace,
		FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, key.Name),
		Raw:           &metav1.ListOptions{ResourceVersion: "0"},
	})
	if err != nil || len(list.Items) == 0 {
		return metav1.ObjectMeta{}, false, err
	}
	return list.Items[0].ObjectMeta, true, nil
}
