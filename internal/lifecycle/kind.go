// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// A Resource is a managed resource of this provider's API.
type Resource interface {
	resource.ModernManaged

	GetObservedGeneration() int64
	SetObservedGeneration(g int64)
	GetLastHandledReconcileAt() string
	SetLastHandledReconcileAt(token string)
}

// A Kind is all that must be known of a kind of managed resources. Its functions are pure, except Open, Expect, Forget and
// Count. They must not change a resource, except Open.
type Kind[T Resource] struct {
	CRD     gate.CRD
	GVK     schema.GroupVersionKind
	New     func() T
	NewList func() client.ObjectList

	// Status returns the status of a resource, and the conditions in it.
	Status func(T) (status any, conditions *[]xpv2.Condition)
	// Subnet is the one that a resource is in, which decides who may have it.
	Subnet func(T) (kea.SubnetRef, error)
	// ExternalKey is what a resource is about in Kea, such as its device; "" if that cannot be read. Of several resources with
	// the same subject one has it, and the others hear when it goes.
	ExternalKey func(T) mirror.Topic
	// CreationState says what Kea may have of a resource.
	CreationState func(T) CreationState
	// IsBlocked reports whether a resource that is not Ready for this reason stays so until a user does something.
	IsBlocked func(reason xpv2.ConditionReason) bool

	// Open begins a reconcile. It may correct the external name. An error is for a spec that cannot be used.
	Open func(T, Scope) (Work, error)

	// The others may be nil.

	// Allows reports whether an entry of spec.access lets namespaces have resources of the kind. Each does without it.
	Allows func(v1alpha1.Access) bool
	// Inherits reports whether something in Kea was left to a resource that has never been there itself.
	Inherits func(T, *servers.Set) bool
	// Expect says that a new resource is reconciled soon. It reports whether the servers are asked for something that wakes
	// it before.
	Expect func(T, Scope) bool
	// Forget drops what the servers remember for a resource that is gone, or has others now.
	Forget func(T, *servers.Set)
	// Yields reports whether an update leaves the subject to other resources, which are to hear of it.
	Yields func(before, now T) bool
	// Count is called at intervals with all resources that this process serves.
	Count func([]T)
}

// A CreationState says what Kea may have of a resource, by what the API server has of that. A greater one says more.
type CreationState int

// Values of Trace.
const (
	// NotCreated means that Kea has nothing of the resource.
	NotCreated CreationState = iota
	// MaybeCreated means that Kea may have something, though no create is known to have begun.
	MaybeCreated
	// CreationStarted means that a create has begun: the shell has written the annotation that precedes it.
	CreationStarted
	// Created means that Kea had something when the resource was last observed.
	Created
)

// A Scope is what one reconcile may work with.
type Scope struct {
	// Servers of the provider configuration; nil for a resource that may not use its subnet, if none run.
	Servers *servers.Set
	// Grant has the rights of the resource's namespace.
	Grant ownership.Grant
	// CheckNew returns an error if the resource is new, and nothing new may be made in Kea now. The resource hears when that
	// changes.
	CheckNew func() error
	// Admits reports whether another resource of the kind uses its provider configuration, or may begin to.
	Admits func(Resource) bool
}

// Work is what one reconcile does about one resource. It changes the status, and the spec where it says so; the shell writes
// both.
type Work interface {
	// Observe puts into the status how the resource stands, by what is known of the servers.
	Observe(ctx context.Context) (Observation, error)
	// Apply does the step that Observe has found, and puts into the status how the resource stands then, also after an error.
	// The API server knows by then that Kea may have something of the resource.
	Apply(ctx context.Context) (Applied, error)
	// Release removes what the resource has in Kea.
	Release(ctx context.Context) (Released, error)
}

// A Step is what is to be done in Kea. The management policies may forbid it.
type Step int

// Steps.
const (
	Nothing Step = iota
	Create
	Update
)

// An Observation is how a resource stands.
type Observation struct {
	Step Step
	// Absent means that there is nothing to observe, which is an error where nothing else is allowed.
	Absent bool
	// Denied means that the resource may not use its subnet. It does not keep the provider configuration then.
	Denied bool
	// SpecChanged means that a field of the spec was filled in, or taken back.
	SpecChanged bool
	// Difference between Kea and the spec, for the log.
	Difference string
}

// Applied is the result of Apply, also after an error.
type Applied struct {
	// SpecChanged is as in Observation.
	SpecChanged bool
	// Warnings become events.
	Warnings []Warning
}

// A Warning is an event about something that went well but for one thing.
type Warning struct {
	Reason  event.Reason
	Message string
}

// Released is the result of Release.
type Released int

// Values of Released.
const (
	// Pending means that there is something left, which is released when something else has happened.
	Pending Released = iota
	// Absent means that Kea had nothing of the resource, or that another resource has it now.
	Absent
	// Removed means that it was removed, and every server has confirmed that.
	Removed
)

// WaitError is an error that goes when something in Kea has changed of which the resource hears: it need not be tried again
// before.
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
	status        func(Resource) (any, *[]xpv2.Condition)
	subnet        func(Resource) (kea.SubnetRef, error)
	externalKey   func(Resource) mirror.Topic
	creationState func(Resource) CreationState
	isBlocked     func(xpv2.ConditionReason) bool
	open          func(Resource, Scope) (Work, error)
	allows        func(v1alpha1.Access) bool
	inherits      func(Resource, *servers.Set) bool
	expect        func(Resource, Scope) bool
	forget        func(Resource, *servers.Set)
	yields        func(before, now Resource) bool
	count         func([]Resource)
}

// untyped returns the kind without its type. Its functions must get resources of the type alone.
func (k Kind[T]) untyped() kind {
	out := kind{
		crd: k.CRD, gvk: k.GVK, empty: func() Resource { return k.New() }, emptyList: k.NewList,
		status:        func(r Resource) (any, *[]xpv2.Condition) { return k.Status(r.(T)) },
		subnet:        func(r Resource) (kea.SubnetRef, error) { return k.Subnet(r.(T)) },
		externalKey:   func(r Resource) mirror.Topic { return k.ExternalKey(r.(T)) },
		creationState: func(r Resource) CreationState { return k.CreationState(r.(T)) },
		isBlocked:     k.IsBlocked,
		open:          func(r Resource, s Scope) (Work, error) { return k.Open(r.(T), s) },
		allows:        k.Allows,
		inherits:      func(Resource, *servers.Set) bool { return false },
		expect:        func(Resource, Scope) bool { return false },
		forget:        func(Resource, *servers.Set) {},
		yields:        func(_, _ Resource) bool { return false },
		count:         func([]Resource) {},
	}
	if k.Inherits != nil {
		out.inherits = func(r Resource, set *servers.Set) bool { return k.Inherits(r.(T), set) }
	}
	if k.Expect != nil {
		out.expect = func(r Resource, s Scope) bool { return k.Expect(r.(T), s) }
	}
	if k.Forget != nil {
		out.forget = func(r Resource, set *servers.Set) { k.Forget(r.(T), set) }
	}
	if k.Yields != nil {
		out.yields = func(before, now Resource) bool { return k.Yields(before.(T), now.(T)) }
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

// restoreTime is the least time between the creation of a resource and its restoration from a backup.
const restoreTime = 10 * time.Minute

// IsRestored reports whether a resource was restored from a backup: the annotation that precedes a create is older than the
// resource itself.
func IsRestored(r client.Object) bool {
	begun := meta.GetExternalCreatePending(r)
	return !begun.IsZero() && r.GetCreationTimestamp().Sub(begun) >= restoreTime
}
