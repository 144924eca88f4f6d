// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Takeover is the adoption policy for reservations and subnets that already exist in Kea.
type Takeover string

// Adoption policies.
const (
	TakeoverNever    Takeover = "Never"
	TakeoverUnmarked Takeover = "Unmarked"
	TakeoverAny      Takeover = "Any"
)

// An Access entry grants a set of namespaces the use of a set of subnets.
type Access struct {
	// Namespaces selects the namespaces that this entry applies to, by their labels. If
	// omitted, the entry applies to all namespaces.
	// +optional
	Namespaces *NamespaceSelector `json:"namespaces,omitempty"`

	// Subnets lists IPv4 and IPv6 prefixes, for example 10.64.0.0/16 and 2001:db8:64::/48. The
	// namespaces may use every Kea subnet inside one of these prefixes. An IPv4 prefix grants no
	// IPv6 subnet. If omitted, the namespaces may use all subnets of both IP versions.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=43
	// +kubebuilder:validation:items:XValidation:rule="isCIDR(self)",message="a subnet must be an IPv4 or IPv6 prefix: write it as address/length, for example 10.64.0.0/16 or 2001:db8:64::/48"
	// +kubebuilder:validation:items:XValidation:rule="!isCIDR(self) || string(cidr(self).masked()) in [string(cidr(self))]",message="a subnet has host bits set: write the network address, for example 10.64.0.0/16 and not 10.64.0.5/16"
	Subnets []string `json:"subnets,omitzero"`

	// Adopt controls which existing reservations and subnets the namespaces may take over.
	// Never allows none. Unmarked allows those that belong to no resource. Any also allows
	// those of other resources, if the annotation kea.crossplane.io/adopt is set. With Any, a
	// NetworkNamespace also takes over the subnet of a deleted KeaSubnet in another namespace.
	// +optional
	// +kubebuilder:validation:Enum=Never;Unmarked;Any
	// +kubebuilder:default=Unmarked
	Adopt Takeover `json:"adopt,omitempty"`

	// ManageSubnets allows the namespaces to create, change and delete the subnets with
	// KeaSubnets and KeaSubnet6s. Without it, they may only reserve addresses.
	// +optional
	ManageSubnets bool `json:"manageSubnets,omitempty"`

	// Relays lists relay agent addresses that KeaSubnets in the selected namespaces may use even if
	// the address belongs to a subnet outside this entry. A KeaSubnet that uses such a relay
	// receives its clients.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=45
	// +kubebuilder:validation:items:XValidation:rule="isIP(self)",message="a relay must be an IPv4 or IPv6 address: write for example 10.0.0.1 or 2001:db8::1"
	Relays []string `json:"relays,omitempty"`

	// Interfaces lists network interfaces of the Kea servers that KeaSubnets in the selected
	// namespaces may use. A KeaSubnet that uses an interface receives all clients attached to it.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	Interfaces []string `json:"interfaces,omitempty"`

	// SharedNetworks lists shared networks that KeaSubnets in the selected namespaces may join even
	// if the network contains subnets outside this entry. Clients of a shared network can get an
	// address from any of its subnets.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	SharedNetworks []string `json:"sharedNetworks,omitempty"`

	// Identifiers lists the identifier types that reservations in the selected namespaces may use even
	// if an entry for other namespaces also covers the subnet or a part of its shared network. A
	// circuit-id or flex-id can match many clients, which then get the reservation's address and boot file.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=2
	// +kubebuilder:validation:items:Enum=circuit-id;flex-id
	Identifiers []string `json:"identifiers,omitempty"`
}

// A NamespaceSelector is a Kubernetes label selector for namespaces. A namespace must meet
// all requirements. An empty selector matches all namespaces.
type NamespaceSelector struct {
	// MatchLabels are labels that a namespace must have.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	MatchLabels map[string]string `json:"matchLabels,omitempty"`

	// MatchExpressions are further requirements on the labels of a namespace.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	MatchExpressions []NamespaceExpression `json:"matchExpressions,omitempty"`
}

// A NamespaceExpression is a requirement on one label of a namespace.
//
// +kubebuilder:validation:XValidation:rule="self.operator in ['In', 'NotIn'] ? has(self.values) && size(self.values) > 0 : !has(self.values) || size(self.values) == 0",message="operator In or NotIn needs values, and Exists or DoesNotExist takes none: write for example {key: team, operator: In, values: [web]}"
type NamespaceExpression struct {
	// Key is the label key.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	Key string `json:"key"`

	// Operator is the test to apply. In and NotIn compare the label's value with values.
	// Exists and DoesNotExist test whether the label is present.
	// +kubebuilder:validation:Enum=In;NotIn;Exists;DoesNotExist
	Operator metav1.LabelSelectorOperator `json:"operator"`

	// Values lists the label values for the operators In and NotIn.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Values []string `json:"values,omitempty"`
}
