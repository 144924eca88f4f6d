// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// namedByAnother returns reservation.Allocation.Named for a KeaReservation. It considers the resources
// that use the same Kea servers. The spec of a resource counts only if the resource may use the
// subnet; otherwise a tenant could exhaust the pools of another tenant.
func (s *shared[T]) namedByAnother(mg T, scope lifecycle.Scope) func(netip.Prefix, netip.Addr) bool {
	return func(subnet netip.Prefix, address netip.Addr) bool {
		return slices.ContainsFunc(s.all.With(mirror.AddressTopic(address)), func(other T) bool {
			names := convert.StatusOf(other).IPAddress == address.String() || convert.SpecOf(other).IPAddress == address.String() && scope.MayUse(other, subnet)
			return names && lifecycle.Name(other) != lifecycle.Name(mg) && slices.Contains(s.sets.Sharing(connection.RefOf(mg)), connection.RefOf(other))
		})
	}
}

// publishedByAnother returns reservation.Desired.PublishedBy for a resource. It considers the resources
// that use the same Kea servers and may use the subnet. The ownership rules apply to resources of the
// same device instead.
func (s *shared[T]) publishedByAnother(mg T, scope lifecycle.Scope) func(kea.Subnet, netip.Addr) string {
	return func(subnet kea.Subnet, address netip.Addr) string {
		var names []string
		topic := mirror.AddressTopic(address)
		for _, other := range s.all.With(topic) {
			p := convert.StatusOf(other)
			inSubnet := p.Subnet == subnet.Prefix.String() || convert.SubnetID(p.SubnetID) == subnet.ID
			if inSubnet && externalKeyOf(other) != externalKeyOf(mg) && slices.Contains(publishedBy(other), topic) &&
				slices.Contains(s.sets.Sharing(connection.RefOf(mg)), connection.RefOf(other)) && scope.MayUse(other, subnet.Prefix) {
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
func publishedBy(mg lifecycle.Resource) []mirror.Topic {
	var out []mirror.Topic
	if last := lastObservedOf(mg); last != nil {
		for _, a := range last.Addresses() {
			out = append(out, mirror.AddressTopic(a))
		}
	}
	return out
}
