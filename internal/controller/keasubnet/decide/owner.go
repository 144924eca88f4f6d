// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Verdict decides whether the resource, whose marker is owner, may manage an existing subnet.
func (desired Desired) Verdict(owner ownership.Owner, existing kea.SubnetConfig) ownership.Verdict {
	c := ownership.Claimant{
		Owner:     owner,
		Grant:     desired.Grant,
		Adopt:     desired.Adopt,
		Protected: desired.Protected,
		Managed:   desired.Past.Managed,
	}
	c.Takeover, _ = desired.Grant.Allows(desired.Prefix)
	inMarker, _ := ownership.MarkOf(existing.UserContext)
	if desired.inherits(c, inMarker, existing.ID) {
		c.Grant.Inherits = []string{inMarker.Resource}
	}
	return c.Decide(existing.UserContext)
}

// inherits reports whether the owner in a marker has left its subnet to the claimant. Inheriting from another
// namespace needs the adoption policy Any.
func (desired Desired) inherits(c ownership.Claimant, inMarker ownership.Owner, subnetID uint32) bool {
	if inMarker.Resource == "" || !c.Grant.SameCluster(inMarker, c.Owner) {
		return false
	}
	if c.Grant.SameNamespace(inMarker, c.Owner) {
		return desired.SiblingIsGone != nil && desired.SiblingIsGone(inMarker.Resource)
	}
	if c.Takeover != ownership.TakeAny {
		return false
	}
	return desired.ForeignOwnerIsDeleted != nil && desired.ForeignOwnerIsDeleted(inMarker.Resource, subnetID)
}

// foreign returns the first available server whose subnet the resource may not manage, or nil.
func (s *situation) foreign() *View {
	i := slices.IndexFunc(s.available, func(v *View) bool {
		return v.Config != nil && !s.desired.Verdict(s.owner, *v.Config).Allowed()
	})
	if i < 0 {
		return nil
	}
	return s.available[i]
}

// checkOwner finds an existing subnet that the resource may not manage. Observing it is allowed.
func checkOwner(s *situation) *finding {
	v := s.foreign()
	if v == nil || s.desired.ObserveOnly {
		return nil
	}
	if _, marked := ownership.MarkOf(v.Config.UserContext); !marked {
		return &finding{NotAllowed, fmt.Sprintf("the subnet already exists on server %s, and this namespace may not adopt it", v.Server)}
	}
	return s.ownedBy(v.Server, *v.Config)
}

// ownedBy returns the finding for a subnet with the ownership marker of another resource.
func (s *situation) ownedBy(server string, existing kea.SubnetConfig) *finding {
	owner, _ := ownership.MarkOf(existing.UserContext)
	var remedy string
	switch s.desired.Verdict(s.owner, existing) {
	case ownership.OwnedBySibling:
		remedy = fmt.Sprintf("if this %s replaces that one, delete the old one; the subnet stays in Kea and this %[1]s inherits it",
			KindOf(s.desired.Prefix))
	case ownership.OwnedByAnother:
		remedy = `choose another prefix, or set kea.crossplane.io/adopt: "true" here and remove it from the other resource to take the subnet over; in a rebuilt cluster, set formerClusterUIDs in the ClusterProviderConfig instead`
	default:
		remedy = "this namespace may not take it over" + owner.RebuildHint(s.owner) +
			"; choose another prefix, or ask the administrator of the provider configuration to allow it in spec.access with adopt: Any"
	}
	return &finding{OwnedByAnother, fmt.Sprintf("the subnet on server %s belongs to %s: %s",
		server, owner.NameFor(s.owner, KindOf(s.desired.Prefix)), remedy)}
}

// retained returns the fields that only a predecessor has managed. base is the observed subnet.
func (s *situation) retained(base kea.SubnetConfig) []string {
	history := s.desired.Past.History
	for _, v := range s.available {
		if v.Config != nil {
			history = history.Observing(v.Config.UserContext, s.owner)
		}
	}
	if len(history.Retained) == 0 {
		return nil
	}
	want := merged(base, s.id, s.desired, s.owner, nil)
	return history.RetainedBeside(ownership.ManagedIn(want.UserContext))
}

// keepsMarker reports whether the marker on a server stays as it is, even if it is missing or out of
// date. That is the case for an observed subnet, and for a subnet that cannot be written without
// erasing an opaque option.
func (s *situation) keepsMarker(v *View, want kea.SubnetConfig) bool {
	if v.Config == nil {
		return false
	}
	if s.desired.ObserveOnly {
		return true
	}
	wouldErase := opaque(want, s.desired)
	if len(wouldErase) == 0 {
		return false
	}
	// If the spec sets another opaque option, only the marker can tell whether Kea has its content.
	opaqueInKea := opaque(*v.Config, Desired{})
	if len(wouldErase) != len(opaqueInKea) {
		return false
	}
	return s.desired.Verdict(s.owner, *v.Config) != ownership.TakenOver
}
