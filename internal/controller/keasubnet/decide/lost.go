// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"reflect"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Kea does not return the content of an opaque option, such as option 43, so a lost subnet can be
// restored only with the opaque options that the spec sets. The other ones are left out, because
// clients would receive them empty, and the marker lists them until the subnet has them again.

// Restorable returns a subnet that was read from Kea in a form that can be written back. Opaque
// options get their content from the spec, or are left out and recorded as lost.
func Restorable(observed kea.SubnetConfig, desired Desired) kea.SubnetConfig {
	observed = observed.Clone()
	if len(opaque(observed, Desired{})) > 0 {
		observed.UserContext = withoutOtherDigests(observed.UserContext, desired)
	}
	observed.OptionData = option.PutBack(observed.OptionData, desired.Want.OptionData)
	for i, p := range observed.Pools {
		observed.Pools[i].OptionData = option.PutBack(p.OptionData, desired.poolOptions(p.Range))
	}
	return without(observed, opaque(observed, desired))
}

// withoutOtherDigests removes the digests of other options than the spec's from a marker. Such a digest would
// vouch for data that the spec's data has replaced, so reverting the spec would write nothing.
func withoutOtherDigests(userContext map[string]any, desired Desired) map[string]any {
	owner, marked := ownership.MarkOf(userContext)
	if !marked {
		return userContext
	}
	inSpec := []string{digestOf(desired.Want.OptionData)}
	for _, p := range desired.Want.Pools {
		inSpec = append(inSpec, digestOf(p.OptionData))
	}
	isOtherDigest := func(mark string) bool {
		_, digest, found := strings.Cut(mark, digestPrefix)
		return found && !slices.Contains(inSpec, digestPrefix+digest)
	}
	return ownership.WithMark(userContext, owner, slices.DeleteFunc(ownership.ManagedIn(userContext), isOtherDigest))
}

// without returns a subnet without the given options, and records them as lost.
func without(s kea.SubnetConfig, options []kea.OptionData) kea.SubnetConfig {
	if len(options) == 0 {
		return s
	}
	out := s.Clone()
	out.OptionData = slices.DeleteFunc(out.OptionData, among(options))
	for i := range out.Pools {
		out.Pools[i].OptionData = slices.DeleteFunc(out.Pools[i].OptionData, among(options))
	}
	return withLost(out, optionNames(s, among(options))...)
}

// withLost adds names to the lost options in the marker, and removes those that the subnet has again.
func withLost(s kea.SubnetConfig, names ...string) kea.SubnetConfig {
	s.UserContext = ownership.WithLost(s.UserContext, lostIn(s, names...))
	return s
}

// lostIn returns the options that the marker or the caller lists as lost and that the subnet lacks.
func lostIn(s kea.SubnetConfig, more ...string) []string {
	return ownership.LostIn(s.UserContext, func(name string) bool {
		return slices.Contains(optionNames(s, func(kea.OptionData) bool { return true }), name)
	}, more...)
}

// withLosses returns the wanted subnet of a server with an up-to-date list of lost options. A server
// that gets the subnet back gets it without the options whose content is unknown. A first adoption
// keeps those options, and is blocked by them, because nothing has been lost yet.
func (s *situation) withLosses(v *View, want kea.SubnetConfig) kea.SubnetConfig {
	switch {
	case v.Config == nil && s.firstWithSubnet() == nil:
		return s.withLastLosses(want)
	case v.Config == nil && s.desired.Past.Managed:
		return without(want, opaque(want, s.desired))
	default:
		return withLost(want)
	}
}

// withLastLosses records the losses of a subnet that is rebuilt from the resource's status.
func (s *situation) withLastLosses(want kea.SubnetConfig) kea.SubnetConfig {
	notIn := func(options []kea.OptionData) func(kea.OptionData) bool {
		return func(o kea.OptionData) bool {
			return !slices.ContainsFunc(options, func(w kea.OptionData) bool { return option.Same(o, w) })
		}
	}
	var inPools []kea.OptionData
	for _, p := range want.Pools {
		inPools = append(inPools, p.OptionData...)
	}
	last := s.desired.Past.Opaque
	return withLost(want, slices.Concat(s.desired.Past.LostOptions,
		optionNames(kea.SubnetConfig{OptionData: last.OptionData}, notIn(want.OptionData)),
		optionNames(kea.SubnetConfig{Pools: last.Pools}, notIn(inPools)))...)
}

// lostOptions returns the options that the subnet was restored without, on any available server.
func (s *situation) lostOptions() []string {
	if s.firstWithSubnet() == nil {
		return s.desired.Past.LostOptions
	}
	var names []string
	for _, v := range s.available {
		if v.Config != nil && s.desired.Verdict(s.owner, *v.Config) == ownership.Own {
			names = append(names, lostIn(*v.Config)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// optionNames names the selected options of a subnet and its pools.
func optionNames(s kea.SubnetConfig, selected func(kea.OptionData) bool) []string {
	var names []string
	add := func(options []kea.OptionData, suffix string) {
		for _, o := range options {
			if selected(o) {
				names = append(names, kea.OptionName(o)+suffix)
			}
		}
	}
	add(s.OptionData, "")
	for _, p := range s.Pools {
		add(p.OptionData, " of a pool")
	}
	return names
}

func among(options []kea.OptionData) func(kea.OptionData) bool {
	return func(o kea.OptionData) bool {
		return slices.ContainsFunc(options, func(other kea.OptionData) bool { return reflect.DeepEqual(o, other) })
	}
}
