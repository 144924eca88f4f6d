// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AllocationTypeDHCP is the IPAllocation type of a network that uses DHCP.
const AllocationTypeDHCP = "dhcp"

// ProvisioningManual is the provisioning provider of a network whose prefix a user specifies.
const ProvisioningManual = "manual"

// ProvisioningPhaseReady is the phase of a network that is ready for use.
const ProvisioningPhaseReady = "Ready"

// A NetworkNamespace is a network that machines are attached to. The type contains only the fields
// that the provider reads. Never write it back, because that would drop the other fields.
//
// +kubebuilder:object:root=true
type NetworkNamespace struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   NetworkNamespaceSpec   `json:"spec,omitempty"`
	Status NetworkNamespaceStatus `json:"status,omitempty"`
}

// A NetworkNamespaceSpec is the desired state of a network.
type NetworkNamespaceSpec struct {
	// IPAllocation specifies how addresses are allocated. nil means DHCP. The field does not exist
	// in vitistack/crds.
	IPAllocation *IPAllocation `json:"ipAllocation,omitempty"`

	// NetworkProvisioning specifies how the prefix is assigned. The field exists only in v1alpha2.
	NetworkProvisioning *NetworkProvisioning `json:"networkProvisioning,omitempty"`
}

// A NetworkProvisioning specifies how a network's prefix is assigned.
type NetworkProvisioning struct {
	// Provider that provisions the network, for example nam or manual.
	Provider string `json:"provider"`
}

// An IPAllocation specifies how a network's addresses are allocated. The DHCP setting
// requireClientClasses is deliberately omitted: kea-operator ignores it too, and takes the classes
// for all pools from its own settings.
type IPAllocation struct {
	// Type is dhcp or static.
	Type string `json:"type"`

	// Provider that allocates the addresses, for example kea.
	Provider string `json:"provider,omitempty"`
}

// A NetworkNamespaceStatus is the observed state of a network.
type NetworkNamespaceStatus struct {
	crds.NetworkNamespaceStatus `json:",inline"`

	// ProvisioningPhase is Pending, Ready or Error. Controllers must not use a network before it is
	// Ready. The field is empty with CRDs older than vitistack/common v1.0.0.
	ProvisioningPhase string `json:"provisioningPhase,omitempty"`
}

// +kubebuilder:object:root=true

// A NetworkNamespaceList holds NetworkNamespaces.
type NetworkNamespaceList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []NetworkNamespace `json:"items"`
}
