// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

const commandConfigGet = "config-get"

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
	// Subnets contains every subnet by ID, with the settings that it inherits.
	Subnets map[uint32]SubnetPolicy
	// SameHAServerNames is true if there are several subnets, and all have the same HAServerName.
	SameHAServerNames bool
	// Outlines contains the outline of every subnet by ID.
	Outlines map[uint32]Outline
	// NetworkClasses contains the client classes of every shared network by name.
	NetworkClasses map[string]ClassLists
	// NetworkMembers contains the sorted subnet IDs of every shared network by name.
	NetworkMembers map[string][]uint32
	// SubnetDigests contains the digest of every subnet by ID.
	SubnetDigests map[uint32]SubnetDigest
	// Selectors contains the subnets that have relay addresses or an interface, their own or their
	// shared network's, by ID.
	Selectors map[uint32]Selector
	// ClassPools contains the pools that have evaluate-additional-classes, by subnet ID.
	ClassPools map[uint32][]Pool

	// PrefixPools contains the prefixes of the pd-pools, by subnet ID.
	PrefixPools map[uint32][]netip.Prefix
	// OpaqueOptions lists the first thousand options, including those of reservations in memory,
	// whose content Kea does not return (see OptionData.Opaque). config-write would empty them.
	OpaqueOptions []ConfiguredOption
	// Document is nil unless DetailedConfiguration has read the configuration.
	Document *Document
}

// MixesHAServerNames reports whether some subnets have an ha-server-name and others do not.
func (c *Configuration) MixesHAServerNames() bool {
	var named, unnamed bool
	for _, p := range c.Subnets {
		named, unnamed = named || p.HAServerName != "", unnamed || p.HAServerName == ""
	}
	return named && unnamed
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
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(class, prefix) }
	return g.Classes[class].Tested && !g.Classes[class].OnlyAdditional || class == "BOOTP" ||
		slices.ContainsFunc([]string{"VENDOR_CLASS_", "HA_", "AFTER_", "EXTERNAL_", "SPAWN_"}, hasPrefix)
}

// HostDatabase is one hosts-database.
type HostDatabase struct {
	// Type is postgresql or mysql in Kea 3.0.
	Type string `json:"type"`
	// ReadOnly is whether Kea refuses all writes to the database.
	ReadOnly bool `json:"readonly"`
}

// SubnetPolicy contains the settings of a subnet that affect its reservations, including those
// that it inherits from its shared network and from the global level.
type SubnetPolicy struct {
	Prefix netip.Prefix
	// HAServerName is ha-server-name in the user-context of the subnet or of its shared network.
	HAServerName string
	// Options has no unknown (nil) lists.
	Options SubnetOptions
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
	// Pools is set only if ReservationsOutOfPool is true.
	Pools []Pool
}

// IgnoresAddress reports whether reservations-out-of-pool makes Kea ignore a reserved address.
func (p *SubnetPolicy) IgnoresAddress(a netip.Addr) bool {
	return p.ReservationsOutOfPool && slices.ContainsFunc(p.Pools, func(pool Pool) bool { return pool.Contains(a) })
}

// ConfiguredOption is an option and its location in the configuration.
type ConfiguredOption struct {
	Option OptionData
	// Where describes the location for messages, for example "class c1" or "subnet 10.64.0.0/16,
	// pool 10.64.0.9-10.64.0.99".
	Where string
}

// Configuration reads the configuration (config-get) and discards everything else in the answer,
// including credentials. The answer contains all reservations in memory, and Kea serves no DHCP
// client while it builds the answer: about 0.3 s for 10,000 reservations and 1.4 s for 50,000.
// Some accounts may not send the command. An answer of an unexpected shape is a *MalformedError.
func (c *Client) Configuration(ctx context.Context) (Configuration, error) {
	w, err := getConfiguration[wireConfiguration](ctx, c)
	if err != nil {
		return Configuration{}, err
	}
	cfg, err := w.configuration(c.family)
	if err != nil {
		return Configuration{}, shapeError(commandConfigGet, err)
	}
	return cfg, nil
}

// getConfiguration sends config-get, and decodes the configuration of the client's family as a T.
func getConfiguration[T any](ctx context.Context, c *Client) (*T, error) {
	var answer struct {
		DHCP4 *T `json:"Dhcp4"`
		DHCP6 *T `json:"Dhcp6"`
	}
	err := c.run(ctx, request{Command: commandConfigGet, limit: configAnswer, entries: configLimits(commandConfigGet)}, &answer)
	switch daemons := [...]*T{DHCPv4: answer.DHCP4, DHCPv6: answer.DHCP6}; {
	case err != nil:
		return nil, err
	case daemons[c.family] != nil:
		return daemons[c.family], nil
	case daemons[c.family.Other()] != nil:
		return nil, c.otherDaemon(commandConfigGet)
	default:
		return nil, shapeError(commandConfigGet, errors.New("there is no "+c.family.Name("Dhcp4")))
	}
}

// configLimits bounds the number of entries in an answer that contains subnets.
func configLimits(command string) *json.Unmarshalers {
	return json.JoinUnmarshalers(
		upTo[*wireSubnet](maxSubnets, command, "subnets"),
		upTo[*wireNetwork](maxSubnets, command, "shared networks"),
		upTo[*wirePool](maxPools, command, "pools"),
		upTo[*PrefixPool](maxPools, command, "prefix pools"),
		upTo[*wireClass](maxSubnets, command, "client classes"),
		upTo[*className](maxClassNames, command, "references to client classes"),
		upTo[*OptionDefinition](maxSubnets, command, "option definitions"),
		upTo[*netip.Addr](maxPools, command, "relay addresses"),
		upTo[*wireSocket](maxSubnets, command, "control sockets"),
		upTo[*wireLogin](maxSubnets, command, "logins"),
	)
}

// wireConfiguration contains the members of a config-get answer that this package needs.
type wireConfiguration struct {
	wireLevel
	wireDefaults

	HostsDatabase  HostDatabase       `json:"hosts-database"`
	HostsDatabases []HostDatabase     `json:"hosts-databases"`
	Identifiers    []string           `json:"host-reservation-identifiers"`
	Unique         bool               `json:"ip-reservations-unique"`
	Definitions    []OptionDefinition `json:"option-def"`
	EarlyLookup    bool               `json:"early-global-reservations-lookup"`
	Classes        []wireClass        `json:"client-classes"`
	Networks       []wireNetwork      `json:"shared-networks"`
	Subnets        []wireSubnet       `json:"subnet4"`
	Subnets6       []wireSubnet       `json:"subnet6"`
	MACSources     []string           `json:"mac-sources"`
	NextServer     string             `json:"next-server"`
	Sockets        []wireSocket       `json:"control-sockets"`
	Listens        struct {
		Interfaces []string `json:"interfaces"`
	} `json:"interfaces-config"`
	Control struct {
		Databases []struct{} `json:"config-databases"`
	} `json:"config-control"`
	Leases struct {
		Type    string `json:"type"`
		Persist *bool  `json:"persist"`
	} `json:"lease-database"`
	Sanity struct {
		LeaseChecks string `json:"lease-checks"`
	} `json:"sanity-checks"`
}

type wireSocket struct {
	Type           string `json:"socket-type"`
	Port           uint16 `json:"socket-port"`
	CertFile       string `json:"cert-file"`
	Authentication *struct {
		Clients []wireLogin `json:"clients"`
	} `json:"authentication"`
}

func (s wireSocket) hasClearTextLogin() bool {
	return s.Authentication != nil && slices.ContainsFunc(s.Authentication.Clients, func(l wireLogin) bool { return bool(l.User || l.Password) })
}

func (s wireSocket) isUnprotected() bool {
	return s.Type == "http" && s.Authentication == nil && s.CertFile == ""
}

type wireLogin struct {
	User     present `json:"user"`
	Password present `json:"password"`
}

// present records that a member exists without reading its value, which may be a secret.
type present bool

// UnmarshalJSONFrom skips the value.
func (p *present) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	*p = true
	return d.SkipValue()
}

// wireLevel contains the members that can be set globally, for a shared network and for a subnet.
// Kea 3.0.3 returns a member only at the levels that set it, and always at the global level.
type wireLevel struct {
	Global    *bool        `json:"reservations-global"`
	InSubnet  *bool        `json:"reservations-in-subnet"`
	OutOfPool *bool        `json:"reservations-out-of-pool"`
	Options   levelOptions `json:"option-data"`
	Hosts     wireHosts    `json:"reservations"`
	Context   haContext    `json:"user-context"`

	MatchClientID *bool     `json:"match-client-id"`
	Authoritative *bool     `json:"authoritative"`
	Relay         wireRelay `json:"relay"`
	Interface     string    `json:"interface"`
	InterfaceID   string    `json:"interface-id"`
	RapidCommit   *bool     `json:"rapid-commit"`
}

func (w *wireLevel) selector() Selector {
	return Selector{Relays: orNil(w.Relay.Addresses), Interface: w.Interface, InterfaceID: w.InterfaceID}
}

// haContext is the part of a user-context that the high-availability hook reads. A user-context
// may contain any JSON, so the name is not necessarily a string.
type haContext struct {
	ServerName any `json:"ha-server-name"`
}

func (c haContext) name() string {
	name, _ := c.ServerName.(string)
	return name
}

type wireNetwork struct {
	wireLevel
	wireDefaults
	wireClassLists

	Name       string       `json:"name"`
	NextServer string       `json:"next-server"`
	Subnets    []wireSubnet `json:"subnet4"`
	Subnets6   []wireSubnet `json:"subnet6"`
}

type wireSubnet struct {
	wireLevel
	wireClassLists
	Subnet

	Pools       []wirePool   `json:"pools"`
	PrefixPools []PrefixPool `json:"pd-pools"`

	digest SubnetDigest
}

type wirePool struct {
	wireClassLists

	Pool    Pool         `json:"pool"`
	Options levelOptions `json:"option-data"`
}

type wireClass struct {
	Name           string       `json:"name"`
	Options        levelOptions `json:"option-data"`
	Test           string       `json:"test"`
	TemplateTest   string       `json:"template-test"`
	OnlyAdditional bool         `json:"only-in-additional-list"`
	BootFileName   string       `json:"boot-file-name"`
	NextServer     string       `json:"next-server"`
}

func (c *wireClass) class() Class {
	// Kea returns 0.0.0.0 for a class without next-server.
	hasServer := c.NextServer != "" && c.NextServer != "0.0.0.0"
	return Class{
		OnlyAdditional: c.OnlyAdditional, Tested: c.Test+c.TemplateTest != "",
		Boots: c.BootFileName != "" || hasServer || c.Options.boots, BootFileOption: c.Options.bootFile,
	}
}

// wireHost contains the options of a reservation, and the identifier to name them by.
type wireHost struct {
	identifiers

	Options levelOptions `json:"option-data"`
}

// wireHosts keeps only the reservations that have opaque options; there may be 50,000 others.
type wireHosts []wireHost

// UnmarshalJSONFrom reads a list of hosts.
func (h *wireHosts) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return eachEntry(d, func() error {
		var host wireHost
		err := json.UnmarshalDecode(d, &host)
		if len(host.Options.opaque) > 0 && len(*h) < maxOpaque {
			*h = append(*h, host)
		}
		return err
	})
}

// defaultIdentifiers is Kea's default (Kea ARM, "Host Reservations in DHCPv4" and "in DHCPv6").
var defaultIdentifiers = [...][]string{
	DHCPv4: {memberHWAddress, memberDUID, memberCircuitID, memberClientID},
	DHCPv6: {memberHWAddress, memberDUID},
}

// configuration converts the answer, using Kea's defaults for missing members.
func (w *wireConfiguration) configuration(f Family) (Configuration, error) {
	if f == DHCPv6 {
		w.Subnets = w.Subnets6
		for i := range w.Networks {
			w.Networks[i].Subnets = w.Networks[i].Subnets6
		}
	}
	out := Configuration{HostDatabases: w.HostsDatabases, Identifiers: w.Identifiers, AddressesUnique: w.Unique, Subnets: map[uint32]SubnetPolicy{}}
	out.Backend, out.ServerAddresses = len(w.Control.Databases) > 0, w.serverAddresses()
	out.VolatileLeases = w.Leases.Type == "memfile" && w.Leases.Persist != nil && !*w.Leases.Persist
	out.DropsLeases = w.Leases.Type == "memfile" && (w.Sanity.LeaseChecks == "fix-del" || w.Sanity.LeaseChecks == "del")
	out.ClearTextLogin = slices.ContainsFunc(w.Sockets, wireSocket.hasClearTextLogin)
	out.UnprotectedSocket = slices.ContainsFunc(w.Sockets, wireSocket.isUnprotected)
	for _, s := range w.Sockets {
		if s.Port != 0 {
			out.SocketPorts = append(out.SocketPorts, s.Port)
		}
	}
	out.Selectors, out.ClassPools = map[uint32]Selector{}, map[uint32][]Pool{}
	out.Globals = Globals{
		Defaults: w.defaults(), Authoritative: w.Authoritative != nil && *w.Authoritative,
		Classes: map[string]Class{}, EarlyLookup: w.EarlyLookup,
		OptionDefinitions: append([]OptionDefinition{}, w.Definitions...),
	}
	if w.HostsDatabase != (HostDatabase{}) {
		out.HostDatabases = append([]HostDatabase{w.HostsDatabase}, out.HostDatabases...)
	}
	if f == DHCPv6 {
		if out.MACSources = w.MACSources; len(w.MACSources) == 0 {
			out.MACSources = []string{"any"}
		}
	}
	if out.Identifiers == nil {
		out.Identifiers = slices.Clone(defaultIdentifiers[f])
	}
	lists := addressLists{}
	global := w.over(SubnetPolicy{ReservationsInSubnet: true, Options: SubnetOptions{Routers: [][4]byte{}, DNSServers: [][4]byte{}}}, lists)
	global.HAServerName = "" // The hook does not read the global user-context.
	for i := range w.Networks {
		n := &w.Networks[i]
		if err := out.addSubnets(n.Subnets, n.over(global, lists), n.selector(), lists); err != nil {
			return Configuration{}, err
		}
		out.addOpaque("shared network "+n.Name, n.Options)
	}
	if err := out.addSubnets(w.Subnets, global, Selector{}, lists); err != nil {
		return Configuration{}, err
	}
	for i := range w.Classes {
		c := &w.Classes[i]
		out.Globals.Classes[c.Name] = c.class()
		out.addOpaque("class "+c.Name, c.Options)
	}
	names := map[string]bool{}
	for _, p := range out.Subnets {
		names[p.HAServerName] = true
	}
	out.SubnetDigests, out.SameHAServerNames = w.digests(), len(out.Subnets) > 1 && len(names) == 1
	out.addOutlines(w)
	out.addLevel("the global level", &w.wireLevel)
	return out, nil
}

// addSubnets adds subnets that inherit a policy and the selector of their shared network.
func (c *Configuration) addSubnets(subnets []wireSubnet, inherited SubnetPolicy, network Selector, lists addressLists) error {
	for i := range subnets {
		w := &subnets[i]
		if err := w.normalize(); err != nil {
			return err
		}
		if _, twice := c.Subnets[w.ID]; twice {
			return fmt.Errorf("the subnet-id %d occurs twice", w.ID)
		}
		policy, name := w.over(inherited, lists), "subnet "+w.Prefix.String()
		policy.Prefix = w.Prefix
		for _, p := range w.Pools {
			if p.Pool == (Pool{}) {
				return errNoRange
			}
			if policy.ReservationsOutOfPool {
				policy.Pools = append(policy.Pools, p.Pool)
			}
			if p.Options.bootFile {
				policy.BootFilePools = append(policy.BootFilePools, p.Pool)
			}
			if len(p.Additional) > 0 {
				c.ClassPools[w.ID] = append(c.ClassPools[w.ID], p.Pool)
			}
			c.addOpaque(name+", pool "+p.Pool.String(), p.Options)
		}
		for _, p := range w.PrefixPools {
			if c.PrefixPools == nil {
				c.PrefixPools = map[uint32][]netip.Prefix{}
			}
			c.PrefixPools[w.ID] = append(c.PrefixPools[w.ID], p.Prefix())
			for _, o := range p.OptionData {
				var options levelOptions
				options.add(o)
				c.addOpaque(name+", pd-pool "+p.Prefix().String(), options)
			}
		}
		c.Subnets[w.ID] = policy
		if selector := w.selector().Or(network); !selector.IsZero() {
			c.Selectors[w.ID] = selector
		}
		c.addLevel(name, &w.wireLevel)
	}
	return nil
}

// over returns the inherited policy, overridden by the values that this level sets.
func (w *wireLevel) over(p SubnetPolicy, lists addressLists) SubnetPolicy {
	for to, from := range map[*bool]*bool{
		&p.ReservationsGlobal: w.Global, &p.ReservationsInSubnet: w.InSubnet, &p.ReservationsOutOfPool: w.OutOfPool,
	} {
		if from != nil {
			*to = *from
		}
	}
	if name := w.Context.name(); name != "" {
		p.HAServerName = name
	}
	p.Options = w.Options.forAll(lists).Or(p.Options)
	p.BootFileOption = p.BootFileOption || w.Options.bootFile
	return p
}

// addLevel lists the opaque options of a level and of its hosts.
func (c *Configuration) addLevel(name string, w *wireLevel) {
	c.addOpaque(name, w.Options)
	for i := range w.Hosts {
		c.addOpaque(name+", host "+w.Hosts[i].identifier().String(), w.Hosts[i].Options)
	}
}

func (c *Configuration) addOpaque(where string, options levelOptions) {
	for _, o := range options.opaque {
		if len(c.OpaqueOptions) < maxOpaque {
			c.OpaqueOptions = append(c.OpaqueOptions, ConfiguredOption{Option: o, Where: Printable(where, maxReason)})
		}
	}
}
