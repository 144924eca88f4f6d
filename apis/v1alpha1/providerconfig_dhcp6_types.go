// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition types of a provider configuration with spec.dhcp6. The kea-dhcp6 servers never affect
// Ready and Healthy.
const (
	// TypeDHCP6Ready reports whether at least one kea-dhcp6 server works. It has the same reasons
	// as Ready.
	TypeDHCP6Ready xpv2.ConditionType = "DHCP6Ready"
	// TypeDHCP6Healthy reports whether every kea-dhcp6 server is available and has no problem. It
	// has the same reasons as Healthy.
	TypeDHCP6Healthy xpv2.ConditionType = "DHCP6Healthy"
)

// Reasons of a provider configuration's DHCP6Ready condition, in addition to the reasons of Ready.
const (
	// ReasonDHCP6Removed means that spec.dhcp6 was removed while KeaReservation6s or KeaSubnet6s
	// use the configuration. Restore spec.dhcp6. To stop using DHCPv6, delete those resources before
	// you remove spec.dhcp6.
	ReasonDHCP6Removed xpv2.ConditionReason = "DHCP6Removed"
	// ReasonKindNotServed means that the CRD of KeaReservation6, or with dhcp6.subnetTemplate that of
	// KeaSubnet6, is not installed, or the provider may not list and watch the kind. Activate or install the CRD, and apply the RBAC
	// manifests of the running version. The provider needs no restart.
	ReasonKindNotServed xpv2.ConditionReason = "KindNotServed"
)

// DHCP6 lists the kea-dhcp6 servers of a provider configuration.
type DHCP6 struct {
	// Servers lists a single kea-dhcp6 server, or all members of one HA group including the backup
	// servers. A server may have the same name as a server in spec.servers.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="at least one server is required, for example servers: [{name: kea1, url: 'https://kea1.example.com:8006'}]"
	// +kubebuilder:validation:XValidation:rule="self.all(s, self.exists_one(t, t.name == s.name))",message="server names must be unique, for example kea1 and kea2"
	// +kubebuilder:validation:XValidation:rule="self.all(s, self.exists_one(t, t.url == s.url))",message="server urls must be unique: list each server once"
	Servers []Server `json:"servers"`

	// Hosts configures where the kea-dhcp6 servers store host reservations. Nothing is inherited
	// from spec.hosts.
	// +optional
	// +kubebuilder:default={storage: Auto, shared: false, persist: Never}
	Hosts DHCP6Hosts `json:"hosts,omitzero"`

	// SubnetTemplate makes the provider create a KeaSubnet6 for status.ipv6Prefix of each VitiStack
	// NetworkNamespace whose subnets it manages. Set {} for the defaults. Changing the template does not
	// affect existing KeaSubnet6s.
	// +optional
	SubnetTemplate *SubnetTemplate6 `json:"subnetTemplate,omitempty"`
}

// A SubnetTemplate6 contains the settings of the KeaSubnet6s that the provider creates for VitiStack
// NetworkNamespaces.
//
// +kubebuilder:validation:XValidation:rule="[?self.?preferredLifetime, ?self.?validLifetime].filter(d, type(d) == string && size(d) > 0 && d.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')).map(d, duration(d)).isSorted()",message="preferredLifetime must not exceed validLifetime, for example 45m and 1h"
// +structType=atomic
type SubnetTemplate6 struct {
	// ValidLifetime is the duration of a lease, with a unit, for example 1h or 4000s. A lease of
	// 4294967295s never expires. By default, the subnet inherits Kea's setting.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="type(self) == string && size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967295s')",message="validLifetime must be from 1s to 4294967295s, in whole hours (h), minutes (m) or seconds (s): for example, write 4000s instead of 4000, and 24h instead of 1d"
	ValidLifetime *metav1.Duration `json:"validLifetime,omitempty"`

	// PreferredLifetime is the time during which a client uses an address for new connections, for
	// example 45m. Kea's default is 62.5% of validLifetime.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="type(self) == string && size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$') && duration(self) >= duration('1s') && duration(self) <= duration('4294967295s')",message="preferredLifetime must be from 1s to 4294967295s, in whole hours (h), minutes (m) or seconds (s): for example, write 4000s instead of 4000, and 24h instead of 1d"
	PreferredLifetime *metav1.Duration `json:"preferredLifetime,omitempty"`

	// Pool of addresses for devices without a reservation. The default is {first: 4096, last: 65535},
	// which is ::1000 to ::ffff in each network.
	// +optional
	Pool *PoolTemplate `json:"pool,omitempty"`

	// OptionData lists DHCPv6 options for the subnet, for example dns-servers.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	OptionData []OptionData6 `json:"optionData,omitempty"`
}

// DHCP6Hosts configures where the kea-dhcp6 servers store host reservations and how the
// reservations survive a restart.
//
// +kubebuilder:validation:XValidation:rule="!self.shared || self.storage != 'Memory'",message="shared requires a hosts-database: set storage to Database or Auto, or shared to false"
type DHCP6Hosts struct {
	// Storage selects where each kea-dhcp6 server stores host reservations: Auto, Memory or
	// Database. The values have the same meaning as in spec.hosts.storage.
	// +optional
	// +kubebuilder:validation:Enum=Auto;Memory;Database
	// +kubebuilder:default=Auto
	Storage HostStorage `json:"storage,omitempty"`

	// Shared declares that all kea-dhcp6 servers use the same hosts-database. The provider then
	// writes each reservation only once.
	// +optional
	// +kubebuilder:default=false
	Shared bool `json:"shared"`

	// Persist selects how reservations in memory survive a restart of kea-dhcp6: Never or
	// ConfigWrite. The values have the same meaning as in spec.hosts.persist.
	// +optional
	// +kubebuilder:validation:Enum=Never;ConfigWrite
	// +kubebuilder:default=Never
	Persist HostPersistence `json:"persist,omitempty"`
}

// DHCP6Status is the observed state of the kea-dhcp6 servers.
type DHCP6Status struct {
	// Serving is the number of kea-dhcp6 servers that are Up and answer DHCP clients, out of the total.
	// +optional
	Serving string `json:"serving,omitempty"`

	// Servers lists the last observed state of each kea-dhcp6 server.
	// +optional
	// +listType=map
	// +listMapKey=name
	Servers []ServerStatus `json:"servers,omitempty"`

	// Orphans is the number of devices whose reservation in kea-dhcp6 carries this cluster's
	// ownership marker although the owning KeaReservation6 no longer exists. The provider does not
	// remove orphaned reservations automatically.
	// +optional
	Orphans int64 `json:"orphans,omitempty"`

	// OrphanSubnets is the number of subnets in kea-dhcp6 that carry this cluster's ownership marker
	// although the owning KeaSubnet6 no longer exists.
	// +optional
	OrphanSubnets int64 `json:"orphanSubnets,omitempty"`
}

// GetStatus returns the status of this ProviderConfig.
func (p *ProviderConfig) GetStatus() *ProviderConfigStatus { return &p.Status }

// GetStatus returns the status of this ClusterProviderConfig.
func (p *ClusterProviderConfig) GetStatus() *ProviderConfigStatus { return &p.Status }
