// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"reflect"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Resource is a managed resource of this provider's API.
type Resource interface {
	resource.ModernManaged

	GetObservedGeneration() int64
	SetObservedGeneration(g int64)
	GetLastHandledReconcileAt() string
	SetLastHandledReconcileAt(token string)
}

// KindName returns the kind of a resource. As in the scheme, that is the name of its type.
func KindName(r Resource) string { return reflect.TypeOf(r).Elem().Name() }

// Name returns "namespace/name", which identifies a resource in the ownership marker.
func Name(r metav1.Object) string { return r.GetNamespace() + "/" + r.GetName() }

// Allows reports whether the management policies of a resource allow an action. As in
// crossplane-runtime, an empty list allows every action unless it pauses the resource (see isPaused).
func Allows(r resource.Manageable, a xpv2.ManagementAction) bool {
	p := r.GetManagementPolicies()
	return len(p) == 0 || slices.Contains(p, xpv2.ManagementActionAll) || slices.Contains(p, a)
}

// isPaused reports whether a resource is paused. An empty list of management policies pauses a
// resource only if management policies are enabled, which the Synced condition then shows.
func isPaused(r Resource) bool {
	return meta.IsPaused(r) || len(r.GetManagementPolicies()) == 0 && r.GetCondition(xpv2.TypeSynced).Reason == xpv2.ReasonReconcilePaused
}

// ObserveOnly reports whether the management policies of a resource allow no change in Kea.
func ObserveOnly(r resource.Manageable) bool {
	return !Allows(r, xpv2.ManagementActionCreate) && !Allows(r, xpv2.ManagementActionUpdate) && !Allows(r, xpv2.ManagementActionDelete)
}
