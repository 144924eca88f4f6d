// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

// parents are the levels of Kea's configuration from which a subnet inherits.
type parents struct {
	// document is nil if the configuration is unknown.
	document *kea.Document
	subnet   kea.SubnetConfig
	network  string
}

func parentsOf(v *decide.View, bare decide.Desired) parents {
	out := parents{subnet: *v.Config, network: decide.SharedNetwork([]decide.View{*v}, bare)}
	if v.Configuration != nil {
		out.document = v.Configuration.Document
	}
	return out
}

// copiedInto returns a configuration with the inherited settings and options, except for the omitted ones.
func (p parents) copiedInto(config kea.SubnetConfig, omitted []imports.Omission) kea.SubnetConfig {
	members := config.Members()
	for name, value := range p.document.Effective(p.subnet, p.network) {
		if members[name] == nil && !slices.ContainsFunc(omitted, func(o imports.Omission) bool { return o.Setting == name }) {
			members[name] = value
		}
	}
	// Outside a shared network, Kea selects only one subnet for a relay.
	network := p.document.SharedNetworks[p.network]
	usesNetworkRelays := slices.Equal(p.subnet.RelayAddresses, network.Selector.Relays)
	hasLowerID := func(m kea.NetworkMember) bool { return m.ID < p.subnet.ID }
	if usesNetworkRelays && slices.ContainsFunc(network.Members, hasLowerID) {
		delete(members, "relay")
	}
	out, err := members.Subnet()
	if err != nil {
		out = config.Clone() // The summary then lists the settings as dependencies.
	}
	fromNetwork, global := p.document.InheritedOptions(p.subnet, p.network)
	for _, o := range slices.Concat(fromNetwork, slices.DeleteFunc(global, p.classOverrides)) {
		// A Kea without the option's definition would refuse the whole subnet.
		_, isStandard := o.Definition(nil)
		needsNoDefinition := o.Name == "" && o.Space == kea.FamilyOf(config.Prefix.Addr()).Space()
		if isStandard || needsNoDefinition {
			out.OptionData = append(out.OptionData, o)
		}
	}
	return out
}

// providesRapidCommit reports whether the subnet inherits rapid-commit from its shared network.
func (p parents) providesRapidCommit() bool {
	if p.document == nil {
		return false
	}
	hasOwnValue := p.document.Subnets[p.subnet.ID].RapidCommit != nil
	return !hasOwnValue && p.document.SharedNetworks[p.network].RapidCommit
}

// classOverrides reports whether a client class sets a global option. A copy in the subnet would take precedence
// over the class (TestImportSelfContained).
func (p parents) classOverrides(global kea.OptionData) bool {
	return slices.ContainsFunc(p.document.Classes, func(class kea.Level) bool {
		return slices.ContainsFunc(class.Options, func(o kea.OptionData) bool { return o.Code == global.Code && o.Space == global.Space })
	})
}

// addDependencies adds everything that affects the subnet's clients and that a spec lacks.
func (p parents) addDependencies(out *imports.Result, spec Spec) {
	out.DependOnContext("subnets", p.subnet.UserContext, kea.MemberComment, kea.MemberHAServer)
	for _, pool := range p.subnet.Pools {
		out.DependOnContext("pools", pool.UserContext)
	}
	if p.network != "" {
		out.Depend(imports.SharedNetworks, p.network)
	}
	if p.document == nil {
		return
	}
	want, _, _ := SubnetSpec(spec) // The spec has been validated.
	inSpec := want.AsKept().Members()
	for name := range p.document.Effective(p.subnet, p.network) {
		if inSpec[name] == nil {
			out.Depend(imports.Settings, name)
		}
	}
	for _, o := range slices.Concat(p.document.InheritedOptions(p.subnet, p.network)) {
		if !option.Wanted(o, want.OptionData) {
			out.Depend(imports.InheritedOptions, kea.OptionName(o))
		}
	}
	if p.document.Networks[p.network].HasUserContext() {
		out.Depend(imports.UserContexts, "shared networks")
	}
}
