// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// Kinds that the steps read.
var (
	provider           = schema.GroupVersionKind{Group: "pkg.crossplane.io", Version: "v1", Kind: "Provider"}
	providerRevision   = provider.GroupVersion().WithKind("ProviderRevision")
	function           = provider.GroupVersion().WithKind("Function")
	resourceDefinition = schema.GroupVersionKind{Group: "apiextensions.crossplane.io", Version: "v2", Kind: "CompositeResourceDefinition"}
	host               = schema.GroupVersionKind{Group: "platform.example.org", Version: "v1alpha1", Kind: "Host"}
	pod                = schema.GroupVersionKind{Version: "v1", Kind: "Pod"}
	keaReservation     = v1alpha1.SchemeGroupVersion.WithKind(v1alpha1.KeaReservationKind)
)

// providerKinds lists the kinds that the provider reads and writes.
var providerKinds = []schema.GroupVersionKind{
	keaReservation,
	v1alpha1.ProviderConfigGroupVersionKind,
	v1alpha1.ClusterProviderConfigGroupVersionKind,
	vitistack.NetworkConfigurationGroupVersionKind,
	vitistack.GroupVersion.WithKind("NetworkNamespace"),
}

// list lists objects of any kind.
func (w *world) list(ctx context.Context, gvk schema.GroupVersionKind, o ...client.ListOption) ([]metav1.PartialObjectMetadata, error) {
	l := &metav1.PartialObjectMetadataList{}
	l.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	err := w.client.List(ctx, l, o...)
	return l.Items, err
}

// checkNoneExist returns an error if any object of the kind exists.
func (w *world) checkNoneExist(ctx context.Context, gvk schema.GroupVersionKind, o ...client.ListOption) error {
	items, err := w.list(ctx, gvk, o...)
	if err != nil {
		return err
	}
	if len(items) > 0 {
		return fmt.Errorf("there is %s %s, with the finalizers %v", gvk.Kind, items[0].Name, items[0].Finalizers)
	}
	return nil
}
