// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A Claim is a subnet that another resource manages, according to the status of that resource.
type Claim struct {
	// Resource is the resource's "namespace/name".
	Resource string
	Subnet   kea.Subnet
	// Marked means that the subnet had the ownership marker of the resource.
	Marked bool
}

// checkClaims keeps a subnet from taking the place of a subnet that another resource has yet to restore.
func checkClaims(s *situation) *finding {
	d := &s.desired
	if d.Claims == nil || d.ObserveOnly || len(s.available) == 0 {
		return nil
	}
	if d.Past.HasClaim && d.Past.Subnet.Prefix == d.Prefix {
		return nil // Two resources with conflicting claims would wait for each other.
	}
	v := s.firstWithSubnet()
	exists := v != nil && v.Config.Prefix == d.Prefix
	if exists {
		if _, marked := ownership.MarkOf(v.Config.UserContext); marked {
			return nil // See checkOwner.
		}
	}
	for _, claim := range d.Claims(kea.Subnet{ID: s.id, Prefix: d.Prefix}) {
		hasLostMarker := claim.Marked && claim.Subnet.Prefix == d.Prefix
		if exists && !hasLostMarker {
			continue
		}
		if f := s.checkClaim(claim); f != nil {
			return f
		}
	}
	return nil
}

// checkClaim returns the finding that a claimed subnet will cause after its restore, or nil.
func (s *situation) checkClaim(claim Claim) *finding {
	wanted := s.desired.Prefix
	owner := s.owner
	owner.Resource = claim.Resource
	name := owner.NameFor(s.owner, KindOf(wanted))
	switch other := claim.Subnet; {
	case other.Prefix == wanted:
		restored := kea.SubnetConfig{ID: other.ID, UserContext: ownership.WithMark(nil, owner, nil)}
		if s.desired.Verdict(s.owner, restored).Allowed() {
			return nil
		}
		return s.ownedBy(s.available[0].Server, restored)
	case other.Prefix.Overlaps(wanted) && !slices.Contains(s.overlaps(), other.Prefix) && !s.isProvenRebuild():
		return s.overlap(fmt.Sprintf("%s manages %s, which overlaps with %s", name, s.name(other), wanted))
	case other.ID == s.id:
		return &finding{IDInUse, fmt.Sprintf("%s manages subnet-id %d: set another spec.forProvider.subnetId", name, s.id)}
	default:
		return nil
	}
}
