// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// past is what the status and the annotations of a resource show about its earlier reconciles.
type past struct {
	decide.Past

	common   lifecycle.Past
	obstacle decide.Obstacle
}

// pastOf derives the past of a resource. No other code draws conclusions from a stored reason.
func pastOf(mg lifecycle.Resource) (out past) {
	last := statusOf(mg)
	out.obstacle, _ = decide.ObstacleOf(string(lifecycle.ObservedReady(mg).Reason))
	out.common = lifecycle.Past{
		Existed:      last.SubnetID != nil,
		WriteStarted: !meta.GetExternalCreatePending(mg).IsZero(),
		Blocked:      out.obstacle != decide.NoObstacle,
		Denied:       out.obstacle == decide.NoAccess,
	}
	out.Past = decide.Past{
		Managed:       out.common.Existed && wasManaged(mg, last),
		History:       lifecycle.HistoryOf(mg, out.common),
		Subnet:        kea.Subnet{ID: convert.SubnetID(last.SubnetID), SharedNetwork: last.SharedNetworkName},
		Config:        SubnetFromStatus(last),
		Opaque:        lastOpaque(last),
		SettingsInKea: mg.GetAnnotations()[v1alpha1.AnnotationKeySettingsInKea],
		Inherited:     last.InheritedFields,
		LostOptions:   lostOptionsOf(mg),
		Marked:        last.Marked,
	}
	out.Subnet.Prefix, _ = netip.ParsePrefix(last.Subnet)
	for _, text := range last.OverlappingSubnets {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			out.Overlaps = append(out.Overlaps, prefix)
		}
	}
	return out
}

// wasManaged reports whether the resource managed the subnet in its status, rather than only observing it.
func wasManaged(mg lifecycle.Resource, last Status) bool {
	// Replicated is Unknown while the subnet is blocked or belongs to another resource.
	if mg.GetCondition(v1alpha1.TypeReplicated).Status == corev1.ConditionUnknown {
		return false
	}
	if last.Marked {
		return true
	}
	// Before a change of the spec, the management policies may have allowed only Observe.
	onlyObserved := lifecycle.ObserveOnly(mg) || lifecycle.SpecChanged(mg)
	return !onlyObserved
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
