// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ServerHealth is the availability of a Kea server.
type ServerHealth string

// States of a server.
const (
	// ServerUp means that the server responds and the provider uses it.
	ServerUp ServerHealth = "Up"
	// ServerDown means that the server does not respond or cannot be used.
	ServerDown ServerHealth = "Down"
	// ServerReturning means that the server responds again and the provider is reading its subnets
	// and reservations.
	ServerReturning ServerHealth = "Returning"
)

// HAStatus is one high-availability (HA) relationship of a server, as reported by that server.
type HAStatus struct {
	// Mode is the HA mode: hot-standby, load-balancing or passive-backup.
	// +optional
	Mode string `json:"mode,omitempty"`

	// ServerName is the value of this-server-name in Kea's HA configuration.
	// +optional
	ServerName string `json:"serverName,omitempty"`

	// Role is the HA role of the server: primary, secondary, standby or backup.
	// +optional
	Role string `json:"role,omitempty"`

	// State is the HA state of the server, for example hot-standby or partner-down.
	// +optional
	State string `json:"state,omitempty"`

	// PeerName is the name of the server's HA partner.
	// +optional
	PeerName string `json:"peerName,omitempty"`

	// PeerState is the last known HA state of the partner.
	// +optional
	PeerState string `json:"peerState,omitempty"`
}

// ServerStatus is the observed state of one Kea server.
type ServerStatus struct {
	// Name is the name of the server in spec.servers or spec.dhcp6.servers.
	Name string `json:"name"`

	// State is Up (the server responds and is in use), Down (it does not respond or cannot be used)
	// or Returning (it responds again and the provider is reading its subnets and reservations).
	// +optional
	State ServerHealth `json:"state,omitempty"`

	// Since is when the provider last saw the server become Up or stop being Up.
	// +optional
	Since *metav1.Time `json:"since,omitempty"`

	// Version is the Kea version, for example 3.0.3.
	// +optional
	Version string `json:"version,omitempty"`

	// Storage is where the provider writes reservations on this server: Memory or Database.
	// +optional
	Storage HostStorage `json:"storage,omitempty"`

	// HAState is the state of the server in its first high-availability relationship, for example
	// hot-standby. Empty if Kea's HA hook is not loaded.
	// +optional
	HAState string `json:"haState,omitempty"`

	// HA lists the server's high-availability relationships. Most servers have one, and the hub of
	// a hub-and-spoke setup has several.
	// +optional
	// +listType=atomic
	HA []HAStatus `json:"ha,omitempty"`

	// Reservations is the number of host reservations on the server at the last read, including
	// those that this cluster does not manage.
	// +optional
	Reservations *int64 `json:"reservations,omitempty"`

	// LastRead is when the provider last read the server in full. It is set only while the server
	// is not Up. A server that is Up is read every snapshotInterval.
	// +optional
	LastRead *metav1.Time `json:"lastRead,omitempty"`

	// SnapshotInterval is the approximate time between two reads of the server. It is set only if the
	// provider has lengthened spec.snapshotInterval by 10s or more, because reading takes Kea too long.
	// +optional
	SnapshotInterval *metav1.Duration `json:"snapshotInterval,omitempty"`

	// Message describes the problem with the server and how to fix it.
	// +optional
	Message string `json:"message,omitempty"`

	// Warnings lists the kinds of reservation that the server is configured to ignore, other
	// risks to reservations, and any checks that the provider could not run. The provider still uses the server.
	// +optional
	// +listType=atomic
	Warnings []string `json:"warnings,omitempty"`
}

// A ProviderConfigStatus is the observed state of a provider configuration.
type ProviderConfigStatus struct {
	xpv2.ProviderConfigStatus `json:",inline"`

	// ObservedGeneration is the latest metadata.generation that the provider has applied. It is -1
	// until the provider first reconciles the configuration.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Serving is the number of servers that are Up and answer DHCP clients, out of the total, for
	// example 1/2. A standby, a backup or a server in maintenance counts while its partner serves.
	// +optional
	Serving string `json:"serving,omitempty"`

	// Servers lists the last observed state of each kea-dhcp4 server.
	// +optional
	// +listType=map
	// +listMapKey=name
	Servers []ServerStatus `json:"servers,omitempty"`

	// Orphans is the number of devices whose reservation in Kea carries this cluster's ownership
	// marker although the owning KeaReservation no longer exists. The provider does not remove
	// orphaned reservations automatically.
	// +optional
	Orphans int64 `json:"orphans,omitempty"`

	// OrphanSubnets is the number of subnets in Kea that carry this cluster's ownership marker
	// although the owning KeaSubnet no longer exists. The provider does not remove orphaned subnets
	// automatically.
	// +optional
	OrphanSubnets int64 `json:"orphanSubnets,omitempty"`

	// DHCP6 is the observed state of the servers in spec.dhcp6.
	// +optional
	DHCP6 *DHCP6Status `json:"dhcp6,omitempty"`

	// AcceptedProviders is the provider's --accepted-providers, for the commands plan and explain. It is
	// absent if that flag is not set.
	// +optional
	// +listType=atomic
	AcceptedProviders *[]string `json:"acceptedProviders,omitempty"`
}
