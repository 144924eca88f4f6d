// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	subnet "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const serversDisagree = "the servers disagree"

func (im *importer) importSubnets(ctx context.Context) error {
	selected := map[netip.Prefix]bool{}
	for _, s := range im.servers {
		if !s.listsSubnets {
			return nil // noteServers has reported it.
		}
		for _, sub := range s.subnets {
			if im.selects(sub.ID, sub.Prefix) {
				selected[sub.Prefix] = true
			}
		}
	}
	for _, prefix := range slices.SortedFunc(maps.Keys(selected), netip.Prefix.Compare) {
		var views []subnet.View
		for _, s := range im.servers {
			v, err := s.view(ctx, prefix)
			if err != nil {
				return err
			}
			views = append(views, v)
		}
		subject := "subnet " + prefix.String()
		spec, omitted, err := im.subnetSpec(prefix, views)
		if err != nil {
			im.note(Skipped, subject, err.Error())
			continue
		}
		im.noteOmissions(subject, omitted)
		im.noteUnmarkable(subject, allOptions(views))
		im.result.Subnets = append(im.result.Subnets, newManifest(im.Options, v1alpha1.KeaSubnetKind, subnetName(spec), spec))
	}
	return nil
}

// subnetSpec returns the spec of a subnet, or the reason to skip the subnet. views has an entry for
// each of im.servers.
func (im *importer) subnetSpec(prefix netip.Prefix, views []subnet.View) (spec v1alpha1.KeaSubnetParameters, omitted []convert.Omission, err error) {
	for i, v := range views {
		if uses := im.servers[i].uses[prefix]; uses > 1 {
			return spec, nil, fmt.Errorf("server %s has %d subnets with this prefix, and a KeaSubnet cannot tell them apart", v.Server, uses)
		}
		if v.Config == nil {
			return spec, nil, fmt.Errorf("%s: server %s does not have it, and the provider would create it there", serversDisagree, v.Server)
		}
		if err := checkUnowned(v1alpha1.KeaSubnetKind, v.Config.UserContext); err != nil {
			return spec, nil, err
		}
	}
	if err := im.managers.checkUnmanaged(v1alpha1.KeaSubnetKind, object{subnet: kea.SubnetRef{Prefix: prefix}}); err != nil {
		return spec, nil, err
	}
	bare := subnet.Desired{Prefix: prefix, ObserveOnly: true}
	inherited := inheritedSettings(views, bare)
	config, omitted := commonConfig(views, inherited)
	network, agree := commonNetwork(views, bare)
	if !agree {
		omitted = append(omitted, convert.Omission{Setting: "shared-network-name", Reason: serversDisagree})
	}
	if subnet.ShareLoad(views, bare) && slices.ContainsFunc(config.Pools, func(p kea.PoolConfig) bool { return len(p.ClientClasses) == 0 }) {
		config.Pools = nil
		omitted = append(omitted, convert.Omission{Setting: "pools", Reason: "the provider would split a pool without client classes between the load-balancing servers"})
	}
	spec, unfit, err := convert.ImportSubnet(config, network, inherited, im.servers[0].definitions(), manifest.ValidateParameters)
	if err != nil {
		return spec, nil, err
	}
	desired, err := convert.DesiredSubnet(&v1alpha1.KeaSubnet{Spec: v1alpha1.KeaSubnetSpec{ForProvider: spec}})
	if err != nil {
		return spec, nil, err
	}
	desired.ObserveOnly = true // The plan then has no step for the ownership marker alone.
	return spec, append(omitted, unfit...), checkServed(subnet.Decide(views, desired, ownership.Owner{}))
}

// allOptions returns the options of a subnet and of its pools on all servers.
func allOptions(views []subnet.View) (out []kea.OptionData) {
	for _, v := range views {
		out = append(out, v.Config.OptionData...)
		for _, p := range v.Config.Pools {
			out = append(out, p.OptionData...)
		}
	}
	return out
}

// checkServed returns an error unless a plan changes nothing and leaves its resource Ready.
func checkServed(p subnet.Plan) error {
	switch {
	case p.State == subnet.Pending:
		return errors.New("the provider would change " + p.Difference())
	case p.State != subnet.Served:
		return errors.New(p.Message)
	case len(p.Warnings) > 0 && p.Warnings[0].Ineffective:
		return errors.New(p.Warnings[0].Message)
	default:
		return nil
	}
}

// inheritedSettings names the settings that the subnet inherits on any server. Where the values
// that it would inherit are unknown, these are all the settings that Kea copies.
func inheritedSettings(views []subnet.View, bare subnet.Desired) (names []string) {
	for i, v := range views {
		own, _ := subnet.Find(v.Subnets, bare)
		network, known := v.Networks[own.SharedNetwork]
		// These two equal the shared network's, so the subnet needs no values of its own.
		if v.Config.RelayAddresses != nil && slices.Equal(v.Config.RelayAddresses, network.Selector.Relays) {
			names = append(names, "relay")
		}
		if v.Config.Interface != "" && v.Config.Interface == network.Selector.Interface {
			names = append(names, "interface")
		}
		if known || own.SharedNetwork == "" && v.Configuration != nil {
			names = append(names, subnet.Decide(views[i:i+1], bare, ownership.Owner{}).Inherited...)
		} else {
			names = slices.AppendSeq(names, maps.Keys(v.Config.Defaults()))
		}
	}
	return names
}

// commonNetwork returns the subnet's shared network, or "" unless all servers agree on a network.
func commonNetwork(views []subnet.View, bare subnet.Desired) (name string, agree bool) {
	name = subnet.SharedNetwork(views, bare)
	for i := range views {
		if subnet.SharedNetwork(views[i:i+1], bare) != name {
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
func commonConfig(views []subnet.View, inherited []string) (kea.SubnetConfig, []convert.Omission) {
	first := views[0].Config
	common, differing := comparableMembers(*first), map[string]bool{}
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
	if differing[kea.MemberMinValidLifetime] || differing[kea.MemberMaxValidLifetime] {
		differing[kea.MemberValidLifetime] = true // Setting the lifetime would reset an omitted bound.
	}
	var omitted []convert.Omission
	for _, name := range slices.Sorted(maps.Keys(differing)) {
		delete(common, name)
		if !slices.Contains(inherited, name) {
			omitted = append(omitted, convert.Omission{Setting: name, Reason: serversDisagree})
		}
	}
	config, _ := common.Subnet() // The members come from a configuration that was decoded.
	config.ID, config.Prefix = first.ID, first.Prefix
	config.OptionData = slices.DeleteFunc(options, func(o kea.OptionData) bool { return differing[kea.OptionName(o)] })
	return config, omitted
}

// comparableMembers returns the members that commonConfig compares as a whole.
func comparableMembers(c kea.SubnetConfig) kea.Members {
	c.ID, c.Prefix, c.OptionData = 0, netip.Prefix{}, nil
	return c.Members()
}
