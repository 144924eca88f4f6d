// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
)

// maxContent limits the reservations and the leases that are read for one subnet to the size of a
// /16.
const maxContent = 1 << 16

// ReservationsIn returns the host reservations with a subnet ID, from memory and from any
// hosts-database (reservation-get-all). The subnet must exist.
func (c *Client) ReservationsIn(ctx context.Context, subnetID uint32) ([]Reservation, error) {
	return c.hosts(ctx, "reservation-get-all", map[string]any{memberSubnetID: subnetID}, maxContent)
}

// LeasesIn returns the leases with a subnet ID, in any state (lease4-get-all).
func (c *Client) LeasesIn(ctx context.Context, subnetID uint32) ([]Lease, error) {
	list, err := c.leases(ctx, "lease4-get-all", map[string]any{"subnets": []uint32{subnetID}}, maxContent, nil, nil)
	if err != nil {
		return nil, err
	}
	return list.parsed, errors.Join(list.unreadable...)
}
