// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// RefusedFields are declared only so that the API server refuses them. It would silently drop an
// undeclared field for a client without strict field validation, such as Helm 3.
type RefusedFields struct {
	// DeletionPolicy is a field of Crossplane v1, and must not be set. To keep the object in Kea when
	// the resource is deleted, set managementPolicies to [Observe, Create, Update, LateInitialize].
	// +optional
	// +kubebuilder:validation:XValidation:rule="false",message="deletionPolicy is not supported: remove it; to keep the object in Kea when the resource is deleted, set managementPolicies to [Observe, Create, Update, LateInitialize]"
	DeletionPolicy string `json:"deletionPolicy,omitempty"`
}
