// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	"encoding/json"
	"fmt"
	"strings"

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

	// NetworkProvisioning specifies how the prefix is assigned. v1alpha1 lacks the field.
	NetworkProvisioning *NetworkProvisioning `json:"networkProvisioning,omitempty"`
}

// A NetworkProvisioning specifies how a network's prefix is assigned.
type NetworkProvisioning struct {
	// Provider that provisions the network, for example nam or manual.
	Provider string `json:"provider"`

	// Manual describes the network if Provider is manual.
	Manual *ManualProvisioning `json:"manual,omitempty"`
}

// A ManualProvisioning describes a network whose prefix a user specifies.
type ManualProvisioning struct {
	// IPv4Gateway is the address of the network's router. The CRD does not validate it.
	IPv4Gateway string `json:"ipv4Gateway,omitempty"`
}

// AnnotationConversionData contains, as JSON, the fields that v1alpha1 lacks. VitiStack's conversion
// webhook sets it in the releases that store NetworkNamespaces as v1alpha3.
const AnnotationConversionData = "vitistack.io/conversion-data-v1alpha3"

// ManualGateway returns the IPv4 gateway of a manually provisioned network, or "" if none is specified.
func (nn *NetworkNamespace) ManualGateway() (string, error) {
	p, err := nn.provisioning()
	if p == nil || p.Manual == nil || !strings.EqualFold(p.Provider, ProvisioningManual) {
		return "", err
	}
	return strings.TrimSpace(p.Manual.IPv4Gateway), nil
}

// MayLackProvisioning reports whether the conversion to v1alpha1 may have dropped a manual provisioning. That
// conversion gives every manually provisioned network a spec.ipAllocation.
func (nn *NetworkNamespace) MayLackProvisioning() bool {
	_, converted := nn.Annotations[AnnotationConversionData]
	return nn.Spec.IPAllocation != nil && nn.Spec.NetworkProvisioning == nil && !converted
}

// provisioning returns spec.networkProvisioning of any API version, or nil.
func (nn *NetworkNamespace) provisioning() (*NetworkProvisioning, error) {
	text, converted := nn.Annotations[AnnotationConversionData]
	if nn.Spec.NetworkProvisioning != nil || !converted {
		return nn.Spec.NetworkProvisioning, nil
	}
	var data struct {
		NetworkProvisioning struct {
			Value *NetworkProvisioning `json:"value"`
		} `json:"networkProvisioning"`
	}
	if err := json.Unmarshal([]byte(text), &data); err != nil {
		return nil, fmt.Errorf("cannot read the gateway from annotation %s: %w; correct or remove the annotation",
			AnnotationConversionData, err)
	}
	return data.NetworkProvisioning.Value, nil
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
