// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The conventions for validation rules in keasubnet_types.go also apply to this file.
//
// OptionData.Data is declared as int-or-string for the same reason as the durations there. Before
// Kubernetes 1.34, the cost estimate ignores the maxLength of such a field and exceeds the budget,
// so its rules are on OptionData and reach it through [?self.?data].
//
// The rule for csvFormat: false accepts the forms that Kea's OptionDataParser reads: hexadecimal
// digits with an optional 0x, bytes separated by colons or by spaces, and text in single quotes.

// OptionData is a DHCPv4 option that Kea sends to clients. See "Standard DHCPv4 Options" in the
// Kea manual. Each listed option is managed as a whole: omitted attributes are reset to Kea's
// defaults.
//
// +kubebuilder:validation:XValidation:rule="has(self.name) || has(self.code)",message="an option needs a name or a code, such as name: domain-name-servers or code: 6"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) == string)",message="data must be a string: put a number in quotes, as in data: \"9000\"",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) != string || size(bytes(d)) <= 4096)",message="data must not exceed 4096 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="[?self.?data].all(d, type(d) != string || !d.contains('\\u0000'))",message="data must not contain a null character, at which Kea's hosts database would truncate it: remove the character",fieldPath=".data"
// +kubebuilder:validation:XValidation:rule="!has(self.csvFormat) || self.csvFormat || [?self.?data].all(d, type(d) != string || d.matches(r'^((0x)?[0-9A-Fa-f]+|[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2})+|[0-9A-Fa-f]{1,2}( [0-9A-Fa-f]{1,2})+|(?s:\\s*\\x27.*\\S.*\\x27\\s*))?$'))",message="with csvFormat: false, data must be hexadecimal digits such as 0a000002, or text in single quotes: omit csvFormat to use comma-separated values",fieldPath=".data"
type OptionData struct {
	// Name is the option's name in Kea, for example domain-name-servers.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="!self.contains(' ')",message="an option name must not contain spaces: use Kea's name, such as domain-name-servers"
	Name string `json:"name,omitempty"`

	// Code is the option code, from 1 to 254. It is required only for an option that has no name
	// in Kea.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=254
	Code *int32 `json:"code,omitempty"`

	// Space is the option space. Kea's default is dhcp4.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self == '' || (self != 'dhcp6' && self.matches('^[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?$'))",message="space must be a DHCPv4 option space made of letters, digits, hyphens and underscores, such as vendor-4491: omit it to use dhcp4"
	Space string `json:"space,omitempty"`

	// Data is the option's value as a string of at most 4096 bytes. Quote numbers and booleans, as
	// in "9000" and "true". Separate multiple values with commas, as in "10.0.0.2, 10.0.0.3". If
	// csvFormat is false, use hexadecimal digits or text in single quotes; a hosts database stores
	// up to 253 bytes of such data. If the text of a custom option contains a comma, set csvFormat
	// to false and put the text in single quotes.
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
	// or a client class. Kea ignores this for routers, domain-name-servers and domain-name, and for
	// a sub-option outside the spaces vendor-N, where N is an enterprise number. Kea's default is false.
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

// The last rule detects the broadcast address: the address + 1 is a multiple of the size of the
// subnet. The list holds the sizes by prefix length.
//
// The API server evaluates every rule on every write, including status updates, and field lookups
// dominate the cost. The address rules therefore test the common case first. CEL's || ignores an
// error in one operand if another operand is true, so a guard may follow the operand that it guards.

// KeaReservationParameters is the desired state of a host reservation. Omitted fields are not
// managed and keep their values in Kea.
//
// +kubebuilder:validation:XValidation:rule="has(self.subnet) != has(self.subnetId)",message="set exactly one of subnet (such as 10.123.0.0/24) and subnetId (such as 1)"
// +kubebuilder:validation:XValidation:rule="has(self.hwAddress) != has(self.identifier)",message="set exactly one of hwAddress (such as 00:02:12:34:56:78) and identifier"
// +kubebuilder:validation:XValidation:rule="has(self.identifier) == has(oldSelf.identifier)",message="hwAddress and identifier cannot replace each other: for a different identifier, create another KeaReservation"
// +kubebuilder:validation:XValidation:rule="!has(self.identifier) || self.identifier.type in ['client-id', 'duid'] || has(self.ipAddress) || has(self.allocate)",message="Kea cannot find leases by circuit-id or flex-id: set ipAddress or allocate"
// +kubebuilder:validation:XValidation:rule="!has(self.sharedAddress) || !self.sharedAddress || has(self.ipAddress)",message="sharedAddress needs ipAddress, because a pinned or allocated address is never shared: set ipAddress"
// +kubebuilder:validation:XValidation:rule="!has(self.allocate) || !has(self.allocate.first) || !has(self.allocate.last) || !has(self.subnet) || !isCIDR(self.subnet) || !isIP(self.allocate.first) || !isIP(self.allocate.last) || (cidr(self.subnet).containsIP(self.allocate.first) && cidr(self.subnet).containsIP(self.allocate.last))",message="allocate.first and allocate.last must be inside the subnet: correct the range, or omit both to allocate from the pools"
// +kubebuilder:validation:XValidation:rule="has(self.subnet) == has(oldSelf.subnet) && (!has(self.subnet) || self.subnet == oldSelf.subnet || (isCIDR(self.subnet) && isCIDR(oldSelf.subnet) && (cidr(self.subnet).containsIP(cidr(oldSelf.subnet).ip()) && cidr(self.subnet).prefixLength() <= cidr(oldSelf.subnet).prefixLength() || (has(oldSelf.ipAddress) && isIP(oldSelf.ipAddress) && cidr(self.subnet).containsIP(oldSelf.ipAddress)))))",message="subnet can be changed only to a prefix that contains the current prefix or ipAddress: for a different network, delete this KeaReservation and create a new one"
// +kubebuilder:validation:XValidation:rule="has(self.subnetId) == has(oldSelf.subnetId) && (!has(self.subnetId) || self.subnetId == oldSelf.subnetId)",message="subnetId is immutable: for a different subnet, delete this KeaReservation and create a new one"
// +kubebuilder:validation:XValidation:rule="!has(self.ipAddress) || cidr(self.subnet).containsIP(self.ipAddress) || !has(self.subnet) || !isCIDR(self.subnet) || !isIP(self.ipAddress) || ip(self.ipAddress).family() != 4 || cidr(self.subnet).ip().family() != 4",message="ipAddress must be inside the subnet: choose another address, or omit ipAddress to reserve the address of the client's lease"
// +kubebuilder:validation:XValidation:rule="!has(self.ipAddress) || self.ipAddress != string(cidr(self.subnet).masked().ip()) || !has(self.subnet) || !isCIDR(self.subnet) || !isIP(self.ipAddress) || cidr(self.subnet).prefixLength() > 30",message="ipAddress must not be the network address of the subnet: choose a host address"
// +kubebuilder:validation:XValidation:rule="!has(self.ipAddress) || (!self.ipAddress.endsWith('.255') && cidr(self.subnet).prefixLength() <= 24) || !has(self.subnet) || !isCIDR(self.subnet) || !isIP(self.ipAddress) || ip(self.ipAddress).family() != 4 || !cidr(self.subnet).containsIP(self.ipAddress) || cidr(self.subnet).prefixLength() > 30 || (((int(self.ipAddress.split('.')[0]) * 256 + int(self.ipAddress.split('.')[1])) * 256 + int(self.ipAddress.split('.')[2])) * 256 + int(self.ipAddress.split('.')[3]) + 1) % [4294967296, 2147483648, 1073741824, 536870912, 268435456, 134217728, 67108864, 33554432, 16777216, 8388608, 4194304, 2097152, 1048576, 524288, 262144, 131072, 65536, 32768, 16384, 8192, 4096, 2048, 1024, 512, 256, 128, 64, 32, 16, 8, 4][cidr(self.subnet).prefixLength()] != 0",message="ipAddress must not be the broadcast address of the subnet: choose a host address"
type KeaReservationParameters struct {
	// Subnet is the IPv4 prefix of the reservation's subnet in Kea, for example 10.123.0.0/24. Host
	// bits are ignored. Set either subnet or subnetId. If the network is resized, you can change
	// subnet. The new prefix must contain either the old prefix or the reserved address.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isCIDR(self) && cidr(self).ip().family() == 4",message="subnet must be an IPv4 prefix in CIDR notation, such as 10.123.0.0/24: use a KeaReservation6 for IPv6"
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
	// identifier. Immutable.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[[:ascii:]]*$')",message="hwAddress contains non-ASCII characters, such as dashes copied from a web page: retype the address"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[[:ascii:]]*$') || self.matches('^\\\\s*([0-9A-Fa-f]{2}((:[0-9A-Fa-f]{2}){5}|(-[0-9A-Fa-f]{2}){5}|([.][0-9A-Fa-f]{2}){5})|[0-9A-Fa-f]{4}((:[0-9A-Fa-f]{4}){2}|(-[0-9A-Fa-f]{4}){2}|([.][0-9A-Fa-f]{4}){2})|[0-9A-Fa-f]{6}[:.-]?[0-9A-Fa-f]{6})\\\\s*$')",message="hwAddress must be six hexadecimal bytes, such as 00:02:12:34:56:78"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf || self.lowerAscii().replace('-', '').replace(':', '').replace('.', '').trim() == oldSelf.lowerAscii().replace('-', '').replace(':', '').replace('.', '').trim()",message="hwAddress is immutable: for a different client, create another KeaReservation"
	HWAddress string `json:"hwAddress,omitempty"`

	// Identifier identifies a client that Kea does not know by its hardware address. Set either
	// hwAddress or identifier. Immutable.
	// +optional
	Identifier *Identifier `json:"identifier,omitempty"`

	// IPAddress is the address to reserve, for example 10.123.0.50. If omitted, the provider keeps
	// the address that Kea already reserves for the client, or else reserves the address of the
	// client's lease. Without a lease, it waits for one unless allocate is set. The provider then
	// writes the reserved address to this field.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="!self.contains('/')",message="ipAddress must not have a prefix length: omit the suffix, such as /24"
	// +kubebuilder:validation:XValidation:rule="self.contains('/') || isIP(self) && ip(self).family() == 4",message="ipAddress must be an IPv4 address, such as 10.123.0.50: omit it to reserve the address of the client's lease"
	// +kubebuilder:validation:XValidation:rule="!(self in ['0.0.0.0', '255.255.255.255'])",message="ipAddress must not be 0.0.0.0 or 255.255.255.255: choose a host address, or omit ipAddress to reserve the address of the client's lease"
	IPAddress string `json:"ipAddress,omitempty"`

	// SharedAddress lets several interfaces of one machine, such as the members of a bond, reserve the
	// same ipAddress. Set it on all their KeaReservations, which must be in one namespace. Kea needs
	// ip-reservations-unique: false, and leases the address to one interface at a time.
	// +optional
	SharedAddress bool `json:"sharedAddress,omitempty"`

	// Allocate makes the provider reserve a free address instead of waiting for a lease. Use {} to
	// allocate from the subnet's pools, or set first and last. It has no effect if ipAddress is set,
	// or if the client already has a reservation or an active lease.
	// +optional
	Allocate *Allocation `json:"allocate,omitempty"`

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

	// OptionData lists DHCPv4 options for this client. Other options that the reservation has in
	// Kea are kept. An option can be listed more than once, with different data or clientClasses.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	OptionData []OptionData `json:"optionData,omitzero"`

	// NextServer is the address of the client's boot server (siaddr in RFC 2131), for example
	// 10.0.0.5.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self == '' || (isIP(self) && ip(self).family() == 4)",message="nextServer must be an IPv4 address, such as 10.0.0.5"
	// +kubebuilder:validation:XValidation:rule="self != '255.255.255.255'",message="nextServer must not be 255.255.255.255: use the address of the boot server, such as 10.0.0.5"
	NextServer *string `json:"nextServer,omitempty"`

	// ServerHostname is the name of the client's boot server (sname in RFC 2131). The limit is 63
	// bytes.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 63",message="serverHostname must not exceed 63 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^[:cntrl:]]*$')",message="serverHostname must not contain control characters such as a line break: use a value such as boot.example.com"
	ServerHostname *string `json:"serverHostname,omitempty"`

	// BootFileName is the file that the client boots (file in RFC 2131). The limit is 127 bytes.
	// +optional
	// +kubebuilder:validation:MaxLength=127
	// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 127",message="bootFileName must not exceed 127 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^[:cntrl:]]*$')",message="bootFileName must not contain control characters such as a line break: use a value such as pxelinux.0"
	BootFileName *string `json:"bootFileName,omitempty"`
}

// A KeaReservationSpec defines the desired state of a KeaReservation.
type KeaReservationSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`
	RefusedFields            `json:",inline"`

	// ForProvider is the desired host reservation.
	ForProvider KeaReservationParameters `json:"forProvider"`
}

// A KeaReservation is a DHCPv4 host reservation in ISC Kea, which gives a client a fixed IPv4
// address. To adopt an existing reservation, set the annotation crossplane.io/external-name to the
// hwAddress, or to the identifier as TYPE=VALUE. Deleting the KeaReservation removes the reservation from Kea.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="self.spec.providerConfigRef == oldSelf.spec.providerConfigRef || !has(oldSelf.status) || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.ipAddress)",message="providerConfigRef is immutable once the reservation exists in Kea: to move the reservation, delete this KeaReservation and create a new one"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,kea}
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.kind"
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.name"
// +kubebuilder:selectablefield:JSONPath=".spec.forProvider.subnet"
// +kubebuilder:selectablefield:JSONPath=".spec.forProvider.hwAddress"
// +kubebuilder:selectablefield:JSONPath=".spec.forProvider.ipAddress"
// +kubebuilder:selectablefield:JSONPath=".status.atProvider.subnet"
// +kubebuilder:selectablefield:JSONPath=".status.atProvider.hwAddress"
// +kubebuilder:selectablefield:JSONPath=".status.atProvider.ipAddress"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="MAC",type="string",JSONPath=".spec.forProvider.hwAddress"
// +kubebuilder:printcolumn:name="IP",type="string",JSONPath=".status.atProvider.ipAddress"
// +kubebuilder:printcolumn:name="SUBNET",type="string",JSONPath=".status.atProvider.subnet"
// +kubebuilder:printcolumn:name="LEASE",type="string",JSONPath=".status.atProvider.lease.ipAddress",priority=1
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].reason"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
// +kubebuilder:printcolumn:name="HOSTNAME",type="string",JSONPath=".status.atProvider.hostname",priority=1
type KeaReservation struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec KeaReservationSpec `json:"spec"`

	// +kubebuilder:default={"observedGeneration":-1}
	Status KeaReservationStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// KeaReservationList is a list of KeaReservations.
type KeaReservationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []KeaReservation `json:"items"`
}
