// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// ChangeOf describes a change of a reservation for the log.
func (set *Set) ChangeOf(op Operation, resource string, r kea.Reservation, names ...string) Change {
	var addresses []string
	for _, a := range r.Addresses() {
		addresses = append(addresses, a.String())
	}
	return Change{
		Kind:      cmp.Or(ownership.KindOf(set.Family()), "KeaReservation"),
		Resource:  resource,
		Operation: op,
		Servers:   names,
		Address:   strings.Join(addresses, ","),
		Device:    r.Identifier,
	}
}

// DeletionOf describes, for the log, the deletion of a reservation whose resource no longer exists.
// rest is the part of the reservation that stays in Kea, or nil.
func (s *Server) DeletionOf(at kea.Store, resource string, deleted kea.Reservation, rest *kea.Reservation) Change {
	c := s.set.ChangeOf(OperationDelete, resource, deleted, s.Name)
	c.Cause = audit.CauseDeletion
	c.Differences = func(string) []kea.Difference {
		if rest != nil {
			return append(audit.Takeover(deleted.UserContext, rest.UserContext), audit.ReservationDifferences(deleted, *rest)...)
		}
		store := kea.Difference{Field: "store", Observed: audit.Place(at, deleted.SubnetID)}
		return append([]kea.Difference{store}, audit.ReservationDifferences(deleted, kea.Reservation{})...)
	}
	return c
}
