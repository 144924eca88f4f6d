// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// namedByAnother returns [decide.Others.NamesAddress] for a KeaReservation. It considers the resources
// that use the same Kea servers. A resource counts only if it may use the
// subnet; otherwise a tenant could exhaust the pools of another tenant.
func (s environment) namedByAnother(mg *Reservation, scope lifecycle.Scope) func(netip.Prefix, netip.Addr) bool {
	return func(subnet netip.Prefix, address netip.Addr) bool {
		return slices.ContainsFunc(s.with(mirror.AddressTopic(address)), func(other *Reservation) bool {
			if lifecycle.Name(other) == lifecycle.Name(mg) || !namesAddress(other, scope, subnet, address) {
				return false
			}
			return s.sharesServers(connection.RefOf(mg.Resource), other)
		})
	}
}

// namesAddress reports whether a resource may use a subnet, and has one of its addresses in the status or the spec.
func namesAddress(mg *Reservation, scope lifecycle.Scope, subnet netip.Prefix, address netip.Addr) bool {
	hasAddress := slices.Contains(mg.Status.Addresses, address) || slices.Contains(mg.Addresses, address)
	return hasAddress && scope.MayUse(mg.Resource, subnet)
}

// sharesServers reports whether a resource uses any Kea server of a provider configuration.
func (s environment) sharesServers(ref connection.Ref, mg *Reservation) bool {
	return slices.Contains(s.Sets.Sharing(ref), connection.RefOf(mg.Resource))
}

// publishedByAnother returns [decide.Others.PublishedBy] for a resource. It considers the resources
// that use the same Kea servers and may use the subnet. The ownership rules apply to resources of the
// same device instead.
func (s environment) publishedByAnother(mg *Reservation, scope lifecycle.Scope) func(kea.Subnet, netip.Addr) string {
	return func(subnet kea.Subnet, address netip.Addr) string {
		var names []string
		topic := mirror.AddressTopic(address)
		for _, other := range s.with(topic) {
			status := &other.Status
			inSubnet := status.Subnet == subnet.Prefix.String() || convert.SubnetID(status.SubnetID) == subnet.ID
			if !inSubnet || externalKeyOf(other) == externalKeyOf(mg) {
				continue
			}
			if !slices.Contains(publishedBy(other), topic) {
				continue
			}
			if s.agreeToShare(mg, other) && apply.AllowsSharing(scope.Servers) {
				continue
			}
			if s.sharesServers(connection.RefOf(mg.Resource), other) && scope.MayUse(other.Resource, subnet.Prefix) {
				names = append(names, lifecycle.Name(other))
			}
		}
		if len(names) == 0 {
			return ""
		}
		return slices.Min(names) // The order of the cache varies, and the message must not.
	}
}

// publishedBy returns the topics of the addresses in the status of a resource, unless the resource
// only observes the reservation or has not adopted it.
func publishedBy(mg *Reservation) []mirror.Topic {
	var out []mirror.Topic
	if last := mg.Past().LastObserved; last != nil {
		for _, a := range last.Addresses() {
			out = append(out, mirror.AddressTopic(a))
		}
	}
	return out
}

// shortageStatus returns status.atProvider.problems.addressShortage, which is nil without a shortage.
func shortageStatus(u allocation.Usage) *v1alpha1.AddressShortage {
	if u.Total == 0 {
		return nil
	}
	return &v1alpha1.AddressShortage{Reserved: int64(u.Reserved), Leased: int64(u.Leased)} //nolint:gosec // An IPv4 subnet has at most 2^32 addresses.
}

// shortageOf is the inverse of shortageStatus.
func shortageOf(s *v1alpha1.AddressShortage) allocation.Usage {
	if s == nil {
		return allocation.Usage{}
	}
	u := allocation.Usage{Reserved: uint64(s.Reserved), Leased: uint64(s.Leased)} //nolint:gosec // The counts come from shortageStatus.
	u.Total = u.Reserved + u.Leased
	return u
}
