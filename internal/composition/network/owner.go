// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// OwnerExists asks the API server whether a cached owner still exists and is not being deleted. Call it
// before replacing or adopting a dependent.
//
// Each kind has its own watch, so a controller can see the garbage collector delete or orphan a dependent
// before it sees the owner's deletion. A new reference to that owner would make the garbage collector
// delete the dependent, even after kubectl delete --cascade=orphan.
//
// OwnerExists lists by name, because the provider's ClusterRole does not allow get.
func OwnerExists(ctx context.Context, apiServer client.Reader, kind schema.GroupVersionKind, owner client.Object) (bool, error) {
	found := &metav1.PartialObjectMetadataList{}
	found.SetGroupVersionKind(kind)
	if err := apiServer.List(ctx, found, client.InNamespace(owner.GetNamespace()), client.MatchingFields{metav1.ObjectNameField: owner.GetName()}); err != nil {
		return false, fmt.Errorf("cannot check that %s %s still exists: %w", kind.Kind, owner.GetName(), err)
	}
	return slices.ContainsFunc(found.Items, func(o metav1.PartialObjectMetadata) bool {
		return o.UID == owner.GetUID() && !meta.WasDeleted(&o)
	}), nil
}
