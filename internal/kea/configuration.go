// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

const commandConfigGet = "config-get"

// Configuration is the part of a server's configuration that decides about host reservations.
type Configuration struct {
	// HostDatabases are those of hosts-database and hosts-databases, in the order in which Kea uses
	// them; nil if there is none. They can be lost at the moment; see ProbeDatabase.
	HostDatabases []HostDatabase
	// Identifiers are host-reservation-identifiers: Kea ignores host reservations by any other.
	Identifiers []string
	// AddressesUnique is whether Kea refuses a host reservation with an address that another one of
	// the same place has (ip-reservations-unique); false if it does not say so.
	AddressesUnique bool
	// Backend is whether Kea reads part of its configuration from a database (config-control).
	Backend bool
	// Subnets are all subnets by subnet-id, with the settings that they inherit.
	Subnets map[uint32]SubnetPolicy
	// OpaqueOptions are all options of the configuration, host reservations in memory included,
	// whose content Kea may have and does not return (see OptionData.Opaque). config-write writes
	// them without their content. The first thousand are listed.
	OpaqueOptions []ConfiguredOption
}

// HostDatabase is one hosts-database.
type HostDatabase struct {
	// Type is postgresql or mysql; newer Kea may know more.
	Type string `json:"type"`
	// ReadOnly is whether Kea refuses all writes to it.
	ReadOnly bool `json:"readonly"`
}

// SubnetPolicy has the settings of a subnet that decide about its host reservations, and the options of its devices.
// Those that the subnet inherits from its shared network and from the global level are included.
type SubnetPolicy struct {
	Prefix netip.Prefix
	// HAServerName is ha-server-name in the user-context of the subnet or of its shared network.
	HAServerName string
	// Options are known in full.
	Options SubnetOptions
	// ReservationsGlobal is whether Kea looks for global host reservations (subnet-id 0).
	ReservationsGlobal bool
	// ReservationsInSubnet is whether Kea looks for host reservations of the subnet. If not, it
	// ignores them.
	ReservationsInSubnet bool
	// ReservationsOutOfPool is whether Kea takes host reservations to be outside of the pools. It
	// ignores those with an address in a pool then.
	ReservationsOutOfPool bool
	// Pools are nil without ReservationsOutOfPool: they decide nothing then.
	Pools []Pool
}

// ConfiguredOption is an option and the place in the configuration where it stands.
type ConfiguredOption struct {
	Option OptionData
	// Where is for people: "global", "class c1", "shared network net", "subnet 10.64.0.0/16, pool
	// 10.64.0.9-10.64.0.99", "subnet 10.64.0.0/16, host 02:00:00:01:00:01".
	Where string
}

// Configuration reads the configuration (config-get). It keeps nothing but what Configuration has,
// and no credentials. Kea serves no DHCP client while it writes the configuration, which has all
// host reservations in memory in it: about 0.3 s with 10,000, 1.4 s with 50,000. An account may not
// be allowed to send the command. A *MalformedError for a configuration of another shape.
func (c *Client) Configuration(ctx context.Context) (Configuration, error) {
	var answer struct {
		DHCP4 *wireConfiguration `json:"Dhcp4"`
		DHCP6 *wireConfiguration `json:"Dhcp6"`
	}
	err := c.run(ctx, request{Command: commandConfigGet, limit: configAnswer, entries: json.JoinUnmarshalers(
		upTo[*wireSubnet](maxSubnets, commandConfigGet, "subnets"),
		upTo[*wireNetwork](maxSubnets, commandConfigGet, "shared networks"),
		upTo[*wirePool](maxPools, commandConfigGet, "pools"),
	)}, &answer)
	if err != nil {
		return Configuration{}, err
	}
	daemon := [...]*wireConfiguration{DHCPv4: answer.DHCP4, DHCPv6: answer.DHCP6}[c.family]
	if daemon == nil {
		return Configuration{}, shapeError(commandConfigGet, errors.New("there is no "+c.family.name("Dhcp4")))
	}
	cfg, err := daemon.configuration()
	if err != nil {
		return Configuration{}, shapeError(commandConfigGet, err)
	}
	return cfg, nil
}

// wireConfiguration is the configuration of the daemon as config-get writes it, as far as this package needs it.
type wireConfiguration struct {
	wireLevel

	HostsDatabase  HostDatabase   `json:"hosts-database"`
	HostsDatabases []HostDatabase `json:"hosts-databases"`
	Identifiers    []string       `json:"host-reservation-identifiers"`
	Unique         bool           `json:"ip-reservations-unique"`
	Classes        wireClasses    `json:"client-classes"`
	Networks       []wireNetwork  `json:"shared-networks"`
	Subnets        []wireSubnet   `json:"subnet4"`
	Control        struct {
		Databases []struct{} `json:"config-databases"`
	} `json:"config-control"`
}

// wireLevel has the members that can be set globally, for a shared network and for a subnet. Kea 3.0.3 writes
// each member where it is set, and globally always.
type wireLevel struct {
	Global    *bool        `json:"reservations-global"`
	InSubnet  *bool        `json:"reservations-in-subnet"`
	OutOfPool *bool        `json:"reservations-out-of-pool"`
	Options   levelOptions `json:"option-data"`
	Hosts     wireHosts    `json:"reservations"`
	Context   haContext    `json:"user-context"`
}

// haContext is the part of a user-context that the high-availability hook reads. A user-context
// may contain any JSON, so the name is not necessarily a string.
type haContext struct {
	ServerName any `json:"ha-server-name"`
}

type wireNetwork struct {
	wireLevel

	Name    string       `json:"name"`
	Subnets []wireSubnet `json:"subnet4"`
}

type wireSubnet struct {
	wireLevel
	Subnet

	Pools []wirePool `json:"pools"`
}

type wirePool struct {
	Pool    Pool         `json:"pool"`
	Options levelOptions `json:"option-data"`
}

type wireClass struct {
	Name    string       `json:"name"`
	Options levelOptions `json:"option-data"`
}

// wireHost is a host reservation, as far as its options need a name.
type wireHost struct {
	identifiers

	Options levelOptions `json:"option-data"`
}

// wireHosts are the hosts in memory with opaque options. There may be 50,000 others.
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

// wireClasses are the client classes with opaque options.
type wireClasses []wireClass

// UnmarshalJSONFrom reads a list of client classes.
func (c *wireClasses) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return eachEntry(d, func() error {
		var class wireClass
		err := json.UnmarshalDecode(d, &class)
		if len(class.Options.opaque) > 0 && len(*c) < maxOpaque {
			*c = append(*c, class)
		}
		return err
	})
}

// defaultIdentifiers are those of Kea (ARM, "Host Reservations in DHCPv4").
var defaultIdentifiers = []string{memberHWAddress, memberDUID, memberCircuitID, memberClientID}

// configuration returns the values that this package keeps, with Kea's defaults for those that are left out.
func (w *wireConfiguration) configuration() (Configuration, error) {
	out := Configuration{HostDatabases: w.HostsDatabases, Identifiers: w.Identifiers, AddressesUnique: w.Unique, Subnets: map[uint32]SubnetPolicy{}}
	out.Backend = len(w.Control.Databases) > 0
	if w.HostsDatabase != (HostDatabase{}) {
		out.HostDatabases = append([]HostDatabase{w.HostsDatabase}, out.HostDatabases...)
	}
	if out.Identifiers == nil {
		out.Identifiers = slices.Clone(defaultIdentifiers)
	}
	lists := addressLists{}
	global := w.over(SubnetPolicy{ReservationsInSubnet: true, Options: SubnetOptions{Routers: [][4]byte{}, DNSServers: [][4]byte{}}}, lists)
	global.HAServerName = "" // The hook does not read the global user-context.
	for i := range w.Networks {
		n := &w.Networks[i]
		if err := out.addSubnets(n.Subnets, n.over(global, lists), lists); err != nil {
			return Configuration{}, err
		}
		out.addOpaque("shared network "+n.Name, n.Options)
	}
	if err := out.addSubnets(w.Subnets, global, lists); err != nil {
		return Configuration{}, err
	}
	for _, c := range w.Classes {
		out.addOpaque("class "+c.Name, c.Options)
	}
	out.addLevel("the global level", &w.wireLevel)
	return out, nil
}

// addSubnets adds subnets that inherit a policy.
func (c *Configuration) addSubnets(subnets []wireSubnet, inherited SubnetPolicy, lists addressLists) error {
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
			c.addOpaque(name+", pool "+p.Pool.String(), p.Options)
		}
		c.Subnets[w.ID] = policy
		c.addLevel(name, &w.wireLevel)
	}
	return nil
}

// over returns the policy with the values that are set here instead of those that are inherited.
func (w *wireLevel) over(p SubnetPolicy, lists addressLists) SubnetPolicy {
	for to, from := range map[*bool]*bool{
		&p.ReservationsGlobal: w.Global, &p.ReservationsInSubnet: w.InSubnet, &p.ReservationsOutOfPool: w.OutOfPool,
	} {
		if from != nil {
			*to = *from
		}
	}
	if name, _ := w.Context.ServerName.(string); name != "" {
		p.HAServerName = name
	}
	p.Options = w.Options.forAll(lists).Or(p.Options)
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
