// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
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
