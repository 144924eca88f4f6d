// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// A Resource is a managed resource of this provider's API.
type Resource interface {
	resource.ModernManaged

	GetObservedGeneration() int64
	SetObservedGeneration(g int64)
	GetLastHandledReconcileAt() string
	SetLastHandledReconcileAt(token string)
	GetHandMadeForms() []v1alpha1.HandMadeForm
	SetHandMadeForms(forms []v1alpha1.HandMadeForm)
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

// AllowsRestore reports whether the management policies of a resource let it restore a lost object.
func AllowsRestore(r resource.Manageable) bool {
	return Allows(r, xpv2.ManagementActionCreate) && Allows(r, xpv2.ManagementActionUpdate)
}

// isPaused reports whether a resource is paused. An empty list of management policies pauses a
// resource only if management policies are enabled, which the Synced condition then shows.
func isPaused(r Resource) bool {
	if meta.IsPaused(r) {
		return true
	}
	return len(r.GetManagementPolicies()) == 0 && WasPaused(r)
}

// ObserveOnly reports whether the management policies of a resource allow no change in Kea.
func ObserveOnly(r resource.Manageable) bool {
	return !Allows(r, xpv2.ManagementActionCreate) &&
		!Allows(r, xpv2.ManagementActionUpdate) &&
		!Allows(r, xpv2.ManagementActionDelete)
}

// Adopts reports whether a resource asks to take over an object that belongs to another resource.
func Adopts(r metav1.Object) bool { return isTrue(r, v1alpha1.AnnotationKeyAdopt) }

// ConfirmsRemovals reports whether the deletion of a resource may remove leases and unowned objects.
func ConfirmsRemovals(r metav1.Object) bool { return isTrue(r, v1alpha1.AnnotationKeyConfirmRemovals) }

// Abandoned returns the servers that the deletion of a resource does not wait for.
func Abandoned(r metav1.Object) []string {
	var out []string
	for name := range strings.SplitSeq(r.GetAnnotations()[v1alpha1.AnnotationKeyAbandon], ",") {
		name = strings.TrimSpace(name)
		if name != "" {
			out = append(out, name)
		}
	}
	return out
}

// isTrue reports whether an annotation is "true" in any spelling that strconv.ParseBool accepts.
func isTrue(r metav1.Object, annotation string) bool {
	yes, _ := strconv.ParseBool(strings.TrimSpace(r.GetAnnotations()[annotation]))
	return yes
}

// Older reports whether a was created before b. The namespace and the name break a tie.
func Older(a, b client.Object) bool {
	createdA := a.GetCreationTimestamp()
	createdB := b.GetCreationTimestamp()
	if !createdA.Equal(&createdB) {
		return createdA.Before(&createdB)
	}
	return client.ObjectKeyFromObject(a).String() < client.ObjectKeyFromObject(b).String()
}
