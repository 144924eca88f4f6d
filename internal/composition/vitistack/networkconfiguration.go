// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ProviderKea is the provider of NetworkConfigurations whose addresses come
// from ISC Kea.
const ProviderKea = "kea"

// ProviderStatic is the provider of NetworkConfigurations whose addresses come from VitiStack's
// static-ip-operator.
const ProviderStatic = "static-ip-operator"

// Finalizers that kea-operator adds to NetworkConfigurations. Versions up to 0.0.12 used
// OldKeaOperatorFinalizer, and later versions do not replace it on existing objects.
const (
	KeaOperatorFinalizer    = "vitistack.io/networkconfiguration-finalizer"
	OldKeaOperatorFinalizer = "networkconfiguration.finalizers.vitistack.io"
)

// KeaOperatorFinalizers returns kea-operator's current and old finalizer.
func KeaOperatorFinalizers() []string {
	return []string{KeaOperatorFinalizer, OldKeaOperatorFinalizer}
}

// Phases of a NetworkConfiguration.
const (
	PhaseReconciling = "Reconciling"
	PhaseReady       = "Ready"
	PhaseError       = "Error"
)

// Values of a NetworkConfiguration's status.status.
const (
	StatusInProgress = "InProgress"
	StatusSuccess    = "Success"
	StatusFailed     = "Failed"
)

// ConditionReady is the condition type that reports whether every interface of a
// NetworkConfiguration has an address.
const ConditionReady = "Ready"

// Reasons of a NetworkConfiguration's Ready condition.
const (
	// ReasonConfigured means that every interface has an address reserved in Kea.
	ReasonConfigured = "Configured"
	// ReasonReconciling means that an interface is waiting, usually for its first lease. Boot the
	// machine so that it requests an address, or check the resource that the message names.
	ReasonReconciling = "Reconciling"
	// ReasonError means that the NetworkConfiguration, its NetworkNamespace or one of its
	// KeaReservations has a problem. Correct the resource that the message names.
	ReasonError = "Error"
)

// ConditionIPv6Reserved is the condition type that reports whether every interface of a
// NetworkConfiguration in a dual-stack network has an IPv6 address reserved.
const ConditionIPv6Reserved = "IPv6Reserved"

// Reasons of a NetworkConfiguration's IPv6Reserved condition.
const (
	// ReasonIPv6Reserved means that every interface has an IPv6 address reserved in Kea.
	ReasonIPv6Reserved = "Reserved"
	// ReasonIPv6AwaitingLease means that no DHCPv6 lease can be matched to an interface. Boot the
	// machine. If it is running, give it a link-layer DUID, enable option 79 on the relay, or name
	// its DUID in a KeaReservation6.
	ReasonIPv6AwaitingLease = "AwaitingLease"
	// ReasonIPv6SubnetNotFound means that kea-dhcp6 does not have the network's subnet. Add the
	// subnet to kea-dhcp6, or correct status.ipv6Prefix of the NetworkNamespace.
	ReasonIPv6SubnetNotFound = "SubnetNotFound"
	// ReasonIPv6AwaitingServer means that no kea-dhcp6 server has answered yet. Check the status
	// of the provider configuration.
	ReasonIPv6AwaitingServer = "AwaitingServer"
	// ReasonIPv6NotReserved means that an interface has no IPv6 reservation for another reason.
	// Check the resource that the message names.
	ReasonIPv6NotReserved = "NotReserved"
)

// AllocationMethod is where an interface's address comes from.
type AllocationMethod string

// AllocationMethodDHCP is the only AllocationMethod that the provider reports.
const AllocationMethodDHCP AllocationMethod = "dhcp"

// A NetworkConfiguration describes the network interfaces of a machine.
//
// +kubebuilder:object:root=true
type NetworkConfiguration struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   NetworkConfigurationSpec   `json:"spec,omitempty"`
	Status NetworkConfigurationStatus `json:"status,omitempty"`
}

// A NetworkConfigurationSpec lists the interfaces of a machine. The provider never writes the spec,
// so these interfaces do not need the fields that vitistack/common added.
type NetworkConfigurationSpec struct {
	crds.NetworkConfigurationSpec `json:",inline"`

	// NetworkNamespaceName names the NetworkNamespace to use. It was added by vitistack/common.
	NetworkNamespaceName string `json:"networkNamespaceName,omitempty"`
}

// A NetworkConfigurationStatus reports the addresses assigned to a machine.
type NetworkConfigurationStatus struct {
	Conditions        []metav1.Condition              `json:"conditions,omitempty"`
	Phase             string                          `json:"phase,omitempty"`
	Status            string                          `json:"status,omitempty"`
	Message           string                          `json:"message,omitempty"`
	Created           metav1.Time                     `json:"created,omitzero"`
	NetworkInterfaces []NetworkConfigurationInterface `json:"networkInterfaces,omitempty"`
}

// A NetworkConfigurationInterface is the status of one network interface. It must contain every
// field of every CRD, because a merge patch replaces the whole list of interfaces.
type NetworkConfigurationInterface struct {
	crds.NetworkConfigurationInterface `json:",inline"`

	// IPAllocated reports whether the interface has an address.
	IPAllocated bool `json:"ipAllocated,omitempty"`

	// AllocationMethod is where the address comes from.
	AllocationMethod AllocationMethod `json:"allocationMethod,omitempty"`

	// AllocationExpiry is when a static address expires.
	AllocationExpiry *metav1.Time `json:"allocationExpiry,omitempty"`
}

// +kubebuilder:object:root=true

// A NetworkConfigurationList holds NetworkConfigurations.
type NetworkConfigurationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []NetworkConfiguration `json:"items"`
}
