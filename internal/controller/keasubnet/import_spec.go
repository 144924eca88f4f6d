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

type subnetBuilder = imports.SpecBuilder[v1alpha1.KeaSubnetParameters]

// ImportSubnet returns the spec that describes a subnet in Kea, and the settings that the spec
// omits. network is the subnet's shared network, or "". The settings that inherited names are
// omitted silently. definitions are the entries of option-def, and validate applies the API server's
// rules. The error explains why no resource can describe the subnet.
func ImportSubnet(s kea.SubnetConfig, network string, inherited []string, definitions []kea.OptionDefinition,
	validate func(forProvider any) error,
) (v1alpha1.KeaSubnetParameters, []imports.Omission, error) {
	type spec = v1alpha1.KeaSubnetParameters
	b := &subnetBuilder{Required: spec{Subnet: s.Prefix.Masked().String(), SubnetID: new(int64(s.ID))}}
	members := s.Members()
	for _, name := range inherited {
		delete(members, name)
	}
	addMembers(b, members)
	if network != "" {
		b.Add("shared-network-name", network, imports.TextProblem(network), func(p *spec) { p.SharedNetworkName = &network })
	}
	b.AddOptions(s.OptionData, "", definitions, func(p *spec, o v1alpha1.OptionData) { p.OptionData = append(p.OptionData, o) })
	addPools(b, s, definitions)
	return b.Build(func(p spec) error { return validate(&p) })
}

// addMembers adds the members that are in the field table.
//
// The provider resets a bound that a spec omits to the lifetime that the spec sets. The lifetime
// and its bounds are therefore one setting, and a bound that equals the lifetime is redundant.
func addMembers(b *subnetBuilder, members kea.Members) {
	bounds := []string{kea.MemberMinValidLifetime, kea.MemberMaxValidLifetime}
	lifetime, hasLifetime := members[kea.MemberValidLifetime]
	for _, f := range subnetFields(&v1alpha1.KeaSubnetParameters{}, &v1alpha1.KeaSubnetObservation{}) {
		value, set := members[f.name]
		if !set || string(value) == `""` || hasLifetime && slices.Contains(bounds, f.name) {
			continue
		}
		part := kea.Members{f.name: value}
		for _, bound := range bounds {
			if f.name == kea.MemberValidLifetime && members[bound] != nil && !bytes.Equal(members[bound], lifetime) {
				part[bound] = members[bound]
			}
		}
		text, problem := describeMember(members, f.name)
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
func setterOf(members kea.Members) func(*v1alpha1.KeaSubnetParameters) {
	var status v1alpha1.KeaSubnetObservation
	for _, f := range subnetFields(&v1alpha1.KeaSubnetParameters{}, &status) {
		f.toStatus(members)
	}
	return func(spec *v1alpha1.KeaSubnetParameters) {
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
	type spec = v1alpha1.KeaSubnetParameters
	if len(s.Pools) == 0 {
		return
	}
	ranges := convert.Each(s.Pools, func(pool kea.PoolConfig) string { return pool.Range.String() })
	b.Add(memberPools, strings.Join(ranges, ", "), "", func(p *spec) {
		p.Pools = convert.Each(s.Pools, func(pool kea.PoolConfig) v1alpha1.SubnetPool { return importRange(pool.Range, s.Prefix) })
	})
	for i, pool := range s.Pools {
		in := func(p *spec) *v1alpha1.SubnetPool {
			if p.Pools == nil {
				return &v1alpha1.SubnetPool{} // The ranges were omitted.
			}
			return &p.Pools[i]
		}
		where := " of pool " + pool.Range.String()
		b.AddClasses(memberClientClasses+where, pool.ClientClasses, func(p *spec, v []string) { in(p).ClientClasses = v })
		b.AddClasses("evaluate-additional-classes"+where, pool.AdditionalClasses, func(p *spec, v []string) { in(p).EvaluateAdditionalClasses = v })
		b.AddOptions(pool.OptionData, where, definitions, func(p *spec, o v1alpha1.OptionData) { in(p).OptionData = append(in(p).OptionData, o) })
	}
}

// importRange uses Kea's notation for a range with the network or broadcast address, which first
// and last do not accept.
func importRange(r kea.Pool, subnet netip.Prefix) v1alpha1.SubnetPool {
	if r.Contains(subnet.Masked().Addr()) || r.Contains(kea.LastAddress(subnet)) {
		return v1alpha1.SubnetPool{Pool: r.String()}
	}
	return v1alpha1.SubnetPool{First: r.First.String(), Last: r.Last.String()}
}
