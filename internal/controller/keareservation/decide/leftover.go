// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// When Kea restarts, its configuration file can bring back reservations that the provider has deleted. They
// have no ownership marker, unless config-write has saved them. The provider never deletes them again, because
// a machine may need them. This file contains the messages for a resource that such a reservation blocks.

// isOrphan reports whether the marker of a reservation names a resource of this cluster that no longer exists.
func (s *situation) isOrphan(r *kea.Reservation) bool {
	owner, _ := ownership.OwnerOf(r)
	if owner.Resource == "" || IsHeld(r) || s.desired.Others.Exists == nil {
		return false
	}
	if owner.Cluster != s.owner.Cluster || owner.Kind != s.owner.Kind {
		return false
	}
	return !s.desired.Others.Exists(owner.Resource, r.Identifier)
}

// belongsTo returns a phrase about the owner of a marked reservation, such as "belongs to KeaReservation a/b".
func (s *situation) belongsTo(r *kea.Reservation) string {
	owner, _ := ownership.OwnerOf(r)
	name := owner.NameFor(s.owner, "KeaReservation")
	if s.isOrphan(r) {
		return "is an orphan of the deleted " + name
	}
	return "belongs to " + name + heldUntil(r, s.owner)
}

// placeOf returns the store in which the server has a reservation that is in the way.
func (s serverViews) placeOf(r *kea.Reservation) kea.OperationTarget {
	isSame := func(other kea.Reservation) bool {
		return other.SubnetID == r.SubnetID && other.Identifier == r.Identifier
	}
	for _, v := range []*View{s.primary, s.copy} {
		if v != nil && (v.Host == r || slices.ContainsFunc(v.Holders, isSame)) {
			return v.Store.Place
		}
	}
	return s.primary.Store.Place
}

// orphanRemedy returns the command that removes an orphan.
func (s *situation) orphanRemedy(server serverViews, r *kea.Reservation) string {
	remedy := "if the orphan is obsolete, "
	if server.placeOf(r) == kea.TargetMemory {
		remedy += "delete any copy that config-write has saved in Kea's configuration file, and "
	}
	return remedy + s.deletionRemedy(server, r)
}

// deletionRemedy ends a message with the command that deletes a reservation.
func (s *situation) deletionRemedy(server serverViews, r *kea.Reservation) string {
	command := kea.DeleteReservationCommand(s.desired.Family, server.placeOf(r), r)
	return fmt.Sprintf("delete the reservation on server %s: %s", ServerLabel(s.desired.Family, server.name()), command.Shell())
}

// fileRemedy returns the remedy for an address that an unmarked reservation in Kea's memory has.
func (s *situation) fileRemedy(server serverViews, r *kea.Reservation) string {
	return "that reservation has no owner, and probably comes from Kea's configuration file: " +
		"choose " + s.desired.names().AnotherAddress + "; " +
		"if the reservation is obsolete, remove it from the file, and " + s.deletionRemedy(server, r)
}
