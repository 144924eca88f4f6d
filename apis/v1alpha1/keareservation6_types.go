// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The conventions for validation rules in keasubnet_types.go and keareservation_types.go also apply
// to this file. OptionData6 and Identifier6 differ from OptionData and Identifier only in their
// validation, so that Go can convert between them.

// OptionData6 is a DHCPv6 option that Kea sends to a client. See "Standard DHCPv6 Options" in the
// Kea manual. Each listed option is managed as a whole: omitted attributes are reset to Kea's
// defaults.
//
// +kubebuilder:validation:XValidation:rule="has(self.name) || has(self.code)",message="an option needs a name or a code, such as name: dns-servers or code: 23"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) == string)",message="data must be a string: put a number in quotes, as in data: \"9000\"",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) != string || size(bytes(d)) <= 4096)",message="data must not exceed 4096 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) != string || !d.contains('\\u0000'))",message="data must not contain a null character, at which Kea's hosts database would truncate it: remove the character",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="!has(self.csvFormat) || self.csvFormat || [?self.?data].all(d, type(d) != string || d.matches(r'^((0x)?[0-9A-Fa-f]+|[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2})+|[0-9A-Fa-f]{1,2}( [0-9A-Fa-f]{1,2})+|(?s:\\s*\\x27.*\\S.*\\x27\\s*))?$'))",message="with csvFormat: false, data must be hexadecimal digits such as 0a000002, or text in single quotes: omit csvFormat to use comma-separated values",fieldPath=".data"
type OptionData6 struct {
	// Name is the option's name in Kea, for example dns-servers.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="!self.contains(' ')",message="an option name must not contain spaces: use Kea's name, such as dns-servers"
	Name string `json:"name,omitempty"`

	// Code is the option code, from 1 to 65535. It is required only for an option that has no name
	// in Kea.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Code *int32 `json:"code,omitempty"`

	// Space is the option space. Kea's default is dhcp6.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self == '' || (self != 'dhcp4' && self.matches('^[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?$'))",message="space must be a DHCPv6 option space made of letters, digits, hyphens and underscores, such as vendor-4491: omit it to use dhcp6"
	Space string `json:"space,omitempty"`

	// Data is the option's value as a string of at most 4096 bytes. Quote numbers and booleans, as
	// in "9000" and "true". Separate multiple values with commas, as in "2001:db8::2, 2001:db8::3".
	// If csvFormat is false, use hexadecimal digits or text in single quotes.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=4096
	Data string `json:"data,omitempty"`

	// AlwaysSend makes Kea send the option even if the client does not request it. Kea's default
	// is false.
	// +optional
	AlwaysSend *bool `json:"alwaysSend,omitempty"`

	// NeverSend makes Kea withhold the option, even if it is set elsewhere, such as in the subnet
	// or a client class. Kea ignores this for a sub-option outside the spaces vendor-N, where N is an
	// enterprise number. Kea's default is false.
	// +optional
	NeverSend *bool `json:"neverSend,omitempty"`

	// ClientClasses restricts the option to clients in at least one of these classes. If the list
	// is empty, all clients get the option. Kea ignores the list for a sub-option outside the spaces
	// vendor-N. A hosts database stores the list only with Kea 3.1 or later.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	ClientClasses []string `json:"clientClasses,omitempty"`

	// CSVFormat selects the format of data: comma-separated values (true) or hexadecimal digits
	// (false). Kea's default is true for options that have a definition.
	// +optional
	CSVFormat *bool `json:"csvFormat,omitempty"`
}

// An Identifier6 identifies a DHCPv6 client by something other than its hardware address.
//
// +kubebuilder:validation:XValidation:rule="self.type == oldSelf.type && self.value == oldSelf.value",message="identifier is immutable, including its spelling: restore the value, or for a different client create another KeaReservation6"
// +kubebuilder:validation:XValidation:rule="(self.value.startsWith('\\x27') ? size(self.value) - 2 : size(self.value.replace('0x', \"\").replace(':', \"\")) / 2) >= 3",message="a duid or flex-id must have at least 3 bytes: use the whole identifier, such as 00:03:00:01:52:54:00:00:00:10",fieldPath=".value"
// +kubebuilder:validation:XValidation:rule="(self.value.startsWith('\\x27') ? size(self.value) - 2 : size(self.value.replace('0x', \"\").replace(':', \"\")) / 2) <= (self.type == 'duid' ? 130 : 128)",message="value is too long: Kea accepts 130 bytes for a duid and 128 for a flex-id",fieldPath=".value"
type Identifier6 struct {
	// Type is the kind of identifier: duid or flex-id. Kea's host-reservation-identifiers must list
	// the type; by default, it lacks flex-id.
	// +kubebuilder:validation:Enum=duid;flex-id
	Type IdentifierType `json:"type"`

	// Value is the identifier in hexadecimal bytes, such as 00:03:00:01:52:54:00:00:00:10, or as
	// ASCII text in single quotes, such as "'eth0/1'".
	// +kubebuilder:validation:MaxLength=768
	// +kubebuilder:validation:XValidation:rule="self.matches(r'^([0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2})*|(0x)?([0-9A-Fa-f]{2})+|\\x27[ -~]+\\x27)$')",message="value must be whole hexadecimal bytes, such as 01:02:03:aa, or ASCII text in single quotes"
	Value string `json:"value"`
}

// KeaReservation6Parameters is the desired state of a DHCPv6 host reservation. Omitted fields are
// not managed and keep their values in Kea, as do delegated prefixes.
//
// +kubebuilder:validation:XValidation:rule="has(self.subnet) != has(self.subnetId)",message="set exactly one of subnet (such as 2001:db8:66::/64) and subnetId (such as 1)"
// +kubebuilder:validation:XValidation:rule="has(self.hwAddress) != has(self.identifier)",message="set exactly one of hwAddress (such as 00:02:12:34:56:78) and identifier"
// +kubebuilder:validation:XValidation:rule="has(self.identifier) == has(oldSelf.identifier)",message="hwAddress and identifier cannot replace each other: for a different identifier, create another KeaReservation6"
// +kubebuilder:validation:XValidation:rule="!has(self.identifier) || self.identifier.type != 'flex-id' || has(self.ipAddresses)",message="Kea cannot find leases by flex-id: set ipAddresses"
// +kubebuilder:validation:XValidation:rule="has(self.subnet) == has(oldSelf.subnet) && (!has(self.subnet) || self.subnet == oldSelf.subnet || (isCIDR(self.subnet) && isCIDR(oldSelf.subnet) && (cidr(self.subnet).containsIP(cidr(oldSelf.subnet).ip()) && cidr(self.subnet).prefixLength() <= cidr(oldSelf.subnet).prefixLength() || (has(oldSelf.ipAddresses) && oldSelf.ipAddresses.all(a, isIP(a) && cidr(self.subnet).containsIP(a))))))",message="subnet can be changed only to a prefix that contains the current prefix or all ipAddresses: for a different network, delete this KeaReservation6 and create a new one"
// +kubebuilder:validation:XValidation:rule="has(self.subnetId) == has(oldSelf.subnetId) && (!has(self.subnetId) || self.subnetId == oldSelf.subnetId)",message="subnetId is immutable: for a different subnet, delete this KeaReservation6 and create a new one"
// +kubebuilder:validation:XValidation:rule="!has(self.subnet) || !has(self.ipAddresses) || !isCIDR(self.subnet) || cidr(self.subnet).ip().family() != 6 || self.ipAddresses.all(a, !isIP(a) || ip(a).family() != 6 || cidr(self.subnet).containsIP(a))",message="ipAddresses must be inside the subnet: choose other addresses, or omit ipAddresses to reserve the address of the client's lease"
type KeaReservation6Parameters struct {
	// Subnet is the IPv6 prefix of the reservation's subnet in Kea, for example 2001:db8:66::/64.
	// Host bits are ignored. Set either subnet or subnetId. If the network is resized, you can change
	// subnet. The new prefix must contain either the old prefix or the reserved addresses.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isCIDR(self) && cidr(self).ip().family() == 6",message="subnet must be an IPv6 prefix in CIDR notation, such as 2001:db8:66::/64: use a KeaReservation for IPv4"
	Subnet string `json:"subnet,omitempty"`

	// SubnetID is Kea's ID of the subnet, for example 1. Prefer subnet, because the same prefix can
	// have different IDs on different servers. Use subnetId only if Kea does not load
	// libdhcp_subnet_cmds.so. Immutable.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=4294967294
	SubnetID *int64 `json:"subnetId,omitempty"`

	// HWAddress is the client's hardware (MAC) address, for example 00:02:12:34:56:78. The forms
	// 00-02-12-34-56-78, 0002.1234.5678 and 000212345678 are also accepted. Set either hwAddress or
	// identifier. Kea learns the MAC address from a link-layer DUID or from relay option 79; use
	// identifier for other clients. Immutable.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[[:ascii:]]*$')",message="hwAddress contains non-ASCII characters, such as dashes copied from a web page: retype the address"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[[:ascii:]]*$') || self.matches('^\\\\s*([0-9A-Fa-f]{2}((:[0-9A-Fa-f]{2}){5}|(-[0-9A-Fa-f]{2}){5}|([.][0-9A-Fa-f]{2}){5})|[0-9A-Fa-f]{4}((:[0-9A-Fa-f]{4}){2}|(-[0-9A-Fa-f]{4}){2}|([.][0-9A-Fa-f]{4}){2})|[0-9A-Fa-f]{6}[:.-]?[0-9A-Fa-f]{6})\\\\s*$')",message="hwAddress must be six hexadecimal bytes, such as 00:02:12:34:56:78"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf || self.lowerAscii().replace('-', '').replace(':', '').replace('.', '').trim() == oldSelf.lowerAscii().replace('-', '').replace(':', '').replace('.', '').trim()",message="hwAddress is immutable: for a different client, create another KeaReservation6"
	HWAddress string `json:"hwAddress,omitempty"`

	// Identifier identifies a client that Kea does not know by its hardware address. Set either
	// hwAddress or identifier. Immutable.
	// +optional
	Identifier *Identifier6 `json:"identifier,omitempty"`

	// IPAddresses lists the addresses to reserve, for example 2001:db8:66::10. A client that requests
	// one address gets the first. If omitted, the provider keeps the addresses that Kea already
	// reserves for the client, or else waits for the client's lease and reserves its address. The
	// provider then writes the reserved addresses to this field.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="ipAddresses must not be empty: omit it to reserve the address of the client's lease"
	// +kubebuilder:validation:XValidation:rule="self.all(a, !a.contains('/'))",message="ipAddresses must not have a prefix length: omit the suffix, such as /64"
	// +kubebuilder:validation:XValidation:rule="self.all(a, a.contains('/') || isIP(a) && ip(a).family() == 6 && ip(a).isGlobalUnicast())",message="ipAddresses must be global or unique local IPv6 addresses, such as 2001:db8:66::10: omit ipAddresses to reserve the address of the client's lease"
	// +kubebuilder:validation:XValidation:rule="size(self) < 2 || self.exists(a, !isIP(a) || ip(a).family() != 6) || self.all(a, self.exists_one(b, cidr(a + '/128').containsIP(b)))",message="ipAddresses lists an address twice, possibly in different spellings: remove the duplicate"
	IPAddresses []string `json:"ipAddresses,omitempty"`

	// Hostname is the name that Kea assigns to the client, for example vm01. Non-ASCII letters are
	// accepted. Kea sends them as UTF-8 and does not convert them to Punycode.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches(r'^([\\pL\\pM\\pN_]([\\pL\\pM\\pN_-]*[\\pL\\pM\\pN_])?([.]|$))*$') && self.split('.').all(part, size(bytes(part)) <= 63)",message="hostname must be a DNS name such as vm01.example.com: use labels of up to 63 bytes of letters, digits, hyphens and underscores, separated by dots"
	// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 253",message="hostname must not exceed 253 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	Hostname *string `json:"hostname,omitempty"`

	// ClientClasses lists the classes that Kea assigns to the client, in evaluation order. An
	// empty list removes all classes from the reservation. A hosts database stores up to 255 bytes
	// of class names, including a comma between names.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))",message="a class name must not contain commas or control characters: list each class as a separate item"
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	ClientClasses []string `json:"clientClasses,omitzero"`

	// OptionData lists DHCPv6 options for this client. Other options that the reservation has in
	// Kea are kept. An option can be listed more than once, with different data or clientClasses.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	OptionData []OptionData6 `json:"optionData,omitzero"`
}

// A KeaReservation6Spec defines the desired state of a KeaReservation6.
type KeaReservation6Spec struct {
	xpv2.ManagedResourceSpec `json:",inline"`
	RefusedFields            `json:",inline"`

	// ForProvider is the desired host reservation.
	ForProvider KeaReservation6Parameters `json:"forProvider"`
}

// A KeaReservation6 is a DHCPv6 host reservation in ISC Kea, which gives a client fixed IPv6
// addresses. The provider configuration must have spec.dhcp6. To adopt an existing reservation, set the
// annotation crossplane.io/external-name to the hwAddress, or to the identifier as TYPE=VALUE. Deleting the
// KeaReservation6 removes the reservation from Kea.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="self.spec.providerConfigRef == oldSelf.spec.providerConfigRef || !has(oldSelf.status) || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.ipAddresses)",message="providerConfigRef is immutable once the reservation exists in Kea: to move the reservation, delete this KeaReservation6 and create a new one"
// +kubebuilder:resource:scope=Namespaced,path=keareservation6s,singular=keareservation6,categories={crossplane,managed,kea}
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.kind"
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.name"
// +kubebuilder:selectablefield:JSONPath=".spec.forProvider.subnet"
// +kubebuilder:selectablefield:JSONPath=".spec.forProvider.hwAddress"
// +kubebuilder:selectablefield:JSONPath=".status.atProvider.subnet"
// +kubebuilder:selectablefield:JSONPath=".status.atProvider.hwAddress"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="MAC",type="string",JSONPath=".spec.forProvider.hwAddress"
// +kubebuilder:printcolumn:name="IP",type="string",JSONPath=".status.atProvider.ipAddresses[0]"
// +kubebuilder:printcolumn:name="SUBNET",type="string",JSONPath=".status.atProvider.subnet"
// +kubebuilder:printcolumn:name="LEASE",type="string",JSONPath=".status.atProvider.lease.ipAddress",priority=1
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:printcolumn:name="HOSTNAME",type="string",JSONPath=".status.atProvider.hostname",priority=1
type KeaReservation6 struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec KeaReservation6Spec `json:"spec"`

	// +kubebuilder:default={"observedGeneration":-1}
	Status KeaReservation6Status `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// KeaReservation6List is a list of KeaReservation6 resources.
type KeaReservation6List struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []KeaReservation6 `json:"items"`
}
