// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// IdentifierType is a kind of client identifier, with its name in Kea.
type IdentifierType string

// Identifier types.
const (
	// IdentifierTypeClientID is the content of DHCPv4 option 61.
	IdentifierTypeClientID IdentifierType = "client-id"
	// IdentifierTypeDUID is a DHCP unique identifier. In DHCPv4, it is part of option 61 (RFC 4361).
	IdentifierTypeDUID IdentifierType = "duid"
	// IdentifierTypeCircuitID is suboption 1 of the relay agent's option 82.
	IdentifierTypeCircuitID IdentifierType = "circuit-id"
	// IdentifierTypeFlexID is the result of the expression of Kea's flex_id hook library.
	IdentifierTypeFlexID IdentifierType = "flex-id"
)

// Kea reads an odd number of digits with a leading zero, and a DUID of fewer than three bytes in a
// hosts database makes Kea fail to list any reservation (contract test Identifiers). The flex_id hook
// library never matches a value of fewer than three bytes.

// An Identifier identifies a client by something other than its hardware address.
//
// +kubebuilder:validation:XValidation:rule="self.type == oldSelf.type && self.value == oldSelf.value",message="identifier is immutable, including its spelling: restore the value, or for a different client create another resource"
// +kubebuilder:validation:XValidation:rule="!(self.type in ['duid', 'flex-id']) || (self.value.startsWith('\\x27') ? size(self.value) - 2 : size(self.value.replace('0x', \"\").replace(':', \"\")) / 2) >= 3",message="a duid or flex-id must have at least 3 bytes: use the whole identifier, such as 00:03:00:01:52:54:00:00:00:10",fieldPath=".value"
// +kubebuilder:validation:XValidation:rule="(self.value.startsWith('\\x27') ? size(self.value) - 2 : size(self.value.replace('0x', \"\").replace(':', \"\")) / 2) <= (self.type == 'client-id' ? 255 : self.type == 'duid' ? 130 : 128)",message="value is too long: Kea accepts 255 bytes for a client-id, 130 for a duid and 128 for other types",fieldPath=".value"
type Identifier struct {
	// Type is the kind of identifier: client-id (option 61), duid, circuit-id (option 82.1) or
	// flex-id. Kea's host-reservation-identifiers must list the type; by default, it lacks flex-id.
	// +kubebuilder:validation:Enum=client-id;duid;circuit-id;flex-id
	Type IdentifierType `json:"type"`

	// Value is the identifier in hexadecimal bytes, such as 01:02:03:aa or 010203AA, or as ASCII
	// text in single quotes, such as "'eth0/1'".
	// +kubebuilder:validation:MaxLength=768
	// +kubebuilder:validation:XValidation:rule="self.matches(r'^([0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2})*|(0x)?([0-9A-Fa-f]{2})+|\\x27[ -~]+\\x27)$')",message="value must be whole hexadecimal bytes, such as 01:02:03:aa, or ASCII text in single quotes"
	Value string `json:"value"`
}

// IdentifierObservation is the identifier of a reservation in Kea.
type IdentifierObservation struct {
	// Type is the kind of identifier.
	// +optional
	Type IdentifierType `json:"type,omitempty"`

	// Value is the identifier in hexadecimal bytes, separated by colons.
	// +optional
	Value string `json:"value,omitempty"`
}
