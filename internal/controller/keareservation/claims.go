// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// claimsOfOthers returns [decide.Others.Claims] for a resource.
func (s environment) claimsOfOthers(mg *Reservation, scope lifecycle.Scope) func(kea.Identifier) []decide.Claim {
	return func(id kea.Identifier) (claims []decide.Claim) {
		rivals := s.RivalsOf(s.kind, mg.Resource)
		device := mirror.DeviceTopic(id)
		for _, r := range slices.Concat(s.All.With(device), s.All.With(device.Linked())) {
			if !rivals.HasClaim(r) {
				continue
			}
			other := Parse(r)
			prefix, _ := netip.ParsePrefix(other.Status.Subnet)
			if !scope.MayUse(r, prefix) {
				continue
			}
			claims = append(claims, decide.Claim{
				Resource:  lifecycle.Name(r),
				Subnet:    kea.Subnet{ID: convert.SubnetID(other.Status.SubnetID), Prefix: prefix},
				Device:    other.Device,
				Addresses: other.Status.Addresses,
			})
		}
		// The order of the cache varies, and the message must not.
		slices.SortFunc(claims, func(a, b decide.Claim) int { return strings.Compare(a.Resource, b.Resource) })
		return claims
	}
}

// claimedBy returns the topics of the resources that may wait for a resource's claim.
func claimedBy(mg *Reservation) []mirror.Topic {
	if !lifecycle.Manages(mg.Resource, mg.Status.Management) || !lifecycle.MayRestore(mg.Resource) {
		return nil
	}
	device := externalKeyOf(mg)
	topics := []mirror.Topic{device, device.Linked()}
	if mac := mg.Device.EmbeddedMAC(); !mac.IsZero() {
		topics = append(topics, mirror.DeviceTopic(mac))
	}
	return topics
}
