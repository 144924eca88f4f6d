// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// An Allocation selects the addresses from which the provider chooses a free address. Without first
// and last, these are the addresses in the subnet's pools.
//
// +kubebuilder:validation:XValidation:rule="has(self.first) == has(self.last)",message="set both first and last, or omit both to allocate from the pools"
// +kubebuilder:validation:XValidation:rule="!has(self.first) || !has(self.last) || !isIP(self.first) || !isIP(self.last) || ip(self.first).family() != 4 || ip(self.last).family() != 4 || ((int(self.first.split('.')[0]) * 256 + int(self.first.split('.')[1])) * 256 + int(self.first.split('.')[2])) * 256 + int(self.first.split('.')[3]) <= ((int(self.last.split('.')[0]) * 256 + int(self.last.split('.')[1])) * 256 + int(self.last.split('.')[2])) * 256 + int(self.last.split('.')[3])",message="first must not be greater than last: swap the two addresses"
// +structType=atomic
type Allocation struct {
	// First is the lowest address of the range, for example 10.123.0.10.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isIP(self) && ip(self).family() == 4",message="first must be an IPv4 address, such as 10.123.0.10"
	First string `json:"first,omitempty"`

	// Last is the highest address of the range, for example 10.123.0.99.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isIP(self) && ip(self).family() == 4",message="last must be an IPv4 address, such as 10.123.0.99"
	Last string `json:"last,omitempty"`
}
