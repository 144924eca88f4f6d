// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A Claim is a reservation that another resource manages, according to the status of that resource.
type Claim struct {
	// Resource is the resource's "namespace/name".
	Resource  string
	Subnet    kea.Subnet
	Device    kea.Identifier
	Addresses []netip.Addr
}

// isIn compares the prefixes if both are known, because a subnet's ID can differ between servers.
func (c Claim) isIn(id uint32, prefix netip.Prefix) bool {
	if c.Subnet.Prefix.IsValid() && prefix.IsValid() {
		return c.Subnet.Prefix == prefix
	}
	return c.Subnet.ID == id
}

// checkClaims keeps a first write from taking the place of a reservation that another resource has yet to restore.
func checkClaims(s *situation) *finding {
	if s.desired.Others.Claims == nil || s.desired.Past.Managed || s.ownsOne() {
		return nil
	}
	for _, c := range s.changes {
		if len(c.steps) == 0 || len(s.opaqueIn(c)) > 0 {
			continue // Several resources can manage a reservation that cannot get an ownership marker.
		}
		for _, claim := range s.claimsOn(c.server) {
			if f := s.checkClaim(c.server, claim); f != nil {
				return f
			}
		}
	}
	return nil
}

// claimsOn returns the claims for all identifiers that the device is known to send to a server.
func (s *situation) claimsOn(server serverViews) []Claim {
	claims := s.desired.Others.Claims(s.desired.Device)
	if server.primary.Machine == nil {
		return claims
	}
	for _, client := range server.primary.Machine.Clients {
		for _, id := range client.Identifiers {
			if id == s.desired.Device {
				continue
			}
			isOfOtherClient := func(c Claim) bool { return c.Device != id }
			claims = append(claims, slices.DeleteFunc(s.desired.Others.Claims(id), isOfOtherClient)...)
		}
	}
	return claims
}

// checkClaim returns the finding that a claimed reservation will cause after its restore, or nil.
func (s *situation) checkClaim(server serverViews, claim Claim) *finding {
	own := server.primary.Subnet
	if claim.Device == s.desired.Device && claim.isIn(own.ID, own.Prefix) {
		host := s.hostOf(claim, own.ID)
		if verdict := s.verdict(host); !verdict.Allowed() {
			return s.ownedBy(server, host, verdict)
		}
		return nil
	}
	machine := server.primary.Machine
	if machine == nil || len(claim.Addresses) == 0 {
		return nil
	}
	i := slices.IndexFunc(machine.Site.Subnets, func(sub selection.Subnet) bool { return claim.isIn(sub.ID, sub.Prefix) })
	if i < 0 {
		return nil
	}
	host := s.hostOf(claim, machine.Site.Subnets[i].ID)
	isClaimed := func(h kea.Reservation) bool { return h.SubnetID == host.SubnetID && h.Identifier == host.Identifier }
	if slices.ContainsFunc(machine.Site.Hosts, isClaimed) {
		return nil // See checkHiding and checkUnused.
	}
	return s.otherReservation(server, host, "")
}

// hostOf returns a claimed reservation with the ownership marker of its resource.
func (s *situation) hostOf(claim Claim, subnetID uint32) *kea.Reservation {
	owner := s.owner
	owner.Resource = claim.Resource
	host := &kea.Reservation{SubnetID: subnetID, Identifier: claim.Device, UserContext: ownership.WithMark(nil, owner, nil)}
	host.SetAddresses(claim.Addresses...)
	return host
}
