// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Lease6 is a device's active DHCPv6 address lease.
type Lease6 struct {
	// IPAddress is the leased IPv6 address.
	// +optional
	IPAddress string `json:"ipAddress,omitempty"`

	// DUID is the DHCP unique identifier with which the device requested the lease.
	// +optional
	DUID string `json:"duid,omitempty"`

	// Expires is when the lease ends unless the device renews it. The provider updates this field
	// about a minute after the time has passed, not on every renewal. With short leases, or if many
	// leases end together, the update can take one poll interval. Omitted for infinite leases.
	// +optional
	Expires *metav1.Time `json:"expires,omitempty"`
}

// A DelegatedPrefix is an IPv6 prefix that Kea reserves for delegation to a device.
type DelegatedPrefix struct {
	// Prefix is the delegated prefix, in CIDR notation.
	// +optional
	Prefix string `json:"prefix,omitempty"`

	// Excluded is the part of the prefix that the device must not use (RFC 6603).
	// +optional
	Excluded string `json:"excluded,omitempty"`
}

// KeaReservation6Observation is the state last observed in Kea: every field of forProvider, plus
// the device's delegated prefixes and lease. Fields that are not set in Kea are omitted.
type KeaReservation6Observation struct {
	// SubnetID is the ID of the subnet on the first server where the subnet exists.
	// +optional
	SubnetID *int64 `json:"subnetId,omitempty"`

	// Subnet is the prefix of the reservation's subnet, in CIDR notation.
	// +optional
	Subnet string `json:"subnet,omitempty"`

	// HWAddress is the hardware (MAC) address of the device.
	// +optional
	HWAddress string `json:"hwAddress,omitempty"`

	// Identifier identifies the device if the reservation has no hardware address.
	// +optional
	Identifier *IdentifierObservation `json:"identifier,omitempty"`

	// IPAddresses lists the IPv6 addresses that Kea has reserved for the device.
	// +optional
	// +listType=atomic
	IPAddresses []string `json:"ipAddresses,omitempty"`

	// DelegatedPrefixes lists the prefixes of an adopted reservation. The provider keeps them, but
	// cannot add or change them.
	// +optional
	// +listType=atomic
	DelegatedPrefixes []DelegatedPrefix `json:"delegatedPrefixes,omitempty"`

	// Hostname is the host name that the reservation assigns to the device.
	// +optional
	Hostname string `json:"hostname,omitempty"`

	// ClientClasses lists the client classes that the reservation assigns to the device.
	// +optional
	// +listType=atomic
	ClientClasses []string `json:"clientClasses,omitempty"`

	// OptionData lists the DHCPv6 options of the reservation.
	// +optional
	// +listType=atomic
	OptionData []OptionObservation `json:"optionData,omitempty"`

	// UserContext is the user-context of a Managed reservation, as a JSON object of at most 4 KiB. An
	// entry that does not fit is omitted and cannot be restored from the status. The ownership marker
	// shows only the managed fields.
	// +optional
	UserContext string `json:"userContext,omitempty"`

	// Management is Managed once the resource has created or adopted the reservation, and Observed if the
	// resource has only read it. The provider restores, corrects and deletes a Managed reservation even
	// without an ownership marker, as far as spec.managementPolicies allows.
	// +optional
	Management Management `json:"management,omitempty"`

	// HandMadeForms identifies an adopted reservation in each server's file. If Kea loads a value that was
	// removed from the spec, the provider removes that value again.
	// +optional
	// +listType=atomic
	HandMadeForms []HandMadeForm `json:"handMadeForms,omitempty"`

	// Problems is set only while the reservation has one of the listed problems.
	// +optional
	Problems *ReservationProblems `json:"problems,omitempty"`

	// Lease is the active lease that the device uses in the subnet.
	// +optional
	Lease *Lease6 `json:"lease,omitempty"`

	// Servers lists the state of the reservation on each Kea server.
	// +optional
	// +listType=map
	// +listMapKey=name
	Servers []ServerObservation `json:"servers,omitempty"`
}

// A KeaReservation6Status is the observed state of a KeaReservation6. Its observedGeneration is -1
// until the provider first reconciles the resource, so that Flux and Helm wait for the first
// status.
type KeaReservation6Status struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	// AtProvider is the host reservation as Kea last returned it. The values are kept while Kea is
	// unreachable.
	// +optional
	AtProvider KeaReservation6Observation `json:"atProvider,omitempty"`
}
