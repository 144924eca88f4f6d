// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// The provider sets these annotations. Unlike the status, an annotation is saved before the provider
// writes to Kea, and is part of every backup.
const (
	// AnnotationKeyRetainedFields lists, separated by commas, the fields that an earlier resource of the
	// same name managed and that this resource has never set. They keep their values in Kea.
	AnnotationKeyRetainedFields = Group + "/retained-fields"
	// AnnotationKeySettingsInKea names the settings of a KeaSubnet that are in Kea and in its status, but
	// not in its spec. If both copies are lost, the provider does not create the subnet without them.
	AnnotationKeySettingsInKea = Group + "/settings-in-kea"
)
