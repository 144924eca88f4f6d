// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"net/netip"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A SubnetChange is the write that a NetworkNamespace causes, and the problems to report.
type SubnetChange struct {
	// Want is the KeaSubnet to write, or nil. Existing is its stored version, or nil if Want is new.
	Want, Existing lifecycle.Resource
	// Overlap and Wrong explain why the network lacks a usable KeaSubnet: another KeaSubnet overlaps with it,
	// or the template does not fit.
	Overlap, Wrong string
	// Warning describes a problem of the existing KeaSubnet.
	Warning string
}

// ChangeOf returns the change for a NetworkNamespace that needs a KeaSubnet in a target. It calls keaLacksSubnet
// only if the change depends on the result. While Kea may have the subnet, the KeaSubnet gets no settings.
func (p SubnetPolicy) ChangeOf(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, around Surroundings, t SubnetTemplates, keaLacksSubnet func() bool) SubnetChange {
	isMissing := func() bool { return !around.Refused && keaLacksSubnet() }
	plan := p.Decide(nn, at, around.Networks, around.Subnets)
	change := SubnetChange{Existing: plan.Existing, Overlap: plan.Overlap}
	var err error
	switch {
	case plan.Existing != nil && FailedToAdopt(nn, plan.Existing, at, around.Subnets) && isMissing():
		change.Want, err = FromTemplate(nn, plan.Existing, at, t)
	case plan.Existing != nil:
		change.Want = UpdatedSubnet(nn, plan.Existing, at, t, p.occupiedPrefixes(nn, at, around.Networks))
		change.Warning = GatewayWarning(nn, plan.Existing, at.Prefix)
	case plan.Replacement != nil:
		change.Want = plan.Replacement
	case plan.Create != "" && isMissing():
		change.Want, err = NewSubnet(nn, plan.Create, at, t)
	case plan.Create != "":
		change.Want = AdoptingSubnet(nn, plan.Create, at)
	}
	if err != nil {
		return SubnetChange{Wrong: err.Error()}
	}
	return change
}

// occupiedPrefixes returns the prefixes of the other networks that overlap a NetworkNamespace's target.
func (p SubnetPolicy) occupiedPrefixes(nn *vitistack.NetworkNamespace, at network.NamespaceTarget, networks []*vitistack.NetworkNamespace) (out []netip.Prefix) {
	for _, other := range networks {
		if other.Namespace == nn.Namespace && other.Name == nn.Name {
			continue
		}
		target, _, _ := p.TargetIn(p.Family, other)
		if target.Config == at.Config && target.Prefix.Overlaps(at.Prefix) {
			out = append(out, target.Prefix)
		}
	}
	return out
}
