// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"net/netip"
	"slices"
	"strings"
)

// Configuration is the part of a server's configuration that affects reservations and subnets.
type Configuration struct {
	// HostDatabases lists hosts-database and hosts-databases in the order in which Kea uses them.
	// A listed database can still be unreachable; see ProbeDatabase.
	HostDatabases []HostDatabase
	// Identifiers is host-reservation-identifiers. Kea ignores reservations of other types.
	Identifiers []string
	// MACSources is mac-sources: where kea-dhcp6 looks for a client's hardware address. It is nil in
	// DHCPv4.
	MACSources []string
	// AddressesUnique is ip-reservations-unique: Kea refuses a second reservation of an address in
	// the same store.
	AddressesUnique bool
	// Backend is whether Kea reads part of its configuration from a database (config-control).
	Backend bool
	// VolatileLeases is whether Kea keeps its leases only in memory (memfile with persist: false).
	VolatileLeases bool
	// DropsLeases is whether Kea deletes the leases of unknown subnets when it loads its lease file
	// (memfile with lease-checks: fix-del or del).
	DropsLeases bool
	// ExcludesFirstLast is exclude-first-last-24: Kea leases no address that ends in .0 or .255 from a pool. It still
	// serves a reservation of such an address (TestExcludesFirstLast).
	ExcludesFirstLast bool
	// ClearTextLogin is whether a control socket has a user or password in the configuration itself.
	ClearTextLogin bool
	// UnprotectedSocket is whether an HTTP control socket has neither authentication nor TLS.
	UnprotectedSocket bool
	// SocketPorts contains the ports of the HTTP and HTTPS control sockets.
	SocketPorts []uint16
	// ServerAddresses contains the addresses that Kea is configured to listen on, and the routers and
	// servers that the global level, the shared networks and the client classes name. It is sorted.
	ServerAddresses []netip.Addr
	Globals         Globals
	// Parents contains every shared network by name, and the global level under "".
	Parents map[string]Parent
	// Subnets contains every subnet by ID, with the settings that it inherits.
	Subnets map[uint32]ConfiguredSubnet
	// SameHAServerNames is true if there are several subnets, and all have the same HAServerName.
	SameHAServerNames bool
	// HasPrefixPools is true if any subnet has pd-pools.
	HasPrefixPools bool
	// NetworkClasses contains the client classes of every shared network by name.
	NetworkClasses map[string]ClassLists
	// NetworkMembers contains the sorted subnet IDs of every shared network by name.
	NetworkMembers map[string][]uint32
	// Selectors lists the selectors that are not zero, because a search of Subnets is much slower.
	Selectors []SubnetSelector
	// OpaqueOptions lists the first thousand options, including those of reservations in memory,
	// whose content Kea does not return (see OptionData.Opaque). config-write would empty them.
	OpaqueOptions []ConfiguredOption
	// StrayReservation is one of the reservations in memory whose address is outside their subnet, or nil.
	StrayReservation *StrayReservation
	// Document is nil unless DetailedConfiguration has read the configuration.
	Document *Document
}

// A StrayReservation is a reserved address outside its subnet, as subnet4-update and subnet6-update can leave it.
// config-write saves the reservation, and Kea then cannot load its file (TestStrayReservation).
type StrayReservation struct {
	Address netip.Addr
	Subnet  netip.Prefix
}

// MixesHAServerNames reports whether some subnets have an ha-server-name and others do not.
func (c *Configuration) MixesHAServerNames() bool {
	var named, unnamed bool
	for _, p := range c.Subnets {
		if p.HAServerName == "" {
			unnamed = true
		} else {
			named = true
		}
	}
	return named && unnamed
}

// A Parent contains settings that a subnet inherits from a shared network or from the global level.
type Parent struct {
	// Routing of the global level includes the options of the client classes. See Configuration.InheritedRouting.
	Routing Routing
	// ReservationsOutOfPool of a shared network is the global value unless the network sets its own.
	ReservationsOutOfPool bool
}

// Globals are the global settings that affect every subnet.
type Globals struct {
	Defaults      Defaults
	Authoritative bool
	// Classes contains the client classes that the configuration defines, by name.
	Classes map[string]Class
	// OptionDefinitions contains the entries of option-def. It is never nil.
	OptionDefinitions []OptionDefinition
	// EarlyLookup is early-global-reservations-lookup: a global reservation can assign a client
	// class before Kea selects the subnet.
	EarlyLookup bool
	// Interfaces contains the names in interfaces-config, without addresses. "*" stands for all interfaces.
	Interfaces []string
	// LeaseDatabase is the zero value if Kea stores its leases in a file or only in memory.
	LeaseDatabase LeaseDatabase
	// HasRejectClass means that the class REJECT is special, as it is since Kea 3.2. config-get does not show
	// that, so the caller sets the field.
	HasRejectClass bool
}

// DenyingClasses returns the classes whose members get no address: Kea drops their requests, or rejects them.
func (g Globals) DenyingClasses() []string {
	if g.HasRejectClass {
		return []string{"DROP", "REJECT"}
	}
	return []string{"DROP"}
}

// DenyingClassAmong returns the first of the DenyingClasses that a list contains, or "".
func (g Globals) DenyingClassAmong(classes []string) string {
	for _, class := range g.DenyingClasses() {
		if slices.Contains(classes, class) {
			return class
		}
	}
	return ""
}

// A Class is a client class.
type Class struct {
	// OnlyAdditional is only-in-additional-list: Kea evaluates the class after it has selected the
	// subnet and the pool, so the class cannot admit a client to either.
	OnlyAdditional bool
	// Boots is whether the class sets a boot file or a boot server.
	Boots bool
	// BootFileOption is whether the class sets option 67.
	BootFileOption bool
	// Tested is whether the class has a test expression.
	Tested bool
}

// Defines reports whether a class is defined or built in. Kea and its hooks assign the built-in
// classes without a definition (Kea ARM, "Built-in Client Classes").
func (g Globals) Defines(class string) bool {
	_, defined := g.Classes[class]
	return defined || slices.Contains([]string{"ALL", "KNOWN", "UNKNOWN"}, class) || g.DependsOnRequest(class)
}

// DependsOnRequest reports whether Kea or a hook can assign a class according to the content of a
// request, before Kea chooses a pool.
func (g Globals) DependsOnRequest(class string) bool {
	definition := g.Classes[class]
	if definition.Tested && !definition.OnlyAdditional {
		return true
	}
	return isBuiltInRequestClass(class)
}

// isBuiltInRequestClass reports whether Kea or a hook assigns a class to requests without a definition.
func isBuiltInRequestClass(class string) bool {
	if class == "BOOTP" {
		return true
	}
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(class, prefix) }
	return slices.ContainsFunc([]string{"VENDOR_CLASS_", "HA_", "AFTER_", "EXTERNAL_", "SPAWN_"}, hasPrefix)
}

// HostDatabase is one hosts-database.
type HostDatabase struct {
	// Type is postgresql or mysql in Kea 3.0.
	Type string `json:"type"`
	// ReadOnly is whether Kea refuses all writes to the database.
	ReadOnly bool `json:"readonly"`
}

// A ConfiguredSubnet is a subnet in a Configuration. It includes the settings that the subnet inherits from
// its shared network and from the global level.
type ConfiguredSubnet struct {
	LeaseRules

	Prefix   netip.Prefix
	Selector Selector
	Digest   SubnetDigest
	// HAServerName is ha-server-name in the user-context of the subnet or of its shared network.
	HAServerName string
	// Options has no unknown (nil) lists.
	Options SubnetOptions
	// Routes contains the entries of classless-static-route.
	Routes Routing
	// ReservationsGlobal is whether Kea looks up global reservations (subnet ID 0).
	ReservationsGlobal bool
	// ReservationsInSubnet is whether Kea looks up the reservations of the subnet.
	ReservationsInSubnet bool
	// ReservationsOutOfPool is whether Kea ignores reservations of addresses inside a pool.
	ReservationsOutOfPool bool
	// BootFileOption is whether option 67 is set for the whole subnet. BootFilePools are the pools that
	// set the option for their own addresses.
	BootFileOption bool
	BootFilePools  []Pool
	// RouterPools are the pools that name a router for their own addresses.
	RouterPools []Pool
	// PrefixPools contains the prefixes of the pd-pools.
	PrefixPools []netip.Prefix
}

// IgnoresAddress reports whether reservations-out-of-pool makes Kea ignore a reserved address.
func (p *ConfiguredSubnet) IgnoresAddress(a netip.Addr) bool {
	return p.ReservationsOutOfPool && slices.ContainsFunc(p.Pools, func(pool PoolWithClasses) bool { return pool.Range.Contains(a) })
}

// A SubnetSelector is the selector of the subnet with an ID.
type SubnetSelector struct {
	Selector

	ID uint32
}

// ConfiguredOption is an option and its location in the configuration.
type ConfiguredOption struct {
	Option OptionData
	// Where describes the location for messages, for example "class c1" or "subnet 10.64.0.0/16,
	// pool 10.64.0.9-10.64.0.99".
	Where string
}
