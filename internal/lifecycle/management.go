// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// An ObjectState is what one observation shows about the ownership of an object in Kea.
type ObjectState int

// Values of ObjectState.
const (
	// ObjectUnseen means that Kea lacks the object, or that the object could not be read.
	ObjectUnseen ObjectState = iota
	// ObjectDiffers means that the object lacks the resource's ownership marker and needs a write.
	ObjectDiffers
	// ObjectOwned means that the object has the resource's ownership marker, or needs no write that the
	// management policies allow.
	ObjectOwned
	// ObjectForeign means that the object belongs to someone else.
	ObjectForeign
)

// NextManagement returns status.atProvider.management after an observation. Neither an error nor a change of
// spec.forProvider ends the management of an object.
func NextManagement(r Resource, past CommonPast, object ObjectState) v1alpha1.Management {
	switch {
	case ObserveOnly(r), object == ObjectForeign:
		return v1alpha1.ManagementObserved
	case object == ObjectOwned:
		return v1alpha1.ManagementManaged
	case object == ObjectDiffers && !past.Existed:
		return v1alpha1.ManagementObserved
	default:
		return past.Management
	}
}

// Manages reports whether a resource with the given management may change its object. The management policies
// can be newer than the status.
func Manages(r Resource, m v1alpha1.Management) bool {
	return m == v1alpha1.ManagementManaged && !ObserveOnly(r)
}

// RecordsForms reports whether the status stores the hand-made forms of the resource's object. A plan with steps
// is about to adopt the object.
func RecordsForms(r Resource, m v1alpha1.Management, hasSteps bool) bool {
	return !ObserveOnly(r) && (m == v1alpha1.ManagementManaged || hasSteps)
}
