// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// setWarnings sets or removes the Warning condition.
func setWarnings(mg *v1alpha1.KeaSubnet, p decide.Plan) {
	var reason xpv2.ConditionReason
	var messages []string
	// The warnings about another owner's subnet would disclose its settings.
	if p.State != decide.OwnedByAnother && p.State != decide.NotAllowed && len(p.Warnings) > 0 {
		reason = xpv2.ConditionReason(p.Warnings[0].Reason)
		for _, w := range p.Warnings {
			messages = append(messages, w.Message)
		}
	}
	lifecycle.SetWarnings(mg, reason, messages)
}

// ineffective returns the reason why a subnet that Kea has does not work, or "". An obstacle to
// writing the subnet takes precedence.
func ineffective(p decide.Plan) string {
	unblocked := p.State == decide.Served || p.State == decide.Pending || p.State == decide.AwaitingServer
	if unblocked && len(p.Warnings) > 0 && p.Warnings[0].Ineffective {
		return p.Warnings[0].Message
	}
	return ""
}

// withLossWarning returns the warnings of a plan, preceded by the warning about lost options. That
// warning comes first so that the length limit of the condition cannot cut it off.
func withLossWarning(p decide.Plan) []decide.Warning {
	if len(p.LostOptions) == 0 {
		return p.Warnings
	}
	loss := decide.Warning{Reason: string(v1alpha1.ReasonOptionProblem), Message: lifecycle.LossMessage(lifecycle.Subnet, p.LostOptions)}
	return append([]decide.Warning{loss}, p.Warnings...)
}
