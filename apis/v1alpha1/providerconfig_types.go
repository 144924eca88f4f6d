// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Server is the control socket of one kea-dhcp4 or kea-dhcp6 process.
type Server struct {
	// Name identifies the server in conditions and metrics, for example kea1.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="a server name must consist of lowercase letters, digits, dots and dashes, for example kea1"
	Name string `json:"name"`

	// URL of the server's HTTP control socket, for example https://kea1.example.com:8000. Do not
	// use the port of an HA listener, which rejects reservation commands.
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHostname() != ''",message="url must be an http:// or https:// URL with a host, a numeric port if any, and no spaces, for example https://kea1.example.com:8000"
	// +kubebuilder:validation:XValidation:rule="!self.contains('@')",message="url must not contain credentials: put the username and password in a Secret and reference it in credentials.secretRef"
	URL string `json:"url"`

	// Credentials for this server. They override spec.credentials. With source: None, the provider
	// sends no credentials to this server.
	// +optional
	Credentials *Credentials `json:"credentials,omitempty"`

	// TLS settings for this server. They replace spec.tls completely.
	// +optional
	TLS *TLS `json:"tls,omitempty"`
}

// HostStorage selects where a Kea server stores host reservations.
type HostStorage string

// Values of HostStorage.
const (
	HostStorageAuto     HostStorage = "Auto"
	HostStorageMemory   HostStorage = "Memory"
	HostStorageDatabase HostStorage = "Database"
)

// HostPersistence selects how reservations in memory survive a restart of Kea.
type HostPersistence string

// Values of HostPersistence.
const (
	HostPersistenceNever       HostPersistence = "Never"
	HostPersistenceConfigWrite HostPersistence = "ConfigWrite"
)

// Hosts configures where the servers store host reservations and how the reservations survive a
// restart.
//
// +kubebuilder:validation:XValidation:rule="!self.shared || self.storage != 'Memory'",message="shared requires a hosts-database: set storage to Database or Auto, or shared to false"
type Hosts struct {
	// Storage selects where each server stores host reservations. Memory uses Kea's running
	// configuration. Database uses the hosts-database. Auto uses the hosts-database if Kea has one,
	// and memory otherwise. Choose Memory if the hosts-database has readonly: true.
	// +optional
	// +kubebuilder:validation:Enum=Auto;Memory;Database
	// +kubebuilder:default=Auto
	Storage HostStorage `json:"storage,omitempty"`

	// Shared declares that all servers use the same hosts-database. The provider then writes each
	// reservation only once.
	// +optional
	// +kubebuilder:default=false
	Shared bool `json:"shared"`

	// DHCP4Only declares that only kea-dhcp4 uses the hosts-database. Otherwise a row may also
	// contain DHCPv6 data, which an update through kea-dhcp4 would erase. While dhcp4Only is false,
	// changing a row that has no ownership marker therefore requires the annotation
	// kea.crossplane.io/adopt on the KeaReservation.
	// +optional
	// +kubebuilder:default=false
	DHCP4Only bool `json:"dhcp4Only"`

	// Persist selects how reservations in memory and the subnets of KeaSubnets survive a restart of
	// Kea. With Never, the provider restores them after the restart. With ConfigWrite, the provider
	// also sends config-write after changes, and Kea rewrites its whole
	// configuration file. The provider skips config-write while the configuration contains an
	// option whose content Kea would lose, or uses a configuration backend (config-control).
	// +optional
	// +kubebuilder:validation:Enum=Never;ConfigWrite
	// +kubebuilder:default=Never
	Persist HostPersistence `json:"persist,omitempty"`
}

// SecretReference refers to a Secret.
type SecretReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
	// defaults to the ProviderConfig's namespace, and no other namespace is allowed.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace,omitempty"`
}

// SecretKeyReference refers to one key of a Secret.
type SecretKeyReference struct {
	SecretReference `json:",inline"`

	// Key in the Secret's data.
	// +optional
	// +kubebuilder:default=ca.crt
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key,omitempty"`
}

// Credentials for Kea's basic authentication.
//
// +kubebuilder:validation:XValidation:rule="self.source != 'Secret' || has(self.secretRef)",message="source: Secret requires secretRef: reference the Secret that contains the username and password, or set source to None"
// +kubebuilder:validation:XValidation:rule="self.source != 'None' || !has(self.secretRef)",message="source: None does not allow secretRef: set source to Secret, or remove secretRef"
// +kubebuilder:validation:XValidation:rule="self.source != 'Environment' || !has(self.secretRef)",message="source: Environment does not allow secretRef: set source to Secret, or remove secretRef"
// +structType=atomic
type Credentials struct {
	// Source of the credentials: None, Secret or Environment. Environment uses the username,
	// password and certificates from the provider's KEA_* environment variables. Environment is
	// allowed only in a ClusterProviderConfig, and only for the servers that those variables list.
	// +kubebuilder:validation:Enum=None;Secret;Environment
	// +kubebuilder:default=None
	Source xpv2.CredentialsSource `json:"source"`

	// SecretRef refers to a Secret with the keys username and password. The password may be empty.
	// One trailing newline in a value is ignored, so you can create the Secret from Kea's user-file
	// and password-file.
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}

// TLS settings for https URLs.
type TLS struct {
	// CASecretRef refers to the Secret key that contains the PEM-encoded CA certificates for
	// verifying the servers. The default is the system's trust store.
	// +optional
	CASecretRef *SecretKeyReference `json:"caSecretRef,omitempty"`

	// ClientCertificateSecretRef refers to a Secret of type kubernetes.io/tls with the client
	// certificate that the provider presents to Kea. It can be combined with credentials.
	// +optional
	ClientCertificateSecretRef *SecretReference `json:"clientCertificateSecretRef,omitempty"`

	// ServerName is the name that the servers' certificates must contain. The default is the host
	// in the URL.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	ServerName string `json:"serverName,omitempty"`

	// InsecureSkipVerify accepts any server certificate. Use it only for tests, because anyone on
	// the network path can then read the credentials.
	// +optional
	InsecureSkipVerify bool `json:"insecureSkipVerify,omitempty"`
}

// A ProviderConfigSpec lists the Kea servers and the settings for connecting to them.
type ProviderConfigSpec struct {
	// Servers lists a single kea-dhcp4 server, or all members of one HA group including the backup
	// servers. The provider writes each reservation to every server that has the reservation's
	// subnet.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:XValidation:rule="size(self) > 0",message="at least one server is required, for example servers: [{name: kea1, url: 'https://kea1.example.com:8000'}]"
	// +kubebuilder:validation:XValidation:rule="self.all(s, self.exists_one(t, t.name == s.name))",message="server names must be unique, for example kea1 and kea2"
	// +kubebuilder:validation:XValidation:rule="self.all(s, self.exists_one(t, t.url == s.url))",message="server urls must be unique: list each server once"
	Servers []Server `json:"servers"`

	// Hosts configures where the servers store host reservations.
	// +optional
	// +kubebuilder:default={storage: Auto, shared: false, persist: Never}
	Hosts Hosts `json:"hosts,omitzero"`

	// DHCP6 lists the kea-dhcp6 servers, which KeaReservation6s and KeaSubnet6s use. All other settings
	// except hosts and subnetTemplate also apply to these servers. If omitted, the provider does not connect to kea-dhcp6.
	// +optional
	DHCP6 *DHCP6 `json:"dhcp6,omitempty"`

	// Credentials for Kea's basic authentication. They apply to servers that have no credentials of
	// their own.
	// +optional
	// +kubebuilder:default={source: None}
	Credentials Credentials `json:"credentials,omitzero"`

	// TLS settings for https URLs. They apply to servers that have no TLS settings of their own.
	// +optional
	TLS *TLS `json:"tls,omitempty"`

	// Timeout for a single Kea command, for example 10s. config-get and config-write may take three
	// times as long.
	// +optional
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$') && duration(self) >= duration('100ms') && duration(self) <= duration('5m')",message="timeout must be a duration between 100ms and 5m, for example 10s"
	Timeout metav1.Duration `json:"timeout,omitzero"`

	// SnapshotInterval is how often the provider reads all reservations and leases, and therefore
	// how soon it detects changes made directly in Kea. Other checks scale with this interval. At
	// the default of 30s, the provider detects a Kea reload within 5s, and the first lease of a
	// waiting device within 1s (within 5s once the device has waited for several minutes). If
	// reading would take more than 2% of Kea's time, the provider extends the interval by up to a
	// factor of 10, and reports the result in status.servers[].snapshotInterval.
	// +optional
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$') && duration(self) >= duration('1s') && duration(self) <= duration('1h')",message="snapshotInterval must be a duration between 1s and 1h, for example 30s"
	SnapshotInterval metav1.Duration `json:"snapshotInterval,omitzero"`

	// Release configures what happens in Kea when a KeaReservation or KeaReservation6 is deleted.
	// By default, the provider deletes the reservation at once and leaves the device's leases.
	// +optional
	Release Release `json:"release,omitzero"`
}

// Release configures how the address of a deleted KeaReservation or KeaReservation6 is released.
type Release struct {
	// Delay is how long Kea keeps the reservation of a deleted resource, for example 1h. If the
	// resource is created again within this time, the device keeps its address. The default is 0s.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$') && duration(self) <= duration('8760h')",message="delay must be a duration between 0s and 8760h, for example 1h"
	Delay metav1.Duration `json:"delay,omitzero"`

	// ExpireLease ends the device's leases in the subnet just before the provider deletes the
	// reservation, so that another device can get the address at once. A lease that was renewed
	// after the resource was deleted is not ended. The default is false.
	// +optional
	ExpireLease bool `json:"expireLease,omitempty"`
}

// A ProviderConfig configures the Kea servers for the managed resources in its own namespace.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories={crossplane,provider,kea},shortName=keapc
// +kubebuilder:validation:XValidation:rule="self.spec.credentials.source != 'Environment' && self.spec.servers.all(s, !has(s.credentials) || s.credentials.source != 'Environment')",message="a ProviderConfig cannot use the provider's environment: set credentials.source to Secret"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.credentials) || s.credentials.source != 'Environment')",message="a ProviderConfig cannot use the provider's environment: set dhcp6.servers[].credentials.source to Secret"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SERVING",type="string",JSONPath=".status.serving"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.servers[*].version"
// +kubebuilder:printcolumn:name="DHCP6",type="string",JSONPath=".status.dhcp6.serving",priority=1
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[0].reason"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ProviderConfigSpec `json:"spec"`

	// +kubebuilder:default={"observedGeneration":-1}
	Status ProviderConfigStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// ProviderConfigList is a list of ProviderConfigs.
type ProviderConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ProviderConfig `json:"items"`
}

// A SubnetTemplate contains the settings of the KeaSubnets that the provider creates for VitiStack
// NetworkNamespaces. Addresses are offsets from the start of the network, or from its end if they
// are negative. In 10.64.3.0/24, 4 is 10.64.3.4 and -2 is 10.64.3.254.
type SubnetTemplate struct {
	// ValidLifetime is the lease time, for example 1h. The default is 4000s.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$|^4294967295s$|^1193046h28m15s$') && duration(self) >= duration('1s')",message="validLifetime must be a duration of at least 1s, for example 1h"
	ValidLifetime *metav1.Duration `json:"validLifetime,omitempty"`

	// Pool of addresses for devices without a reservation. The default is
	// {first: 4, last: -2}.
	// +optional
	Pool *PoolTemplate `json:"pool,omitempty"`

	// Router is the offset of the default gateway's address from the start of the network, or from
	// its end if negative. The default is 1. Set 0 for no gateway. A gateway in the NetworkNamespace
	// takes precedence. The pool excludes the gateway's address.
	// +optional
	Router *int32 `json:"router,omitempty"`

	// EvaluateAdditionalClasses lists the client classes that Kea evaluates for every device in the
	// subnet, including devices with a reserved address outside the pool. The first matching class
	// supplies the boot file. The default is [ipxeclients, biosclients, ueficlients]. If you set
	// exactly kea-operator's default, [biosclients, ueficlients, ipxeclients], the provider moves
	// ipxeclients to the front.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	EvaluateAdditionalClasses []string `json:"evaluateAdditionalClasses,omitzero"`

	// MatchClientID sets match-client-id for the subnet. Set it to false if machines boot from the
	// network, so that the firmware and the operating system share one lease. In a dual-stack network,
	// false requires link-layer DUIDs or a relay that adds option 79, because DHCPv4 leases then do not
	// show a machine's DUID. By default, the subnet inherits Kea's setting.
	// +optional
	MatchClientID *bool `json:"matchClientId,omitempty"`

	// OptionData lists additional DHCPv4 options for the subnet, for example domain-name-servers.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=63
	// +kubebuilder:validation:XValidation:rule="self.all(o, !has(o.name) || o.name != 'routers')",message="optionData must not contain the option routers: set router, which is an offset in each network"
	OptionData []OptionData `json:"optionData,omitempty"`
}

// A PoolTemplate is an address range, given as offsets in the network.
// +structType=atomic
type PoolTemplate struct {
	// First is the offset of the pool's first address from the start of the network, or from its
	// end if negative. In 10.64.3.0/24, 4 is 10.64.3.4.
	First int32 `json:"first"`

	// Last is the offset of the pool's last address (inclusive) from the start of the network, or
	// from its end if negative. In 10.64.3.0/24, -2 is 10.64.3.254.
	Last int32 `json:"last"`
}

// A ClusterProviderConfigSpec lists the Kea servers, the settings for connecting to them, and the
// namespaces that may use them.
type ClusterProviderConfigSpec struct {
	ProviderConfigSpec `json:",inline"`

	// Access lists which namespaces may use which subnets. A KeaReservation or KeaReservation6 is
	// allowed if one entry matches both its namespace and its subnet. A KeaSubnet or KeaSubnet6 also
	// requires manageSubnets in that entry. If the list is empty or omitted, every namespace may use and
	// manage every subnet, with adopt: Any.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Access []Access `json:"access,omitempty"`

	// SubnetTemplate contains the settings of the KeaSubnets that the provider creates for
	// VitiStack NetworkNamespaces. Changing the template does not affect existing KeaSubnets.
	// +optional
	SubnetTemplate SubnetTemplate `json:"subnetTemplate,omitzero"`

	// FormerClusterUIDs lists the UIDs that this cluster's kube-system namespace had before the
	// cluster was rebuilt. If an ownership marker in Kea contains one of these UIDs, a resource in
	// the marker's namespace takes over the object, even under another name. Never list the UID of
	// a cluster that is still running, because the two clusters would take each other's
	// reservations.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=64
	FormerClusterUIDs []string `json:"formerClusterUIDs,omitempty"`
}

// A ClusterProviderConfig configures the Kea servers for the managed resources in all namespaces.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={crossplane,provider,kea},shortName=keacpc
// +kubebuilder:validation:XValidation:rule="!has(self.spec.credentials.secretRef) || (has(self.spec.credentials.secretRef.__namespace__) && size(self.spec.credentials.secretRef.__namespace__) > 0)",message="credentials.secretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.tls) || !has(self.spec.tls.caSecretRef) || (has(self.spec.tls.caSecretRef.__namespace__) && size(self.spec.tls.caSecretRef.__namespace__) > 0)",message="tls.caSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.tls) || !has(self.spec.tls.clientCertificateSecretRef) || (has(self.spec.tls.clientCertificateSecretRef.__namespace__) && size(self.spec.tls.clientCertificateSecretRef.__namespace__) > 0)",message="tls.clientCertificateSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="self.spec.servers.all(s, !has(s.credentials) || !has(s.credentials.secretRef) || (has(s.credentials.secretRef.__namespace__) && size(s.credentials.secretRef.__namespace__) > 0))",message="servers[].credentials.secretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="self.spec.servers.all(s, !has(s.tls) || !has(s.tls.caSecretRef) || (has(s.tls.caSecretRef.__namespace__) && size(s.tls.caSecretRef.__namespace__) > 0))",message="servers[].tls.caSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="self.spec.servers.all(s, !has(s.tls) || !has(s.tls.clientCertificateSecretRef) || (has(s.tls.clientCertificateSecretRef.__namespace__) && size(s.tls.clientCertificateSecretRef.__namespace__) > 0))",message="servers[].tls.clientCertificateSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.credentials) || !has(s.credentials.secretRef) || (has(s.credentials.secretRef.__namespace__) && size(s.credentials.secretRef.__namespace__) > 0))",message="dhcp6.servers[].credentials.secretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.tls) || !has(s.tls.caSecretRef) || (has(s.tls.caSecretRef.__namespace__) && size(s.tls.caSecretRef.__namespace__) > 0))",message="dhcp6.servers[].tls.caSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.tls) || !has(s.tls.clientCertificateSecretRef) || (has(s.tls.clientCertificateSecretRef.__namespace__) && size(s.tls.clientCertificateSecretRef.__namespace__) > 0))",message="dhcp6.servers[].tls.clientCertificateSecretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped"
// +kubebuilder:printcolumn:name="READY",type="string",JSONPath=".status.conditions[?(@.type=='Ready')].status"
// +kubebuilder:printcolumn:name="SERVING",type="string",JSONPath=".status.serving"
// +kubebuilder:printcolumn:name="USERS",type="integer",JSONPath=".status.users"
// +kubebuilder:printcolumn:name="VERSION",type="string",JSONPath=".status.servers[*].version"
// +kubebuilder:printcolumn:name="DHCP6",type="string",JSONPath=".status.dhcp6.serving",priority=1
// +kubebuilder:printcolumn:name="REASON",type="string",JSONPath=".status.conditions[0].reason"
// +kubebuilder:printcolumn:name="AGE",type="date",JSONPath=".metadata.creationTimestamp"
type ClusterProviderConfig struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ClusterProviderConfigSpec `json:"spec"`

	// +kubebuilder:default={"observedGeneration":-1}
	Status ProviderConfigStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

// ClusterProviderConfigList is a list of ClusterProviderConfigs.
type ClusterProviderConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ClusterProviderConfig `json:"items"`
}
