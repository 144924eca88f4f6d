// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vitistack/provider-kea/internal/connection"
)

// Rivals applies the rules for several resources of one kind that name the same object in Kea.
//
// A rename in Git creates one resource and deletes another, in either order. The deleted resource
// leaves its object in Kea, with its marker, and the successor in the same namespace inherits it.
type Rivals[T Resource] struct {
	// Self is the resource that is being reconciled.
	Self T
	// All contains the resources with the same external key. It may include Self.
	All  []T
	Sets *connection.Sets
	// IsBlocked is Kind.IsBlocked.
	IsBlocked func(xpv2.ConditionReason) bool
}

// Adoption reports whether the adopt annotation of Self applies. If several resources have the
// annotation, it applies only to the oldest, whichever ProviderConfigs connect them to the servers.
// Otherwise they would take the object from each other forever.
//
// An older resource that is blocked does not hold up Self, but keeps the objects that already carry
// its marker; spare lists those resources. sameObject reports whether a rival names Self's object.
func (r Rivals[T]) Adoption(sameObject func(T) bool) (adopt bool, spare []string) {
	if !Adopts(r.Self) {
		return false, nil
	}
	adopt = true
	own := connection.RefOf(r.Self)
	sharing := r.Sets.Sharing(own)
	for _, rival := range r.All {
		ref := connection.RefOf(rival)
		if !slices.Contains(sharing, ref) || !sameObject(rival) || !Older(rival, r.Self) {
			continue
		}
		switch p := precedenceOf(rival, r.IsBlocked); {
		case p == noPrecedence:
		case p == blockedAdopter, ref != own && !r.Sets.Usable(ref):
			// A rival that cannot use its servers takes nothing over, whatever its status reports.
			spare = append(spare, Name(rival))
		default:
			adopt = false
		}
	}
	return adopt, spare
}

// HasSuccessor reports whether another resource inherits the object when Self is deleted. The
// successor must be in the same namespace, be allowed to update the object, and use all of Self's
// servers. sameObject reports whether a rival names Self's object.
func (r Rivals[T]) HasSuccessor(scope Scope, sameObject func(T) bool) bool {
	return len(r.successors(scope, sameObject)) > 0
}

func (r Rivals[T]) successors(scope Scope, sameObject func(T) bool) []T {
	if scope.Servers == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.All), func(other T) bool {
		if other.GetNamespace() != r.Self.GetNamespace() || !mayWrite(other) || !Allows(other, xpv2.ManagementActionUpdate) || isDenied(other) {
			return true
		}
		set, running := r.Sets.Running(connection.RefOf(other))
		return !running || !set.Covers(scope.Servers) || !sameObject(other) || !scope.Admits(other)
	})
}

// HeldByAnother reports whether another resource that stays, in any namespace, also manages the
// object. Several resources can hold an object that cannot be given an ownership marker. Only the
// last of them may delete it, because the others could not restore its opaque options.
func (r Rivals[T]) HeldByAnother(sameObject func(T) bool) bool {
	sharing := r.Sets.Sharing(connection.RefOf(r.Self))
	return slices.ContainsFunc(r.All, func(other T) bool {
		holds := !meta.WasDeleted(other) && !ObserveOnly(other) && other.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue
		return holds && Name(other) != Name(r.Self) && slices.Contains(sharing, connection.RefOf(other)) && sameObject(other)
	})
}

// CheckHandOver returns an error while Self must wait for its successor to get the provider's
// finalizer. Without the finalizer, a deleted successor disappears before it can delete the
// inherited object, which then stays in Kea. The abandon annotation ends the wait.
func (r Rivals[T]) CheckHandOver(scope Scope, sameObject func(T) bool) error {
	successors := r.successors(scope, sameObject)
	hasFinalizer := func(other T) bool { return meta.FinalizerExists(other, managed.FinalizerName) }
	if len(successors) == 0 || slices.ContainsFunc(successors, hasFinalizer) || len(Abandoned(r.Self)) > 0 {
		return nil
	}
	first := slices.MinFunc(successors, func(a, b T) int { return strings.Compare(a.GetName(), b.GetName()) })
	return fmt.Errorf("cannot finish the deletion until %s, which replaces this resource, has been reconciled: check the Synced condition of that resource", Name(first))
}

// quietWait is how long a deletion waits for a successor without reporting it. The successor is
// normally ready within a second.
const quietWait = 10 * time.Second

// WaitQuietly returns the error for Observe while a deleted resource waits for its successor. At
// first that is a conflict, which the runtime retries without an event or a status write. Later it
// is nil, so that Delete runs and reports the reason.
func WaitQuietly(r Resource, reason error) error {
	if reason == nil || time.Since(r.GetDeletionTimestamp().Time) >= quietWait {
		return nil
	}
	return kerrors.NewConflict(schema.GroupResource{}, r.GetName(), reason)
}

// InheritsFrom reports whether Self inherits the object of another resource of this cluster, given
// as "namespace/name". That resource must be in the same namespace, and must be deleted, be in
// deletion, or name another object now.
func (r Rivals[T]) InheritsFrom(owner string) bool {
	return owner != Name(r.Self) && strings.HasPrefix(owner, r.Self.GetNamespace()+"/") &&
		!slices.ContainsFunc(r.All, func(other T) bool { return Name(other) == owner && !meta.WasDeleted(other) })
}

// precedence ranks a resource against younger resources that have the adopt annotation.
type precedence int

const (
	// noPrecedence means that the resource does not ask for a takeover, or may not take over.
	noPrecedence precedence = iota
	// blockedAdopter means that the resource cannot take the object over at the moment.
	blockedAdopter
	// activeAdopter means that the resource has taken the object over, or is about to.
	activeAdopter
)

func precedenceOf(r Resource, isBlocked func(xpv2.ConditionReason) bool) precedence {
	ready, synced := r.GetCondition(xpv2.TypeReady), r.GetCondition(xpv2.TypeSynced)
	switch {
	case !Adopts(r) || !mayWrite(r) || isDenied(r):
		return noPrecedence
	case synced.Status == corev1.ConditionFalse, ready.Status == corev1.ConditionFalse && isBlocked(ready.Reason):
		return blockedAdopter
	default:
		return activeAdopter
	}
}

// yields reports whether an update of a resource lets a younger rival take its object over.
func (k kind) yields(before, now Resource) bool {
	moved := connection.RefOf(before) != connection.RefOf(now)
	return Adopts(before) && (moved || precedenceOf(before, k.isBlocked) > precedenceOf(now, k.isBlocked))
}

// mayWrite reports whether a resource may change anything in Kea.
func mayWrite(r Resource) bool { return !meta.WasDeleted(r) && !isPaused(r) && !ObserveOnly(r) }
