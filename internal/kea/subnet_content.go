// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
)

// maxContent is how many reservations and how many leases of one subnet can be read at once: those of a /16.
const maxContent = 1 << 16

// ReservationsIn returns the host reservations under a subnet-id, in memory and in a hosts-database (reservation-get-all). The
// server must have the subnet.
func (c *Client) ReservationsIn(ctx context.Context, subnetID uint32) ([]Reservation, error) {
	return c.hosts(ctx, "reservation-get-all", map[string]any{memberSubnetID: subnetID}, maxContent)
}

// LeasesIn returns the leases under a subnet-id, of any state (lease4-get-all).
func (c *Client) LeasesIn(ctx context.Context, subnetID uint32) ([]Lease, error) {
	list, err := c.leases(ctx, "lease4-get-all", map[string]any{"subnets": []uint32{subnetID}}, maxContent, nil)
	if err != nil {
		return nil, err
	}
	return list.parsed, errors.Join(list.unreadable...)
}
