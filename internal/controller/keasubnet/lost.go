// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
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
