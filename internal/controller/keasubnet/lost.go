// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// withLossWarning returns the warnings of a plan, preceded by the warning about lost options. That
// warning comes first so that the length limit of the condition cannot cut it off.
func withLossWarning(p decide.Plan) []decide.Warning {
	if len(p.LostOptions) == 0 {
		return p.Warnings
	}
	loss := decide.Warning{Reason: string(v1alpha1.ReasonOptionProblem), Message: lifecycle.LossMessage("subnet", p.LostOptions)}
	return append([]decide.Warning{loss}, p.Warnings...)
}

// lostOptionsOf returns the lost options in the status. If Kea and the provider restart together, the
// status is the only remaining record of them.
func lostOptionsOf(mg *v1alpha1.KeaSubnet) []string {
	if names := mg.Status.AtProvider.LostOptions; len(names) > 0 {
		return names
	}
	// Releases without status.atProvider.lostOptions stored the names only in a message with this wording.
	_, rest, _ := strings.Cut(mg.GetCondition(v1alpha1.TypeWarning).Message, "the subnet was restored without ")
	if names, _, found := strings.Cut(rest, ", whose content Kea does not return"); found {
		return strings.Split(names, " and ")
	}
	return nil
}
