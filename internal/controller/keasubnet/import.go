// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Import implements lifecycle.Kind.
func (*kind) Import(ctx context.Context, from *imports.Source) (out imports.Result, _ error) {
	listed := true
	for _, s := range from.Servers {
		switch {
		case !s.ListsSubnets:
			listed = false
			out.Note(imports.Skipped, "all subnets", fmt.Sprintf("server %s does not load %s: add it to hooks-libraries",
				s.Name, kea.HookSubnetCmds))
		case s.Configuration == nil && from.SelfContained:
			return out, fmt.Errorf("cannot use --self-contained, because the inherited settings of server %s are unknown: %w",
				s.Name, s.Result().ConfigurationErr)
		case s.Configuration == nil:
			out.Note(imports.Omitted, "lifetimes and timers of the subnets outside shared networks on server "+s.Name,
				fmt.Sprintf("the global values are unknown, so inherited values cannot be recognized: %v", s.Result().ConfigurationErr))
		}
	}
	if !listed {
		return out, nil
	}
	err := eachSubnet(ctx, from, func(prefix netip.Prefix, views []decide.View) {
		if err := importSubnet(&out, from, prefix, views); err != nil {
			out.Skip("subnet "+prefix.String(), err)
		}
	})
	return out, err
}

// eachSubnet visits the selected subnets in order, with a view for each of the source's servers.
func eachSubnet(ctx context.Context, from *imports.Source, visit func(netip.Prefix, []decide.View)) error {
	selected := map[netip.Prefix]bool{}
	// Kea's answer for a shared network contains all its subnets, so each network is read once.
	networks := map[*imports.Server]map[string]kea.SharedNetwork{}
	for _, s := range from.Servers {
		networks[s] = map[string]kea.SharedNetwork{}
		for _, sub := range s.Subnets {
			if from.Selects(sub.ID, sub.Prefix) {
				selected[sub.Prefix] = true
			}
		}
	}
	for _, prefix := range slices.SortedFunc(maps.Keys(selected), netip.Prefix.Compare) {
		var views []decide.View
		for _, s := range from.Servers {
			v, err := readView(ctx, s, networks[s], prefix)
			if err != nil {
				return err
			}
			own, _ := decide.Find(v.Subnets, decide.Desired{Prefix: prefix})
			v.InheritRapidCommit(own.SharedNetwork)
			views = append(views, v)
		}
		visit(prefix, views)
	}
	return ctx.Err()
}

// withSubnet returns the views of the servers that have the subnet.
func withSubnet(views []decide.View) []decide.View {
	return slices.DeleteFunc(slices.Clone(views), func(v decide.View) bool { return v.Config == nil })
}

// readView reads a subnet and its shared network, if the server has the subnet.
func readView(ctx context.Context, s *imports.Server, networks map[string]kea.SharedNetwork, prefix netip.Prefix) (decide.View, error) {
	v := decide.View{Server: s.Name, HA: s.HA(), AllSubnets: s.Subnets, Networks: networks, Configuration: s.Configuration}
	v.Subnets = s.Set().Mirror.Overlapping(s.Name, prefix)
	own, found := decide.Find(v.Subnets, decide.Desired{Prefix: prefix})
	if !found {
		return v, nil
	}
	config, err := s.SubnetConfig(ctx, own.ID)
	if err != nil {
		return v, fmt.Errorf("cannot read %s from server %s: %w", prefix, s.Name, err)
	}
	config = decide.Reopened(config)
	v.Config = &config
	v.ReservedOutsideClassPools = s.Set().Mirror.ReservedOutsideClassPools(s.Name, own.ID)
	if _, cached := networks[own.SharedNetwork]; cached || own.SharedNetwork == "" {
		return v, nil
	}
	switch network, err := s.SharedNetwork(ctx, own.SharedNetwork); {
	case err == nil:
		networks[own.SharedNetwork] = network
	case !errors.Is(err, kea.ErrNotFound): // A name that is not printable is not found.
		return v, fmt.Errorf("cannot read shared network %q from server %s: %w", own.SharedNetwork, s.Name, err)
	}
	return v, nil
}

// importSubnet adds the spec of a subnet, or returns the reason to skip the subnet. The subnet of a resource is
// exported in whatever state it is, because the result is a backup.
func importSubnet(out *imports.Result, from *imports.Source, prefix netip.Prefix, all []decide.View) error {
	views := withSubnet(all)
	userContexts := convert.Each(views, func(v decide.View) map[string]any { return v.Config.UserContext })
	owner, err := from.OwnerOf(from.Kind, userContexts, imports.Key{Subnet: kea.SubnetRef{Prefix: prefix}})
	if err != nil {
		return err
	}
	for i, v := range all {
		if uses := from.Servers[i].Uses[prefix]; uses > 1 {
			return fmt.Errorf("server %s has %d subnets with this prefix, and a %s cannot tell them apart", v.Server, uses, from.Kind)
		}
		if v.Config == nil && owner.Resource == "" {
			return imports.MissingOn(v.Server)
		}
	}
	bare := decide.Desired{Prefix: prefix, ObserveOnly: true}
	inherited := inheritedSettings(views, bare)
	config, omitted := commonConfig(views, inherited)
	network, agree := commonNetwork(views, bare)
	if !agree {
		omitted = append(omitted, imports.Omission{Setting: "shared-network-name", Reason: imports.ServersDisagree})
	}
	hasNoClasses := func(p kea.PoolConfig) bool { return len(p.ClientClasses) == 0 }
	if decide.ShareLoad(views, bare) && slices.ContainsFunc(config.Pools, hasNoClasses) {
		config.Pools = nil
		omitted = append(omitted, imports.Omission{
			Setting: "pools",
			Reason:  "the provider would split a pool without client classes between the load-balancing servers",
		})
	}
	definitions := from.Servers[0].Definitions()
	spec, unfit, err := ImportSubnet(config, network, inherited, definitions, from.Validate)
	if err == nil && owner.Resource == "" {
		err = checkServed(views, spec)
	}
	parents := parentsOf(&views[0], bare)
	if err == nil && from.SelfContained {
		spec, unfit, err = ImportSubnet(parents.copiedInto(config, omitted), "", nil, definitions, from.Validate)
	}
	if err != nil {
		return err
	}
	subject := "subnet " + prefix.String()
	out.NoteOmissions(subject, append(omitted, unfit...))
	if from.SelfContained && len(views[0].Networks[network].Members) > 1 {
		out.Note(imports.Caution, subject, fmt.Sprintf("outside shared network %q, clients get addresses only from the subnet that their relay or interface selects: "+
			"to keep the network, define it in the other Kea, and add the subnet to it", network))
	}
	if from.Manage && !from.SelfContained && parents.providesRapidCommit() {
		out.Note(imports.Caution, subject, "the adoption copies rapid-commit from the shared network into the subnet, because Kea would otherwise turn it off")
	}
	out.NoteUnmarkable(from, subject, allOptions(views))
	parents.addDependencies(out, spec)
	_, forProvider := newResource(from.Set.Family(), spec)
	out.Specs = append(out.Specs, imports.Spec{
		Name:         "subnet-" + imports.PrefixInName(prefix),
		ExternalName: prefix.String(),
		ForProvider:  forProvider,
		Owner:        owner,
		InMemory:     true,
	})
	return nil
}

// allOptions returns the options of a subnet and of its pools on all servers.
func allOptions(views []decide.View) (out []kea.OptionData) {
	for _, v := range views {
		out = append(out, v.Config.OptionData...)
		for _, p := range v.Config.Pools {
			out = append(out, p.OptionData...)
		}
	}
	return out
}

// checkServed returns an error unless a spec changes nothing and leaves its resource Ready.
func checkServed(views []decide.View, spec Spec) error {
	r, _ := newResource(kea.FamilyOf(views[0].Config.Prefix.Addr()), spec)
	desired, err := desiredOf(r)
	if err != nil {
		return err
	}
	desired.ObserveOnly = true // The plan then has no step for the ownership marker alone.
	switch p := decide.Decide(views, desired, ownership.Owner{}); {
	case p.State == decide.Pending:
		return errors.New("the provider would change " + p.Difference())
	case p.State != decide.Served:
		return errors.New(p.Message)
	case len(p.Warnings) > 0 && p.Warnings[0].Ineffective:
		return errors.New(p.Warnings[0].Message)
	default:
		return nil
	}
}

// inheritedSettings names the settings that the subnet inherits on any server. Where the values
// that it would inherit are unknown, these are all the settings that Kea copies.
func inheritedSettings(views []decide.View, bare decide.Desired) (names []string) {
	for i, v := range views {
		own, _ := decide.Find(v.Subnets, bare)
		network, networkIsKnown := v.Networks[own.SharedNetwork]
		// These two equal the shared network's, so the subnet needs no values of its own.
		if v.Config.RelayAddresses != nil && slices.Equal(v.Config.RelayAddresses, network.Selector.Relays) {
			names = append(names, "relay")
		}
		if v.Config.Interface != "" && v.Config.Interface == network.Selector.Interface {
			names = append(names, "interface")
		}
		inheritsKnownGlobals := own.SharedNetwork == "" && v.Configuration != nil
		if networkIsKnown || inheritsKnownGlobals {
			names = append(names, decide.Decide(views[i:i+1], bare, ownership.Owner{}).Inherited...)
		} else {
			names = slices.AppendSeq(names, maps.Keys(v.Config.Defaults()))
		}
	}
	return names
}

// commonNetwork returns the subnet's shared network, or "" unless all servers agree on a network.
func commonNetwork(views []decide.View, bare decide.Desired) (name string, agree bool) {
	name = decide.SharedNetwork(views, bare)
	for i := range views {
		if decide.SharedNetwork(views[i:i+1], bare) != name {
			return "", false
		}
	}
	if _, found := views[0].Networks[name]; !found {
		return "", true
	}
	return name, true
}

// commonConfig returns the settings in which all servers agree, and the other settings, except for
// those that are inherited. The provider keeps an omitted setting as it is on each server.
func commonConfig(views []decide.View, inherited []string) (kea.SubnetConfig, []imports.Omission) {
	first := views[0].Config
	common := comparableMembers(*first)
	differing := map[string]bool{}
	options := slices.Clone(first.OptionData)
	for _, v := range views[1:] {
		members := comparableMembers(*v.Config)
		for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(common)), maps.Keys(members)) {
			if !bytes.Equal(common[name], members[name]) {
				differing[name] = true
			}
		}
		for _, o := range slices.Concat(first.OptionData, v.Config.OptionData) {
			if !option.Wanted(o, first.OptionData) || !option.Wanted(o, v.Config.OptionData) {
				differing[kea.OptionName(o)] = true
			}
		}
	}
	for lifetime, bounds := range kea.LifetimeBounds {
		if differing[bounds[0]] || differing[bounds[1]] {
			differing[lifetime] = true // Setting the lifetime would reset an omitted bound.
		}
	}
	var omitted []imports.Omission
	for _, name := range slices.Sorted(maps.Keys(differing)) {
		delete(common, name)
		if !slices.Contains(inherited, name) {
			omitted = append(omitted, imports.Omission{Setting: name, Reason: imports.ServersDisagree})
		}
	}
	config, _ := common.Subnet() // The members come from a configuration that was decoded.
	config.ID = first.ID
	config.Prefix = first.Prefix
	config.OptionData = slices.DeleteFunc(options, func(o kea.OptionData) bool { return differing[kea.OptionName(o)] })
	return config, omitted
}

// comparableMembers returns the members that commonConfig compares as a whole.
func comparableMembers(c kea.SubnetConfig) kea.Members {
	c.ID = 0
	c.Prefix = netip.Prefix{}
	c.OptionData = nil
	c.UserContext = ownership.WithMarkOf(c.UserContext, nil) // The marker of a copy differs from the original's.
	return c.Members()
}
