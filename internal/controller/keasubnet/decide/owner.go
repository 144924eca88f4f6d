// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Verdict decides whether the resource, whose marker is owner, may manage an existing subnet.
func (desired Desired) Verdict(owner ownership.Owner, existing kea.SubnetConfig) ownership.Verdict {
	c := ownership.Claimant{
		Owner:      owner,
		Grant:      desired.Grant,
		Adopt:      desired.Adopt,
		Protected:  desired.Protected,
		Managed:    desired.Past.Managed,
		CreateOnly: desired.CreateOnly,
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

// ownsOne reports whether the subnet on any available server has the resource's own marker.
func (desired Desired) ownsOne(views []View, owner ownership.Owner) bool {
	return slices.ContainsFunc(views, func(v View) bool {
		return v.Config != nil && desired.Verdict(owner, *v.Config) == ownership.Own
	})
}

// hasForeignSubnet reports whether a server has a subnet that the resource may not manage.
func (s *situation) hasForeignSubnet(v *View) bool {
	return v.Config != nil && !s.desired.Verdict(s.owner, *v.Config).Allowed()
}

// checkOwner finds an existing subnet that the resource may not manage. Observing it is allowed.
func checkOwner(s *situation) *finding {
	if s.desired.ObserveOnly {
		return nil
	}
	for _, v := range s.available {
		if !s.hasForeignSubnet(v) {
			continue
		}
		if _, marked := ownership.MarkOf(v.Config.UserContext); marked {
			return s.ownedBy(v.Server, *v.Config)
		}
		if s.desired.Verdict(s.owner, *v.Config) == ownership.AdoptionDenied {
			return &finding{NotAllowed, fmt.Sprintf("the subnet already exists on server %s, and this namespace may not adopt it", v.Server)}
		}
	}
	return nil
}

// checkExisting finds an unmarked subnet that the resource has not asked to adopt. Unreachable servers count too,
// because a marker on another server would make their subnet the resource's own.
func checkExisting(s *situation) *finding {
	prefix := s.desired.Prefix
	for _, v := range s.available {
		if v.Config != nil && s.desired.Verdict(s.owner, *v.Config) == ownership.AlreadyExists {
			problem := fmt.Sprintf("server %s already has %s, which belongs to no resource", v.Server, v.Config.Prefix)
			return &finding{AlreadyExists, ownership.AdoptionMessage(problem, "subnet", prefix.String(), s.adoptionChanges(v))}
		}
	}
	if !s.desired.CreateOnly || s.desired.Past.Managed {
		return nil
	}
	for _, v := range s.views {
		if !s.lacksSubnet(v) && !s.wasOwn(v) {
			return &finding{AwaitingServer, fmt.Sprintf("server %s already has %s, and cannot be reached to read the subnet's owner: "+
				"make the server reachable, or remove it from %s", v.Server, prefix, findings.ServersSetting(kea.FamilyOf(prefix.Addr())))}
		}
	}
	return nil
}

// adoptionChanges returns the changes that adopting a server's subnet would make. A tenant may not read the
// user-context of a subnet that it does not manage, including its comment.
func (s *situation) adoptionChanges(v *View) []kea.Difference {
	step, _ := stepOf(v, s.wants[v.Server], s.desired, s.network)
	return slices.DeleteFunc(FieldDifferences(step), func(d kea.Difference) bool {
		isContext := strings.HasSuffix(d.Field, kea.MemberComment) || strings.HasSuffix(d.Field, kea.MemberHAServer)
		return isContext && s.desired.Grant.Limited
	})
}

// wasOwn reports whether the last known marker on a server names the resource or a predecessor.
func (s *situation) wasOwn(v View) bool {
	lastRead := kea.SubnetConfig{ID: s.id, UserContext: ownership.WithMark(nil, v.LastOwner, nil)}
	return s.desired.Verdict(s.owner, lastRead) == ownership.Own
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
