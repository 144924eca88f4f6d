// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"crypto/tls"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Options configures a Server. The zero value means host reservations in memory, plain HTTP without
// authentication, the subnet 10.123.0.0/24 with ID 1, and Kea's defaults for the rest.
type Options struct {
	// Subnets replaces the default subnet. An empty, non-nil slice means no subnets, as on a Kea
	// that has not received its configuration yet.
	Subnets []SubnetConfig
	// SharedNetworks (by name) and Global contain the settings that subnets inherit.
	SharedNetworks map[string]Level
	Global         Level
	// ClientClasses are the options of client classes, by name.
	ClientClasses map[string][]kea.OptionData
	// PoolOptions are the options of pools.
	PoolOptions map[kea.Pool][]kea.OptionData
	// OptionDefs are option definitions besides those in options_data.go.
	OptionDefs []OptionDef
	// Identifiers are host-reservation-identifiers; nil is Kea's default.
	Identifiers []string
	// MACSources is mac-sources of kea-dhcp6; nil is Kea's default.
	MACSources []string
	// ExcludesFirstLast sets exclude-first-last-24.
	ExcludesFirstLast bool
	// AddressesNotUnique sets ip-reservations-unique to false.
	AddressesNotUnique bool

	// Database is the hosts-database. Without one, host reservations are in memory. Servers can
	// share one.
	Database *Database
	// DatabaseReadOnly sets the database's readonly parameter.
	DatabaseReadOnly bool
	// ReadOnlyBehind adds a second, read-only hosts-database. Writes to the first database succeed
	// but return the second one's error.
	ReadOnlyBehind bool
	// HostBackend loads a host database backend even without a Database.
	HostBackend bool
	// HostCache loads libdhcp_host_cache.
	HostCache bool
	// ClassCommands loads libdhcp_class_cmds.
	ClassCommands bool
	// DHCPv6 makes the server behave as kea-dhcp6, whose default subnet is 2001:db8:123::/64. It can
	// share a Database with a kea-dhcp4.
	DHCPv6 bool
	// MissingHooks are the hook libraries that are not loaded.
	MissingHooks []string

	// Username and Password turn basic authentication on.
	Username, Password string
	// ReadOnly makes every write command fail with HTTP 403.
	ReadOnly bool
	// Forbidden are commands that are answered with 403.
	Forbidden []string
	// TLS enables HTTPS, and determines whether client certificates are required.
	TLS *tls.Config

	// Now is the clock; nil is time.Now.
	Now func() time.Time

	// LeaseDatabaseHost makes config-get report an SQL lease database on that host. Each server still
	// keeps its own leases.
	LeaseDatabaseHost string
}

// SubnetConfig is a subnet as it is configured.
type SubnetConfig struct {
	kea.Subnet
	Level

	Pools []kea.Pool
}

// Level contains the inheritable settings of a subnet, a shared network or the global scope. Nil
// means not set.
type Level struct {
	ReservationsGlobal    *bool
	ReservationsInSubnet  *bool
	ReservationsOutOfPool *bool
	OptionData            []kea.OptionData
}

// OptionDef is an option definition. Kea does not return the content of an option of type empty.
type OptionDef struct {
	Name string
	Code uint16
	// Space is the option space; "" is dhcp4 or dhcp6.
	Space string
	// Type is the option type in Kea, such as string, uint8 or empty.
	Type        string
	Encapsulate string
}

// forbids reports whether the account may not send a command.
func (o *Options) forbids(command string) bool {
	if slices.Contains(o.Forbidden, command) {
		return true
	}
	return o.ReadOnly && writes(command)
}

// writes reports whether a command changes something.
func writes(command string) bool {
	for _, suffix := range []string{"-add", "-del", "-update", "config-write", "config-reload", "dhcp-disable", "dhcp-enable"} {
		if strings.HasSuffix(command, suffix) {
			return true
		}
	}
	return false
}
