// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Version 0.6 and earlier do not store status.atProvider.management. The rules in this file read their statuses,
// and must not change.

// legacyRights derives the rights of a resource from the reason of its Ready condition.
func (s storedReservation) legacyRights() rights {
	if lifecycle.ObserveOnly(s.Resource) {
		return rights{}
	}
	out := rights{restores: s.publishesAddress() || len(s.Status.DelegatedPrefixes) > 0}
	switch s.ready.Reason {
	case "NotAllowed", "AddressDiffers", "MayServeDHCPv4", "MayServeDHCPv6":
		return rights{}
	case "Unavailable", "IgnoredByKea", "AddressConflict", "Refused", "WouldLoseAddress":
		out.overwrites = s.publishesAddress()
	case "Reserved", "Deleting":
		out.deletes = s.publishesAddress() && !s.mayHaveOnlyObserved()
		out.overwrites = out.deletes
	}
	return out
}

// mayHaveOnlyObserved reports whether the status may describe a reservation that the resource never adopted.
func (s storedReservation) mayHaveOnlyObserved() bool {
	if slices.ContainsFunc(s.Status.Servers, isBlockedByReservation) {
		return true
	}
	// An observer is Ready although no server is up to date, because the reservation lacks its marker.
	// The management policies are part of the spec, so the resource may have been an observer.
	allServersDiffer := s.anyServerDiffers() && !s.anyServerUpToDate()
	return allServersDiffer && lifecycle.SpecChanged(s.Resource)
}

// isBlockedByReservation reports whether a server is blocked although it has the subnet.
func isBlockedByReservation(server v1alpha1.ServerObservation) bool {
	return server.State == v1alpha1.ServerStateBlocked && server.SubnetID != nil
}
