// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// As elsewhere in Crossplane, the annotation crossplane.io/external-name binds a resource to an existing object.
// The name therefore permits an adoption, and the provider must not set it before the first write, which can still
// find a hand-made object.

// SetExternalName checks the external name of a resource, and sets the name if the resource [NeedsExternalName].
func SetExternalName(k ControllerKind, r Resource) error {
	name, err := k.ExternalName(r)
	if err != nil {
		return err
	}
	if meta.GetExternalName(r) != "" || NeedsExternalName(r, k.Past(r)) {
		meta.SetExternalName(r, name)
	}
	return nil
}

// NeedsExternalName reports whether a resource manages its object, or asks for an existing object in another way
// than by its external name.
func NeedsExternalName(r Resource, past CommonPast) bool {
	if past.Management == v1alpha1.ManagementManaged {
		return true
	}
	return Adopts(r) || !Allows(r, xpv2.ManagementActionCreate)
}

// WrongExternalName returns the error for a resource whose external name should be want.
func WrongExternalName(r Resource, want string) error {
	return fmt.Errorf("cannot use the external name %q, because the spec names %s: correct the spec or the annotation %s, or remove the annotation",
		meta.GetExternalName(r), want, meta.AnnotationKeyExternalName)
}

// CreateOnly reports whether Self may adopt no unmarked object. Call it after [SetExternalName].
//
// A renamed resource needs no external name. If the object cannot get an ownership marker, only the status of the
// predecessor shows that the object belongs to the namespace.
func (r Rivals) CreateOnly() bool {
	if meta.GetExternalName(r.Self) != "" {
		return false
	}
	return !slices.ContainsFunc(r.All, r.isPredecessor)
}

// isPredecessor reports whether another resource in the namespace of Self manages the same object.
func (r Rivals) isPredecessor(other Resource) bool {
	return other.GetNamespace() == r.Self.GetNamespace() && r.managesOnSameServers(other) && r.SameObject(other)
}
