// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"net/netip"
	"slices"
	"strconv"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A RecordedReservation is a reservation that a resource restores from its status. After a restart of Kea, the
// status can be the only evidence that a subnet is in use.
type RecordedReservation struct {
	// Resource is the resource's "namespace/name".
	Resource string
	// Subnet has no prefix if Kea cannot list its subnets.
	Subnet    kea.Subnet
	Device    kea.Identifier
	Addresses []netip.Addr
	Options   []kea.OptionData
	// Deleted means that the resource is being deleted.
	Deleted bool
}

// IsIn reports whether the reservation can be restored in a subnet. The ID does not suffice, because an ID outlives
// a narrowing and can be reused.
func (r RecordedReservation) IsIn(subnet kea.Subnet) bool {
	if r.Subnet.ID != subnet.ID {
		return false
	}
	if len(r.Addresses) > 0 {
		return slices.ContainsFunc(r.Addresses, subnet.Prefix.Contains)
	}
	last := r.Subnet.Prefix
	if !last.IsValid() {
		return true
	}
	return subnet.Prefix.Contains(last.Addr()) && last.Bits() >= subnet.Prefix.Bits()
}

// A ReservationFinder returns the recorded reservations in a subnet on the servers of a provider configuration. It
// reads only caches, and returns an error while the result is unknown.
type ReservationFinder func(context.Context, connection.Ref, kea.Subnet) ([]RecordedReservation, error)

// RecordedReservationsTopic enqueues the resources that wait for the recorded reservations under a subnet ID. No
// change in Kea has this topic.
func RecordedReservationsTopic(subnetID uint32) mirror.Topic {
	return mirror.Topic("recorded reservations in " + strconv.FormatUint(uint64(subnetID), 10))
}
