// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Resource is a managed resource of this provider's API.
type Resource interface {
	resource.ModernManaged

	GetObservedGeneration() int64
	SetObservedGeneration(g int64)
	GetLastHandledReconcileAt() string
	SetLastHandledReconcileAt(token string)
}

// A Kind describes a kind of managed resource. Only SetExternalName and the external client may
// modify a resource; the other functions receive objects from the cache.
type Kind[T Resource] struct {
	CRD     gate.CRD
	GVK     schema.GroupVersionKind
	New     func() T
	NewList func() client.ObjectList

	// Connector returns the connector of the kind's external client.
	//
	// Kea applies a command before it answers, so the client is synchronous: Create and Update read
	// the result back into the status, and Delete returns nil only when nothing is left to delete.
	// Changes that the client makes to the spec are saved.
	Connector func(ScopeOpener, event.Recorder) managed.TypedExternalConnector[T]
	// SetExternalName derives the external name from the spec.
	SetExternalName func(T) error

	// Subnet returns the subnet that spec.access must allow.
	Subnet func(T) (kea.SubnetRef, error)
	// ExternalKey identifies the resource's object in Kea, or is empty if the spec is invalid. When a
	// resource is deleted, the other resources with the same key are enqueued.
	ExternalKey func(T) mirror.Topic
	// CreationState returns how far the creation of the object in Kea has progressed.
	CreationState func(T) CreationState
	// IsBlocked reports whether a reason of the Ready condition is an obstacle that the provider
	// cannot remove.
	IsBlocked func(reason xpv2.ConditionReason) bool

	// The remaining functions are optional.

	// Allows reports whether an entry of spec.access applies to the kind. By default, all do.
	Allows func(v1alpha1.Access) bool
	// Published returns the topics of the values in a resource's status that other resources must not
	// take. The resources that depend on such a topic are enqueued when the value is released.
	Published func(T) []mirror.Topic
	// Expect prepares the first reconcile of a new resource. It reports whether it started a lookup
	// in Kea whose result enqueues the resource.
	Expect func(T, Scope) bool
	// Forget drops what the servers remember about a resource that no longer uses them.
	Forget func(T, *servers.Set)
	// Pause stops any work that the servers do in the background for a paused resource.
	Pause func(T, *servers.Set)
	// Count is called with all resources that this process serves, periodically while they change.
	Count func([]T)
}

// CreationState records how far creation has progressed, according to the stored object.
type CreationState int

// Creation states, in order of progress.
const (
	// NotCreated means that the resource has no object in Kea.
	NotCreated CreationState = iota
	// MaybeCreated means that the object may exist, although no write is known to have started.
	MaybeCreated
	// CreationStarted means that the external-create-pending annotation has been saved.
	CreationStarted
	// Created means that the object existed when it was last observed.
	Created
)

// WaitError marks an error that needs no retry: the resource is enqueued when Kea changes.
type WaitError struct{ Err error }

// Error returns the text of the error.
func (e *WaitError) Error() string { return e.Err.Error() }

// Unwrap returns the error.
func (e *WaitError) Unwrap() error { return e.Err }

// kind is a Kind without its type.
type kind struct {
	crd           gate.CRD
	gvk           schema.GroupVersionKind
	empty         func() Resource
	emptyList     func() client.ObjectList
	subnet        func(Resource) (kea.SubnetRef, error)
	externalKey   func(Resource) mirror.Topic
	creationState func(Resource) CreationState
	isBlocked     func(xpv2.ConditionReason) bool
	allows        func(v1alpha1.Access) bool
	published     func(Resource) []mirror.Topic
	expect        func(Resource, Scope) bool
	forget        func(Resource, *servers.Set)
	pause         func(Resource, *servers.Set)
	count         func([]Resource)
}

// untyped returns the kind without its type. Its functions accept only resources of type T.
func (k Kind[T]) untyped() kind {
	out := kind{
		crd: k.CRD, gvk: k.GVK, empty: func() Resource { return k.New() }, emptyList: k.NewList,
		subnet:        func(r Resource) (kea.SubnetRef, error) { return k.Subnet(r.(T)) },
		externalKey:   func(r Resource) mirror.Topic { return k.ExternalKey(r.(T)) },
		creationState: func(r Resource) CreationState { return k.CreationState(r.(T)) },
		isBlocked:     k.IsBlocked,
		allows:        k.Allows,
		published:     func(Resource) []mirror.Topic { return nil },
		expect:        func(Resource, Scope) bool { return false },
		forget:        func(Resource, *servers.Set) {},
		pause:         func(Resource, *servers.Set) {},
		count:         func([]Resource) {},
	}
	if k.Published != nil {
		out.published = func(r Resource) []mirror.Topic { return k.Published(r.(T)) }
	}
	if k.Expect != nil {
		out.expect = func(r Resource, s Scope) bool { return k.Expect(r.(T), s) }
	}
	if k.Forget != nil {
		out.forget = func(r Resource, set *servers.Set) { k.Forget(r.(T), set) }
	}
	if k.Pause != nil {
		out.pause = func(r Resource, set *servers.Set) { k.Pause(r.(T), set) }
	}
	if k.Count != nil {
		out.count = func(all []Resource) { k.Count(typed[T](all)) }
	}
	return out
}

// typed returns the resources of a type.
func typed[T Resource](all []Resource) []T {
	out := make([]T, 0, len(all))
	for _, r := range all {
		if t, ok := r.(T); ok {
			out = append(out, t)
		}
	}
	return out
}

// restoreTime is the minimum time between creating a resource and restoring it from a backup.
const restoreTime = 10 * time.Minute

// IsRestored reports whether a resource was restored from a backup, in which case its
// external-create-pending annotation is older than the resource.
func IsRestored(r client.Object) bool {
	begun := meta.GetExternalCreatePending(r)
	return !begun.IsZero() && r.GetCreationTimestamp().Sub(begun) >= restoreTime
}
