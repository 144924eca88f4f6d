// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// Management records whether a resource has taken over its object in Kea.
type Management string

// Values of Management.
const (
	// ManagementObserved means that the resource has only read the object.
	ManagementObserved Management = "Observed"
	// ManagementManaged means that the resource has created or adopted the object.
	ManagementManaged Management = "Managed"
)

// A HandMadeForm records an adopted object as one server last had it without an ownership marker.
type HandMadeForm struct {
	// Server is the name of the server in the provider configuration.
	// +optional
	Server string `json:"server,omitempty"`

	// Digest identifies the form.
	// +optional
	Digest string `json:"digest,omitempty"`

	// RemovedFields lists up to 200 values that the spec has had, each as the ownership marker's name for the field,
	// "=" and a digest. An entry with only a name applies while the form's digest is unchanged.
	// +optional
	// +listType=atomic
	RemovedFields []string `json:"removedFields,omitempty"`

	// KeptFields lists the hand-made values that return when their fields leave the spec, in the same format.
	// +optional
	// +listType=atomic
	KeptFields []string `json:"keptFields,omitempty"`

	// ManagedFields lists the fields of the last applied spec while a subnet's current spec is blocked.
	// +optional
	// +listType=atomic
	ManagedFields []string `json:"managedFields,omitempty"`
}
