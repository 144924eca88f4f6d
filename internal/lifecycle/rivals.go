// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/internal/connection"
)

// Rivals applies the rules for several resources of one kind that name the same object in Kea.
//
// A rename in Git creates one resource and deletes another, in either order. The deleted resource
// leaves its object in Kea, with its marker, and the successor in the same namespace inherits it.
type Rivals struct {
	Kind ControllerKind
	// Self is the resource that is being reconciled.
	Self Resource
	// All contains the resources with the same external key. It may include Self.
	All    []Resource
	Sets   *connection.Sets
	Access AccessCheck
	// SameObject reports whether a rival names Self's object.
	SameObject func(Resource) bool
	// HasTakenOver reports whether a rival in another namespace is a successor. If it is nil, none is.
	HasTakenOver func(Resource) bool
}

// RivalsOf returns the rivals of a resource. By default, they all name the same object.
func (e Env) RivalsOf(k ControllerKind, r Resource) Rivals {
	key := k.ExternalKey(r)
	return Rivals{
		Kind:       k,
		Self:       r,
		All:        e.All.With(key),
		Sets:       e.Sets,
		Access:     e.Access,
		SameObject: func(other Resource) bool { return k.ExternalKey(other) == key },
	}
}

// Adoption reports whether the adopt annotation of Self applies. If several resources have the
// annotation, it applies only to the oldest, whichever ProviderConfigs connect them to the servers.
// Otherwise they would take the object from each other forever.
//
// An older resource that is blocked does not hold up Self, but keeps the objects that already carry
// its marker; protected lists those resources.
func (r Rivals) Adoption() (adopt bool, protected []string) {
	if !Adopts(r.Self) {
		return false, nil
	}
	adopt = true
	own := connection.RefOf(r.Self)
	sharing := r.Sets.Sharing(own)
	for _, rival := range r.All {
		ref := connection.RefOf(rival)
		if !slices.Contains(sharing, ref) || !r.SameObject(rival) || !Older(rival, r.Self) {
			continue
		}
		switch p := precedenceOf(r.Kind, rival); {
		case p == noPrecedence, r.isRefused(rival):
		case p == blockedAdopter, ref != own && !r.Sets.Usable(ref):
			// A rival that cannot use its servers takes nothing over, whatever its status reports.
			protected = append(protected, Name(rival))
		default:
			adopt = false
		}
	}
	return adopt, protected
}

// isRefused reports whether spec.access refuses a rival's prefix, whatever the rival's status reports.
func (r Rivals) isRefused(rival Resource) bool {
	subnet, _ := r.Kind.Subnet(rival)
	if !subnet.Prefix.IsValid() {
		return false
	}
	refused, _ := r.Access.Refuses(r.Kind, rival.GetNamespace(), connection.RefOf(rival), subnet.Prefix)
	return refused
}

// HasSuccessor reports whether another resource inherits the object when Self is deleted. The
// successor must be in the same namespace or have taken the object over. It must also be allowed to
// update the object, and use all of Self's servers.
func (r Rivals) HasSuccessor(scope Scope) bool {
	return len(r.successors(scope)) > 0
}

func (r Rivals) successors(scope Scope) []Resource {
	if scope.Servers == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.All), func(other Resource) bool { return !r.isSuccessor(other, scope) })
}

// isSuccessor reports whether a rival inherits Self's object when Self is deleted.
func (r Rivals) isSuccessor(other Resource, scope Scope) bool {
	if !r.mayInherit(other) {
		return false
	}
	mayUpdate := mayWrite(other) && Allows(other, xpv2.ManagementActionUpdate)
	if !mayUpdate || r.Kind.Past(other).Denied {
		return false
	}
	set, running := r.Sets.Running(connection.RefOf(other))
	if !running || !set.Covers(scope.Servers) {
		return false
	}
	return r.SameObject(other) && scope.Admits(other)
}

// mayInherit reports whether a rival's namespace lets it inherit Self's object.
func (r Rivals) mayInherit(other Resource) bool {
	if other.GetNamespace() == r.Self.GetNamespace() {
		return true
	}
	return r.HasTakenOver != nil && r.HasTakenOver(other)
}

// ManagedByAnother reports whether another resource that stays, in any namespace, also manages the
// object. Several resources can manage an object that cannot be given an ownership marker. Only the
// last of them may delete it, because the others could not restore its opaque options.
func (r Rivals) ManagedByAnother() bool {
	return slices.ContainsFunc(r.All, func(other Resource) bool { return r.isOtherManager(other) && r.SameObject(other) })
}

// HasClaim reports whether another resource restores its object on Self's servers after a restart of Kea. Self
// must not take the place of that object, although Kea lacks the object or its ownership marker until then.
func (r Rivals) HasClaim(other Resource) bool {
	return MayRestore(other) && r.isOtherManager(other)
}

// MayRestore reports whether a resource stays, and its management policies let it restore a lost object.
func MayRestore(r Resource) bool { return !meta.WasDeleted(r) && AllowsRestore(r) }

// isOtherManager reports whether another resource stays, and manages an object on Self's servers.
func (r Rivals) isOtherManager(other Resource) bool {
	return !meta.WasDeleted(other) && r.managesOnSameServers(other)
}

// managesOnSameServers reports whether another resource manages an object on Self's servers.
func (r Rivals) managesOnSameServers(other Resource) bool {
	if Name(other) == Name(r.Self) {
		return false
	}
	if !Manages(other, r.Kind.Past(other).Management) {
		return false
	}
	sharing := r.Sets.Sharing(connection.RefOf(r.Self))
	return slices.Contains(sharing, connection.RefOf(other)) && !r.isRefused(other)
}

// InheritsFrom reports whether Self inherits the object of another resource of this cluster, given
// as "namespace/name". That resource must be in the same namespace, and must be deleted, be in
// deletion, or name another object now.
func (r Rivals) InheritsFrom(owner string) bool {
	inSameNamespace := strings.HasPrefix(owner, r.Self.GetNamespace()+"/")
	if owner == Name(r.Self) || !inSameNamespace {
		return false
	}
	ownerRemains := slices.ContainsFunc(r.All, func(other Resource) bool { return Name(other) == owner && !meta.WasDeleted(other) })
	return !ownerRemains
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

func precedenceOf(k ControllerKind, r Resource) precedence {
	past := k.Past(r)
	synced := r.GetCondition(xpv2.TypeSynced)
	switch {
	case !Adopts(r) || !mayWrite(r) || past.Denied:
		return noPrecedence
	case synced.Status == corev1.ConditionFalse, past.Blocked:
		return blockedAdopter
	default:
		return activeAdopter
	}
}

// Yields reports whether an update of a resource lets a younger rival take its object over.
func Yields(k ControllerKind, before, now Resource) bool {
	if !Adopts(before) {
		return false
	}
	moved := connection.RefOf(before) != connection.RefOf(now)
	return moved || precedenceOf(k, before) > precedenceOf(k, now)
}

// mayWrite reports whether a resource may change anything in Kea.
func mayWrite(r Resource) bool { return !meta.WasDeleted(r) && !isPaused(r) && !ObserveOnly(r) }
