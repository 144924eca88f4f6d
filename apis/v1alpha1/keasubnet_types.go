// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A SubnetPool is a range of addresses that Kea gives to devices without a reservation.
type SubnetPool struct {
	// First address of the pool, for example 10.64.3.100.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isIP(self) && ip(self).family() == 4",message="first must be an IPv4 address: write for example 10.64.3.100"
	First string `json:"first"`

	// Last address of the pool, which belongs to it, for example 10.64.3.200.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isIP(self) && ip(self).family() == 4",message="last must be an IPv4 address: write for example 10.64.3.200"
	Last string `json:"last"`

	// ClientClasses limits the pool to devices in one of these classes. Without them, it
	// is divided between two servers that share the load.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))",message="the name of a class may have neither a comma nor a control character: name each class in an entry of its own"
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	ClientClasses []string `json:"clientClasses,omitzero"`

	// EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
	// pool for a device.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))",message="the name of a class may have neither a comma nor a control character: name each class in an entry of its own"
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	EvaluateAdditionalClasses []string `json:"evaluateAdditionalClasses,omitzero"`
}

// A SubnetRelay says which relays ask for the devices of a subnet.
type SubnetRelay struct {
	// IPAddresses of relays outside of the subnet, for example 10.0.0.1.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:items:XValidation:rule="isIP(self) && ip(self).family() == 4",message="a relay must be an IPv4 address: write for example 10.0.0.1"
	IPAddresses []string `json:"ipAddresses,omitzero"`
}

// KeaSubnetParameters are the wanted state of a subnet. A field that is left out is not
// managed: Kea's value stays.
//
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.subnetId) || (has(self.subnetId) && self.subnetId == oldSelf.subnetId)",message="subnetId is immutable: delete this KeaSubnet and create one with the other id"
// +kubebuilder:validation:XValidation:rule="!has(self.pools) || !isCIDR(self.subnet) || cidr(self.subnet).ip().family() != 4 || self.pools.all(p, !(isIP(p.first) && ip(p.first).family() == 4 && isIP(p.last) && ip(p.last).family() == 4) || (cidr(self.subnet).containsIP(p.first) && cidr(self.subnet).containsIP(p.last) && (cidr(self.subnet).prefixLength() > 30 || (p.first != string(cidr(self.subnet).masked().ip()) && (((int(p.last.split('.')[0]) * 256 + int(p.last.split('.')[1])) * 256 + int(p.last.split('.')[2])) * 256 + int(p.last.split('.')[3]) + 1) % [4294967296, 2147483648, 1073741824, 536870912, 268435456, 134217728, 67108864, 33554432, 16777216, 8388608, 4194304, 2097152, 1048576, 524288, 262144, 131072, 65536, 32768, 16384, 8192, 4096, 2048, 1024, 512, 256, 128, 64, 32, 16, 8, 4][cidr(self.subnet).prefixLength()] != 0))))",message="pools must be inside subnet, without its network and broadcast address: write for example first: 10.64.3.1 and last: 10.64.3.254 in 10.64.3.0/24"
// +kubebuilder:validation:XValidation:rule="[?self.?minValidLifetime, ?self.?validLifetime, ?self.?maxValidLifetime].filter(d, size(d) > 0 && d.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')).map(d, duration(d)).isSorted()",message="validLifetime must be between minValidLifetime and maxValidLifetime: write for example 1h, 30m and 2h"
// +kubebuilder:validation:XValidation:rule="[?self.?renewTimer, ?self.?rebindTimer, ?self.?validLifetime].filter(d, size(d) > 0 && d.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')).map(d, duration(d)).isSorted()",message="renewTimer may not be longer than rebindTimer, nor that than validLifetime, as Kea would ignore it: write for example 30m, 50m and 1h"
type KeaSubnetParameters struct {
	// Subnet is the IPv4 prefix of the network, for example 10.64.3.0/24. It can be
	// changed to one that contains it.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="isCIDR(self) && cidr(self).ip().family() == 4",message="subnet must be an IPv4 prefix: write it as address/length, for example 10.64.3.0/24"
	// +kubebuilder:validation:XValidation:rule="!isCIDR(self) || cidr(self).ip().family() != 4 || string(cidr(self).masked()) == self",message="subnet has host bits set: write the network address, for example 10.64.3.0/24 and not 10.64.3.5/24"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf || !isCIDR(self) || !isCIDR(oldSelf) || cidr(self).containsCIDR(oldSelf)",message="subnet can be changed only to a prefix that contains the former one: for another network, create another KeaSubnet"
	Subnet string `json:"subnet"`

	// SubnetID is Kea's subnet-id, the same on all servers. If it is left out, that is the
	// one that Kea has given the subnet already, or one that follows from the prefix.
	// Immutable once it is set.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=4294967294
	SubnetID *int64 `json:"subnetId,omitempty"`

	// The rule of pools counts those that begin before a pool has ended: that is itself, and those before it in
	// the list.

	// Pools of addresses for devices without a reservation, in order of their addresses.
	// An empty list is none. A device whose address is in no pool any more has it until its
	// lease ends, as Kea does not answer its renewals, and gets another one then.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="!self.all(p, isIP(p.first) && ip(p.first).family() == 4 && isIP(p.last) && ip(p.last).family() == 4) || self.all(p, self.filter(q, ((int(q.first.split('.')[0]) * 256 + int(q.first.split('.')[1])) * 256 + int(q.first.split('.')[2])) * 256 + int(q.first.split('.')[3]) <= ((int(p.last.split('.')[0]) * 256 + int(p.last.split('.')[1])) * 256 + int(p.last.split('.')[2])) * 256 + int(p.last.split('.')[3])).size() == self.indexOf(p) + 1)",message="pools must be in order, each from its first to its last address, and may not overlap: write for example [{first: 10.64.3.20, last: 10.64.3.99}, {first: 10.64.3.150, last: 10.64.3.200}]"
	Pools []SubnetPool `json:"pools,omitzero"`

	// OptionData are DHCPv4 options for the devices of the subnet. Options that are not
	// named here stay as Kea has them.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	OptionData []OptionData `json:"optionData,omitzero"`

	// ValidLifetime is how long a lease is valid, for example 1h. Kea's default is 2h.
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')",message="validLifetime must be between 1s and 4294967294s, in whole seconds and with a unit: write for example 1h"
	ValidLifetime *metav1.Duration `json:"validLifetime,omitempty"`

	// MinValidLifetime is the shortest lease that a device may ask for.
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')",message="minValidLifetime must be between 1s and 4294967294s, in whole seconds and with a unit: write for example 30m"
	MinValidLifetime *metav1.Duration `json:"minValidLifetime,omitempty"`

	// MaxValidLifetime is the longest lease that a device may ask for.
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')",message="maxValidLifetime must be between 1s and 4294967294s, in whole seconds and with a unit: write for example 2h"
	MaxValidLifetime *metav1.Duration `json:"maxValidLifetime,omitempty"`

	// RenewTimer is when a device asks its server to renew the lease (T1).
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')",message="renewTimer must be between 1s and 4294967294s, in whole seconds and with a unit: write for example 30m"
	RenewTimer *metav1.Duration `json:"renewTimer,omitempty"`

	// RebindTimer is when a device asks every server to renew the lease (T2).
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')",message="rebindTimer must be between 1s and 4294967294s, in whole seconds and with a unit: write for example 50m"
	RebindTimer *metav1.Duration `json:"rebindTimer,omitempty"`

	// NextServer is the address of the boot server (siaddr, RFC 2131), for example
	// 10.0.0.5.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self == '' || (isIP(self) && ip(self).family() == 4)",message="nextServer must be an IPv4 address: write for example 10.0.0.5"
	NextServer *string `json:"nextServer,omitempty"`

	// ServerHostname is the name of the boot server (sname, RFC 2131), at most 63 bytes.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 63",message="serverHostname may not be more than 63 bytes: letters outside ASCII have two to four"
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^[:cntrl:]]*$')",message="serverHostname may not have a control character: write for example boot.example.com"
	ServerHostname *string `json:"serverHostname,omitempty"`

	// BootFileName is the file that devices boot (file, RFC 2131), at most 127 bytes.
	// +optional
	// +kubebuilder:validation:MaxLength=127
	// +kubebuilder:validation:XValidation:rule="size(bytes(self)) <= 127",message="bootFileName may not be more than 127 bytes: letters outside ASCII have two to four"
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^[:cntrl:]]*$')",message="bootFileName may not have a control character: write for example pxelinux.0"
	BootFileName *string `json:"bootFileName,omitempty"`

	// Relay has in ipAddresses the relays that ask for the devices of the subnet, beside
	// those with an address in it.
	// +optional
	Relay *SubnetRelay `json:"relay,omitempty"`

	// ClientClasses limits the subnet to devices in one of these classes.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))",message="the name of a class may have neither a comma nor a control character: name each class in an entry of its own"
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	ClientClasses []string `json:"clientClasses,omitzero"`

	// EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
	// subnet for a device.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))",message="the name of a class may have neither a comma nor a control character: name each class in an entry of its own"
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	EvaluateAdditionalClasses []string `json:"evaluateAdditionalClasses,omitzero"`

	// MatchClientID says whether Kea knows a device by its client-id first (true), or by
	// its hardware address alone (false). Kea's default is true.
	// +optional
	MatchClientID *bool `json:"matchClientId,omitempty"`

	// ReservationsInSubnet says whether Kea looks for reservations of the subnet. Kea's
	// default is true, and KeaReservations need it.
	// +optional
	ReservationsInSubnet *bool `json:"reservationsInSubnet,omitempty"`

	// ReservationsOutOfPool says that all reserved addresses are outside of the pools,
	// which saves Kea some work. Kea's default is false.
	// +optional
	ReservationsOutOfPool *bool `json:"reservationsOutOfPool,omitempty"`

	// ReservationsGlobal says whether Kea looks for global reservations, too. Kea's
	// default is false.
	// +optional
	ReservationsGlobal *bool `json:"reservationsGlobal,omitempty"`

	// SharedNetworkName is the shared network of Kea that the subnet is in. Each server
	// must have it.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	SharedNetworkName *string `json:"sharedNetworkName,omitempty"`

	// HAServerName is the server of a high-availability relationship that serves the
	// subnet. It is needed where a server has several relationships.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	HAServerName *string `json:"haServerName,omitempty"`
}

// A KeaSubnetSpec defines the wanted state of a KeaSubnet.
type KeaSubnetSpec struct {
	xpv2.ManagedResourceSpec `json:",inline"`

	// ForProvider is the wanted subnet.
	ForProvider KeaSubnetParameters `json:"forProvider"`
}

// A SubnetPoolObservation is a pool of a subnet, as Kea returns it.
type SubnetPoolObservation struct {
	// First address of the pool.
	// +optional
	First string `json:"first,omitempty"`

	// Last address of the pool, which belongs to it.
	// +optional
	Last string `json:"last,omitempty"`

	// ClientClasses that the pool is limited to.
	// +optional
	// +listType=atomic
	ClientClasses []string `json:"clientClasses,omitempty"`

	// EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
	// pool for a device.
	// +optional
	// +listType=atomic
	EvaluateAdditionalClasses []string `json:"evaluateAdditionalClasses,omitempty"`

	// OptionData are the DHCPv4 options of the pool.
	// +optional
	// +listType=atomic
	OptionData []OptionObservation `json:"optionData,omitempty"`
}

// A SubnetRelayObservation has the relays of a subnet, as Kea returns them.
type SubnetRelayObservation struct {
	// IPAddresses of the relays.
	// +optional
	// +listType=atomic
	IPAddresses []string `json:"ipAddresses,omitempty"`
}

// A SubnetServerObservation is the subnet as one Kea server has it.
type SubnetServerObservation struct {
	// Name of the server in the provider configuration.
	Name string `json:"name"`

	// State of the subnet on this server.
	// +kubebuilder:validation:Enum=Served;OutOfDate;Absent;Unknown
	State SubnetServerState `json:"state"`

	// Message says why state is not Served.
	// +optional
	Message string `json:"message,omitempty"`
}

// SubnetServerState is the state of a subnet on one Kea server.
type SubnetServerState string

// States of a subnet on a server.
const (
	// SubnetServerStateServed means that the server has the subnet as wanted.
	SubnetServerStateServed SubnetServerState = "Served"
	// SubnetServerStateOutOfDate means that the server has the subnet with other values.
	SubnetServerStateOutOfDate SubnetServerState = "OutOfDate"
	// SubnetServerStateAbsent means that the server does not have the subnet.
	SubnetServerStateAbsent SubnetServerState = "Absent"
	// SubnetServerStateUnknown means that the server does not answer.
	SubnetServerStateUnknown SubnetServerState = "Unknown"
)

// A KeaSubnetObservation is what Kea last returned of the subnet.
type KeaSubnetObservation struct {
	// SubnetID is Kea's subnet-id.
	// +optional
	SubnetID *int64 `json:"subnetId,omitempty"`

	// Subnet is the prefix.
	// +optional
	Subnet string `json:"subnet,omitempty"`

	// SharedNetworkName is the shared network that the subnet is in.
	// +optional
	SharedNetworkName string `json:"sharedNetworkName,omitempty"`

	// Pools as Kea has them: one that is divided between two servers is there twice.
	// +optional
	// +listType=atomic
	Pools []SubnetPoolObservation `json:"pools,omitempty"`

	// OptionData are the DHCPv4 options of the subnet.
	// +optional
	// +listType=atomic
	OptionData []OptionObservation `json:"optionData,omitempty"`

	// ValidLifetime of a lease.
	// +optional
	ValidLifetime *metav1.Duration `json:"validLifetime,omitempty"`

	// MinValidLifetime is the shortest lease that a device may ask for.
	// +optional
	MinValidLifetime *metav1.Duration `json:"minValidLifetime,omitempty"`

	// MaxValidLifetime is the longest lease that a device may ask for.
	// +optional
	MaxValidLifetime *metav1.Duration `json:"maxValidLifetime,omitempty"`

	// RenewTimer is when a device asks its server to renew the lease (T1).
	// +optional
	RenewTimer *metav1.Duration `json:"renewTimer,omitempty"`

	// RebindTimer is when a device asks every server to renew the lease (T2).
	// +optional
	RebindTimer *metav1.Duration `json:"rebindTimer,omitempty"`

	// NextServer is the address of the boot server.
	// +optional
	NextServer string `json:"nextServer,omitempty"`

	// ServerHostname is the name of the boot server.
	// +optional
	ServerHostname string `json:"serverHostname,omitempty"`

	// BootFileName is the file that devices boot.
	// +optional
	BootFileName string `json:"bootFileName,omitempty"`

	// Relay has the relays that ask for the devices of the subnet.
	// +optional
	Relay *SubnetRelayObservation `json:"relay,omitempty"`

	// ClientClasses that the subnet is limited to.
	// +optional
	// +listType=atomic
	ClientClasses []string `json:"clientClasses,omitempty"`

	// EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
	// subnet for a device.
	// +optional
	// +listType=atomic
	EvaluateAdditionalClasses []string `json:"evaluateAdditionalClasses,omitempty"`

	// MatchClientID says whether Kea knows a device by its client-id first.
	// +optional
	MatchClientID *bool `json:"matchClientId,omitempty"`

	// ReservationsInSubnet says whether Kea looks for reservations of the subnet.
	// +optional
	ReservationsInSubnet *bool `json:"reservationsInSubnet,omitempty"`

	// ReservationsOutOfPool says that all reserved addresses are outside of the pools.
	// +optional
	ReservationsOutOfPool *bool `json:"reservationsOutOfPool,omitempty"`

	// ReservationsGlobal says whether Kea looks for global reservations, too.
	// +optional
	ReservationsGlobal *bool `json:"reservationsGlobal,omitempty"`

	// HAServerName is the server of a high-availability relationship that serves the subnet.
	// +optional
	HAServerName string `json:"haServerName,omitempty"`

	// InheritedFields lists the settings that the subnet inherits from its shared network or
	// from Kea's global configuration, by their names in Kea, for example valid-lifetime.
	// +optional
	// +listType=atomic
	InheritedFields []string `json:"inheritedFields,omitempty"`

	// OverlappingSubnets lists the other subnets in Kea that contain this subnet or lie
	// inside it. The provider accepts these overlaps when it restores the subnet.
	// +optional
	// +listType=atomic
	OverlappingSubnets []string `json:"overlappingSubnets,omitempty"`

	// Servers are the subnet's states on each Kea server.
	// +optional
	// +listType=map
	// +listMapKey=name
	Servers []SubnetServerObservation `json:"servers,omitempty"`
}

// A KeaSubnetStatus is the observed state of a KeaSubnet. Its observedGeneration is -1
// until the provider has seen the resource, so that Flux and Helm wait for that.
type KeaSubnetStatus struct {
	xpv2.ManagedResourceStatus `json:",inline"`

	// AtProvider is the subnet as Kea last returned it. It stays while Kea cannot be
	// reached.
	// +optional
	AtProvider KeaSubnetObservation `json:"atProvider,omitempty"`
}

// A KeaSubnet is a DHCPv4 subnet on all servers of a provider configuration. It is
// removed from Kea when this resource is deleted, once no reservation and no active lease
// is left in it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="self.spec.providerConfigRef == oldSelf.spec.providerConfigRef || !has(oldSelf.status) || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.subnetId)",message="providerConfigRef is immutable once Kea has the subnet, which would stay there: delete this KeaSubnet and create one with the other configuration"
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,managed,kea}
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.kind"
// +kubebuilder:selectablefield:JSONPath=".spec.providerConfigRef.name"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SYNCED",type="string",JSONPath=".status.conditions[?(@.type=='Synced')].status"
// +kubebuilder:printcolumn:name="EXTERNAL-NAME",type="string",JSONPath=".metadata.annotations.crossplane\\.io/external-name"
// +kubebuilder:printcolumn:name="SUBNET",type="string",JSONPath=".spec.forProvider.subnet"
// +kubebuilder:printcolumn:name="ID",type="integer",JSONPath=".status.atProvider.subnetId"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type KeaSubnet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec KeaSubnetSpec `json:"spec"`

	// +kubebuilder:default={"observedGeneration":-1}
	Status KeaSubnetStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// KeaSubnetList holds KeaSubnets.
type KeaSubnetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []KeaSubnet `json:"items"`
}
