// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// The parts of the message about lost options. reportedLosses depends on them.
const (
	lossPrefix    = "the subnet was restored without "
	lossSeparator = " and "
	lossSuffix    = ", whose content Kea does not return"
)

// lossMessage returns the warning about options that a subnet was restored without.
func lossMessage(names []string) string {
	return lossPrefix + strings.Join(names, lossSeparator) + lossSuffix +
		": set the data in spec.forProvider.optionData, or list the option there with neverSend: true if clients do not need it"
}

// withLossWarning returns the warnings of a plan, preceded by the warning about lost options. That
// warning comes first so that the length limit of the condition cannot cut it off.
func withLossWarning(p subnet.Plan) []subnet.Warning {
	if len(p.LostOptions) == 0 {
		return p.Warnings
	}
	loss := subnet.Warning{Reason: string(v1alpha1.ReasonOptionProblem), Message: lossMessage(p.LostOptions)}
	return append([]subnet.Warning{loss}, p.Warnings...)
}

// reportedLosses returns the lost options that the Warning condition names. If Kea and the provider
// restart together, the condition is the only remaining record of them.
func reportedLosses(mg *v1alpha1.KeaSubnet) []string {
	_, rest, _ := strings.Cut(mg.GetCondition(v1alpha1.TypeWarning).Message, lossPrefix)
	names, _, found := strings.Cut(rest, lossSuffix)
	if !found {
		return nil
	}
	return strings.Split(names, lossSeparator)
}

// lastOpaque returns the options in a status whose content Kea does not return.
func lastOpaque(last v1alpha1.KeaSubnetObservation) kea.SubnetConfig {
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
