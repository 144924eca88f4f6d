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
