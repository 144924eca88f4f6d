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

// desiredOf returns the subnet that a resource specifies, with its past but without its rights. It returns an
// error for a spec that the API server rejects.
func desiredOf(mg lifecycle.Resource) (desired decide.Desired, err error) {
	p := specOf(mg)
	past := pastWithConfig(mg)
	desired = decide.Desired{
		Resource:      lifecycle.Name(mg),
		ID:            convert.SubnetID(p.SubnetID),
		SharedNetwork: p.SharedNetworkName,
		Past:          past.PastForPlan,
		Generation:    lifecycle.GenerationOf(mg, past.common),
	}
	if desired.Prefix, err = prefixOf(mg); err != nil {
		return desired, err
	}
	desired.Want, desired.Manages, err = SubnetSpec(p)
	return desired, err
}

// noteSettingsInKea updates the annotation that names the settings that the spec omits.
func noteSettingsInKea(mg lifecycle.Resource, p decide.Plan) {
	if p.Observed == nil || p.Foreign || lifecycle.ObserveOnly(mg) {
		return
	}
	if len(p.Unmanaged) == 0 {
		meta.RemoveAnnotations(mg, v1alpha1.AnnotationKeySettingsInKea)
		return
	}
	names := kea.PrintableUpTo(strings.Join(p.Unmanaged, ", "), kea.MaxMessage/2)
	meta.AddAnnotations(mg, map[string]string{v1alpha1.AnnotationKeySettingsInKea: names})
}

// prefixOf parses spec.forProvider.subnet and clears its host bits.
func prefixOf(mg lifecycle.Resource) (netip.Prefix, error) {
	text := *PrefixField(mg)
	family := familyOf(mg)
	prefix, err := netip.ParsePrefix(text)
	if err != nil || !family.Has(prefix.Addr()) {
		example := [...]string{kea.DHCPv4: "10.64.3.0/24", kea.DHCPv6: "2001:db8:66::/64"}[family]
		return netip.Prefix{}, fmt.Errorf("spec.forProvider.subnet %q is not an %s prefix: use CIDR notation, such as %s",
			text, family.Name("IPv4"), example)
	}
	return prefix.Masked(), nil
}
