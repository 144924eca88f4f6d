// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// configGet returns the members that package kea reads, as Kea 3.0.3 writes them: an unset member
// has its default at the global level, and is omitted at the other levels. As in Kea, the response
// contains credentials.
func (s *Server) configGet(json.RawMessage) answer {
	o := &s.options
	unset := Level{ReservationsGlobal: new(false), ReservationsInSubnet: new(true), ReservationsOutOfPool: new(false)}
	daemon := o.levelObject(unset)
	maps.Copy(daemon, o.levelObject(o.Global))
	maps.Copy(daemon, o.globalDefaults())
	identifiers := o.Identifiers
	if identifiers == nil {
		identifiers = o.defaultIdentifiers()
	}
	if o.DHCPv6 {
		daemon["mac-sources"] = o.MACSources
		if o.MACSources == nil {
			daemon["mac-sources"] = []string{"any"}
		}
	}
	maps.Copy(daemon, object{
		"ip-reservations-unique":       !o.AddressesNotUnique,
		"host-reservation-identifiers": identifiers,
		"interfaces-config":            object{"interfaces": []string{"*"}},
		"hooks-libraries":              o.hookObjects(),
		"option-def":                   o.definitionObjects(),
		"client-classes":               o.classObjects(),
		memberNetworks:                 s.networkObjects(),
		o.family().Name(memberSubnets): s.subnetObjects(""),
	})
	if o.ExcludesFirstLast {
		daemon["compatibility"] = object{"exclude-first-last-24": true}
	}
	if o.LeaseDatabaseHost != "" {
		daemon["lease-database"] = object{"type": "postgresql", memberName: "kea", "host": o.LeaseDatabaseHost, "password": "secret"}
	}
	if s.database.of != nil {
		database := object{"type": "postgresql", memberName: "kea", "user": "kea", "password": "secret"}
		if o.DatabaseReadOnly {
			database["readonly"] = true
		}
		databases := []object{database}
		if o.ReadOnlyBehind {
			databases = append(databases, object{"type": "mysql", "readonly": true})
		}
		daemon["hosts-databases"] = databases
	}
	if hosts := s.hostObjects(0); len(hosts) > 0 {
		daemon["reservations"] = hosts
	}
	return success("", object{o.family().Name("Dhcp4"): daemon, "hash": "0"})
}

func (o *Options) hookObjects() []object {
	out := []object{}
	for _, h := range []string{kea.HookHostCmds, kea.HookSubnetCmds, kea.HookLeaseCmds, kea.HookHostCache, kea.HookClassCmds} {
		if o.loads(h) {
			out = append(out, object{"library": h})
		}
	}
	return out
}

func (o *Options) definitionObjects() []object {
	out := make([]object, 0, len(o.OptionDefs))
	for _, d := range o.OptionDefs {
		space := d.Space
		if space == "" {
			space = o.family().Space()
		}
		out = append(out, object{
			memberName:     d.Name,
			"code":         d.Code,
			"space":        space,
			"type":         d.Type,
			"encapsulate":  d.Encapsulate,
			"array":        false,
			"record-types": "",
		})
	}
	return out
}

func (o *Options) classObjects() []object {
	out := make([]object, 0, len(o.ClientClasses))
	for _, name := range slices.Sorted(maps.Keys(o.ClientClasses)) {
		out = append(out, object{memberName: name, memberOptionData: o.optionObjects(o.ClientClasses[name])})
	}
	return out
}

func (s *Server) networkObjects() []object {
	out := make([]object, 0, len(s.networks))
	for _, name := range slices.Sorted(maps.Keys(s.networks)) {
		out = append(out, s.networkObject(name))
	}
	return out
}

func (s *Server) networkObject(name string) object {
	network := s.options.levelObject(s.options.SharedNetworks[name])
	maps.Copy(network, s.options.globalDefaults())
	network[memberName] = name
	network[s.options.family().Name(memberSubnets)] = s.subnetObjects(name)
	return network
}

// globalDefaults returns the global values that Kea copies into subnets and shared networks.
func (o *Options) globalDefaults() object {
	out := object{kea.MemberValidLifetime: uint32(defaultLifetime.Seconds())}
	for name, value := range (kea.SubnetConfig{Extra: copied[o.family()]}).Defaults() {
		out[name] = json.RawMessage(value)
	}
	return out
}

// subnetObjects returns the subnets of a shared network, or the subnets outside any network for "".
func (s *Server) subnetObjects(network string) []object {
	out := []object{}
	for _, n := range s.subnets {
		if n.network == network {
			subnet := s.options.subnetObject(n.SubnetConfig)
			subnet["reservations"] = s.hostObjects(n.ID)
			out = append(out, subnet)
		}
	}
	return out
}

// hostObjects returns a subnet's hosts in memory, which have no subnet-id in a configuration.
func (s *Server) hostObjects(subnetID uint32) []object {
	hosts := s.memory.find(func(r kea.Reservation) bool { return r.SubnetID == subnetID })
	out := make([]object, 0, len(hosts))
	for _, h := range hosts {
		host := s.options.hostObject(h)
		delete(host, "subnet-id")
		out = append(out, host)
	}
	return out
}
