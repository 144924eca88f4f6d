// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

const memberClientClasses = "client-classes"

type subnetBuilder = imports.SpecBuilder[Spec]

// ImportSubnet returns the spec that describes a subnet in Kea, and the settings that the spec
// omits. network is the subnet's shared network, or "". The settings that inherited names are
// omitted silently. definitions are the entries of option-def, and validate applies the API server's
// rules. The error explains why no resource can describe the subnet.
func ImportSubnet(s kea.SubnetConfig, network string, inherited []string, definitions []kea.OptionDefinition,
	validate func(forProvider any) error,
) (Spec, []imports.Omission, error) {
	b := &subnetBuilder{}
	b.Required.Subnet = s.Prefix.Masked().String()
	b.Required.SubnetID = new(int64(s.ID))
	members := s.Members()
	for _, name := range inherited {
		delete(members, name)
	}
	addMembers(b, s.Prefix, members)
	if network != "" && s.Prefix.Addr().Is4() {
		b.Add("shared-network-name", network, imports.TextProblem(network), func(p *Spec) { p.SharedNetworkName = &network })
	}
	b.AddOptions(s.OptionData, "", definitions, func(p *Spec, o v1alpha1.OptionData) { p.OptionData = append(p.OptionData, o) })
	addPools(b, s, definitions)
	return b.Build(func(p Spec) error {
		_, forProvider := newResource(kea.FamilyOf(s.Prefix.Addr()), p)
		return validate(forProvider)
	})
}

// addMembers adds the members that are in the field table.
//
// The provider resets a bound that a spec omits to the lifetime that the spec sets. The lifetime
// and its bounds are therefore one setting, and a bound that equals the lifetime is redundant.
func addMembers(b *subnetBuilder, prefix netip.Prefix, members kea.Members) {
	for _, f := range subnetFields(&Spec{}, &Status{}) {
		value, set := members[f.name]
		if !set || string(value) == `""` {
			continue
		}
		isBound := members[kea.MemberValidLifetime] != nil && slices.Contains(kea.LifetimeBounds[kea.MemberValidLifetime], f.name)
		if isBound || !hasField(prefix, f.name) {
			continue
		}
		part := kea.Members{f.name: value}
		text, problem := describeMember(members, f.name)
		for _, bound := range kea.LifetimeBounds[f.name] {
			if members[bound] == nil || bytes.Equal(members[bound], value) {
				continue
			}
			part[bound] = members[bound]
			if !hasField(prefix, bound) {
				problem = "setting it would reset " + bound + ", which has no field"
			}
		}
		b.Add(f.name, text, problem, setterOf(part))
	}
}

// describeMember returns a member's value as text, and the reason why a spec cannot reproduce the
// value, if there is a reason.
func describeMember(members kea.Members, name string) (text, problem string) {
	if members.Get(name, &text) {
		return text, imports.TextProblem(text)
	}
	if classes := []string(nil); members.Get(name, &classes) {
		return strings.Join(classes, ", "), imports.ClassesProblem(classes)
	}
	return string(members[name]), ""
}

// setterOf returns a function that sets members in a spec. The field table fills in a status, whose
// fields have the same JSON names as those of the spec.
func setterOf(members kea.Members) func(*Spec) {
	var status Status
	for _, f := range subnetFields(&Spec{}, &status) {
		f.toStatus(members)
	}
	return func(spec *Spec) {
		raw, err := json.Marshal(status)
		if err == nil {
			err = json.Unmarshal(raw, spec)
		}
		if err != nil {
			panic(fmt.Sprintf("cannot convert the status of a subnet to a spec: %v", err))
		}
	}
}

// addPools adds all ranges as one setting, because the provider removes a pool that a spec with
// other pools does not list. The classes and options of a pool can be omitted individually.
func addPools(b *subnetBuilder, s kea.SubnetConfig, definitions []kea.OptionDefinition) {
	if len(s.Pools) == 0 {
		return
	}
	ranges := convert.Each(s.Pools, func(pool kea.PoolConfig) string { return pool.Range.String() })
	b.Add(memberPools, strings.Join(ranges, ", "), "", func(p *Spec) {
		p.Pools = convert.Each(s.Pools, func(pool kea.PoolConfig) v1alpha1.SubnetPool { return importRange(pool.Range, s.Prefix) })
	})
	for i, pool := range s.Pools {
		in := func(p *Spec) *v1alpha1.SubnetPool {
			if p.Pools == nil {
				return &v1alpha1.SubnetPool{} // The ranges were omitted.
			}
			return &p.Pools[i]
		}
		where := " of pool " + pool.Range.String()
		b.AddClasses(memberClientClasses+where, pool.ClientClasses, func(p *Spec, v []string) { in(p).ClientClasses = v })
		b.AddClasses("evaluate-additional-classes"+where, pool.AdditionalClasses, func(p *Spec, v []string) { in(p).EvaluateAdditionalClasses = v })
		b.AddOptions(pool.OptionData, where, definitions, func(p *Spec, o v1alpha1.OptionData) { in(p).OptionData = append(in(p).OptionData, o) })
	}
}

// importRange uses Kea's notation for IPv6, and for a range with the network or broadcast address,
// which first and last do not accept.
func importRange(r kea.Pool, subnet netip.Prefix) v1alpha1.SubnetPool {
	if r.First.Is6() || r.Contains(subnet.Masked().Addr()) || r.Contains(kea.LastAddress(subnet)) {
		return v1alpha1.SubnetPool{Pool: r.String()}
	}
	return v1alpha1.SubnetPool{First: r.First.String(), Last: r.Last.String()}
}
