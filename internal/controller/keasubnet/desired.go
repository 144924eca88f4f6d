// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// desiredOf returns the desired state of a resource, with its history.
func desiredOf(mg lifecycle.Resource) (decide.Desired, error) {
	desired, err := DesiredSubnet(mg)
	desired.LostOptions, desired.History = lostOptionsOf(mg), lifecycle.HistoryOf(mg, creationStateOf(mg))
	desired.SettingsInKea = mg.GetAnnotations()[v1alpha1.AnnotationKeySettingsInKea]
	return desired, err
}

// noteSettingsInKea updates the annotation that names the settings that the spec omits.
func noteSettingsInKea(mg lifecycle.Resource, p decide.Plan) {
	switch {
	case p.Observed == nil || p.Foreign || lifecycle.ObserveOnly(mg):
	case len(p.Unmanaged) == 0:
		meta.RemoveAnnotations(mg, v1alpha1.AnnotationKeySettingsInKea)
	default:
		meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeySettingsInKea: kea.Printable(strings.Join(p.Unmanaged, ", "), kea.MaxMessage/2)})
	}
}

// DesiredSubnet returns the subnet that a resource specifies, with its last observation but without
// the rights of the resource. It returns an error for a spec that the API server rejects.
func DesiredSubnet(mg lifecycle.Resource) (decide.Desired, error) {
	p, last := specOf(mg), statusOf(mg)
	desired := decide.Desired{Resource: lifecycle.Name(mg), ID: convert.SubnetID(p.SubnetID), SharedNetwork: p.SharedNetworkName}
	var err error
	if desired.Prefix, err = prefixOf(mg); err != nil {
		return desired, err
	}
	desired.Last.ID, desired.Last.SharedNetwork = convert.SubnetID(last.SubnetID), last.SharedNetworkName
	desired.Last.Prefix, _ = netip.ParsePrefix(last.Subnet)
	desired.LastConfig, desired.LastOpaque = SubnetFromStatus(last), lastOpaque(last)
	desired.LastInherited, desired.LastMarked = last.InheritedFields, last.Marked
	for _, text := range last.OverlappingSubnets {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			desired.LastOverlaps = append(desired.LastOverlaps, prefix)
		}
	}
	desired.Want, desired.Manages, err = SubnetSpec(p)
	return desired, err
}

// prefixOf parses spec.forProvider.subnet and clears its host bits.
func prefixOf(mg lifecycle.Resource) (netip.Prefix, error) {
	text, family := *PrefixField(mg), familyOf(mg)
	prefix, err := netip.ParsePrefix(text)
	if err != nil || !family.Has(prefix.Addr()) {
		example := [...]string{kea.DHCPv4: "10.64.3.0/24", kea.DHCPv6: "2001:db8:66::/64"}[family]
		return netip.Prefix{}, fmt.Errorf("spec.forProvider.subnet %q is not an %s prefix: use CIDR notation, such as %s", text, family.Name("IPv4"), example)
	}
	return prefix.Masked(), nil
}

// lastOpaque returns the options in a status whose content Kea does not return.
func lastOpaque(last Status) kea.SubnetConfig {
	out := kea.SubnetConfig{OptionData: opaqueOptions(last.OptionData)}
	for _, p := range last.Pools {
		if options := opaqueOptions(p.OptionData); len(options) > 0 {
			pool := kea.PoolConfig{OptionData: options}
			pool.Range.First, _ = netip.ParseAddr(p.First)
			pool.Range.Last, _ = netip.ParseAddr(p.Last)
			out.Pools = append(out.Pools, pool)
		}
	}
	return out
}

func opaqueOptions(all []v1alpha1.OptionObservation) (out []kea.OptionData) {
	for _, observed := range all {
		if o := convert.OptionOf(v1alpha1.OptionData(observed)); o.Opaque() {
			out = append(out, o)
		}
	}
	return out
}

// lostOptionsOf returns the lost options in the status. If Kea and the provider restart together, the
// status is the only remaining record of them.
func lostOptionsOf(mg lifecycle.Resource) []string {
	if names := statusOf(mg).LostOptions; len(names) > 0 {
		return names
	}
	// Releases without status.atProvider.lostOptions stored the names only in a message with this wording.
	_, rest, _ := strings.Cut(mg.GetCondition(v1alpha1.TypeWarning).Message, "the subnet was restored without ")
	if names, _, found := strings.Cut(rest, ", whose content Kea does not return"); found {
		return strings.Split(names, " and ")
	}
	return nil
}
