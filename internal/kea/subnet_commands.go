// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
)

// SubnetConfig reads a subnet's configuration (subnet4-get). The result contains no inherited
// settings, except the Defaults that Kea copies into the subnet. It returns ErrNotFound if the
// subnet does not exist.
func (c *Client) SubnetConfig(ctx context.Context, subnetID uint32) (SubnetConfig, error) {
	const command = "subnet4-get"
	var answer struct {
		Subnets  []SubnetConfig `json:"subnet4"`
		Subnets6 []SubnetConfig `json:"subnet6"`
	}
	r := request{Command: command, Arguments: bySubnetID(subnetID), limit: objectAnswer, values: maxSubnetValues}
	err := c.run(ctx, r, &answer)
	if err != nil {
		return SubnetConfig{}, err
	}
	answer.Subnets = append(answer.Subnets, answer.Subnets6...)
	if len(answer.Subnets) != 1 || answer.Subnets[0].ID != subnetID || !answer.Subnets[0].Prefix.IsValid() {
		return SubnetConfig{}, shapeError(c.family.Name(command), errors.New("the subnet is not there"))
	}
	return answer.Subnets[0], nil
}

func bySubnetID(id uint32) map[string]any { return map[string]any{"id": id} }

// AddSubnet adds a subnet outside any shared network (subnet4-add). It returns a *RejectedError if
// the ID or the prefix is in use. Kea accepts overlapping subnets, and serves clients from the
// subnet with the lower ID. A restart or reload loses the subnet unless WriteConfig has saved it.
//
// After any error from a method that changes subnets, read the subnet again. While its lease
// database is unavailable, Kea executes the command but answers with a refusal (contract suite,
// SubnetWithoutLeases).
func (c *Client) AddSubnet(ctx context.Context, s SubnetConfig) error {
	return c.writeSubnet(ctx, "subnet4-add", s)
}

// UpdateSubnet replaces the configuration of the subnet with the same ID (subnet4-update). Settings
// that s omits are erased. Host reservations, leases and the membership in a shared network are
// kept. It returns ErrNotFound if the subnet does not exist.
//
// subnet4-delta-add and subnet4-delta-del are no alternative: they erase the content of every
// opaque option, whatever they change.
func (c *Client) UpdateSubnet(ctx context.Context, s SubnetConfig) error {
	err := c.writeSubnet(ctx, "subnet4-update", s)
	if rejected, ok := errors.AsType[*RejectedError](err); ok && strings.HasPrefix(rejected.Text, noSuchSubnet) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// noSuchSubnet begins Kea's answer to the update of a missing subnet. The result code is the same
// as for any other refusal (contract suite, UpdateSubnet).
const noSuchSubnet = "Can't find subnet"

func (c *Client) writeSubnet(ctx context.Context, command string, s SubnetConfig) error {
	err := c.run(ctx, request{
		Command:   command,
		Arguments: map[string]any{c.family.Name("subnet4"): []SubnetConfig{s.AsKept()}},
		effect:    once,
	}, nil)
	options := s.OptionData
	for _, pool := range s.Pools {
		options = slices.Concat(options, pool.OptionData)
	}
	hideCredentials(err, options)
	return withOptionName(err, options)
}

// DeleteSubnet deletes a subnet and its host reservations in memory, even if the subnet is in use
// (subnet4-del). Leases and reservations in a database remain, and belong to the next subnet with
// the same ID. It returns ErrNotFound if the subnet does not exist.
func (c *Client) DeleteSubnet(ctx context.Context, subnetID uint32) error {
	return c.run(ctx, request{Command: "subnet4-del", Arguments: bySubnetID(subnetID), effect: once}, nil)
}

// AddToSharedNetwork adds a subnet to a shared network (network4-subnet-add). It returns
// ErrNotFound if either does not exist, and a *RejectedError if the subnet is already in this or
// another shared network.
func (c *Client) AddToSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-add", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

// RemoveFromSharedNetwork removes a subnet from a shared network (network4-subnet-del). It returns
// ErrNotFound if the subnet is not a member.
func (c *Client) RemoveFromSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-del", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

func inNetwork(name string, subnetID uint32) map[string]any {
	return map[string]any{memberName: name, "id": subnetID}
}

// TemporaryNetwork is the name of the shared network that AddSubnets creates and deletes. If it
// exists at any other time, the provider exited during AddSubnets, and clients of one member can
// get addresses of another member. Call DissolveTemporaryNetwork in that case.
const TemporaryNetwork = "provider-kea-temporary"

// pauseOrigin is the origin-id under which AddSubnets disables DHCP. Kea tracks each origin
// separately, so neither dhcp-enable nor the max-period timer lifts an administrator's
// dhcp-disable. The range from 2000 to 2999 is the only one that a reload clears and that status-get
// shows. High-availability partners use it from 2000 upwards (TestPauseKeepsDHCPDisabled).
const pauseOrigin = 2999

// AddSubnets adds many subnets with one command, as members of a temporary shared network that it
// then dissolves. Kea recounts all subnets and leases after each command, so 1,000 subnets take 8.5
// s individually but 0.2 s this way. DHCP is paused meanwhile, because the members would share
// their addresses. Kea ends the pause itself if the provider exits. An administrator's dhcp-disable
// stays in effect.
//
// After a *RejectedError, some of the subnets may exist. An invalid subnet makes Kea refuse all of
// them. An ID or prefix that is in use makes Kea skip the subnets with higher IDs. Once DHCP is
// paused, canceling ctx interrupts only the running command, not the cleanup.
func (c *Client) AddSubnets(ctx context.Context, subnets []SubnetConfig) error {
	members := make([]SubnetConfig, 0, len(subnets))
	for _, s := range subnets {
		members = append(members, s.AsKept())
	}
	network := map[string]any{memberName: TemporaryNetwork, c.family.Name("subnet4"): members}
	add := request{Command: "network4-add", Arguments: map[string]any{"shared-networks": []any{network}}, effect: once}
	period := int(math.Ceil((2 * c.timeout).Seconds())) // The pause covers two commands.
	disable := request{Command: "dhcp-disable", Arguments: map[string]int{"max-period": period, "origin-id": pauseOrigin}, effect: once}
	enable := request{Command: "dhcp-enable", Arguments: map[string]int{"origin-id": pauseOrigin}}
	return c.admitted(ctx, disable, func() error {
		defer c.dissolved.Store(false)
		// Clean up even if the caller has given up, or if a command may not have arrived.
		cleanupCtx := context.WithoutCancel(ctx)
		err := c.send(ctx, disable, nil)
		if err == nil {
			err = c.send(ctx, add, nil)
			if dissolveErr := c.send(cleanupCtx, dissolve, nil); !errors.Is(dissolveErr, ErrNotFound) {
				err = errors.Join(err, dissolveErr)
			}
		}
		if enableErr := c.send(cleanupCtx, enable, nil); enableErr != nil {
			err = errors.Join(err, fmt.Errorf("DHCP may be disabled for up to %d s: %w", period, enableErr))
		}
		return err
	})
}

// dissolve deletes the temporary network and keeps its members. Deleting the members could delete
// other subnets with the same IDs.
var dissolve = request{
	Command:   "network4-del",
	Arguments: map[string]string{memberName: TemporaryNetwork, "subnets-action": "keep"},
	effect:    once,
}

// DissolveTemporaryNetwork deletes the TemporaryNetwork and keeps its members as plain subnets
// (network4-del). It returns ErrNotFound if the network does not exist.
func (c *Client) DissolveTemporaryNetwork(ctx context.Context) error {
	return c.run(ctx, dissolve, nil)
}

// clearDissolvedNetwork corrects a list of subnets. kea-dhcp6 keeps listing the name of a deleted shared
// network for its former members (TestContractDHCPv6, Subnets).
func (c *Client) clearDissolvedNetwork(ctx context.Context, listed []Subnet) error {
	isMember := func(s Subnet) bool { return s.SharedNetwork == TemporaryNetwork }
	if c.family != DHCPv6 || !slices.ContainsFunc(listed, isMember) {
		return nil
	}
	if !c.dissolved.Load() {
		if _, err := c.SharedNetwork(ctx, TemporaryNetwork); !errors.Is(err, ErrNotFound) {
			return err
		}
		c.dissolved.Store(true)
	}
	for i := range listed {
		if isMember(listed[i]) {
			listed[i].SharedNetwork = ""
		}
	}
	return nil
}

// maxContent limits the reservations and the leases that are read for one subnet to the size of a
// /16.
const maxContent = 1 << 16

// ReservationsIn returns the host reservations with a subnet ID, from memory and from any
// hosts-database (reservation-get-all). The subnet must exist.
func (c *Client) ReservationsIn(ctx context.Context, subnetID uint32) ([]Reservation, error) {
	return c.hosts(ctx, "reservation-get-all", map[string]any{memberSubnetID: subnetID}, maxContent)
}

// LeasesIn returns the leases with a subnet ID, in any state (lease4-get-all). They include the leases
// of delegated prefixes.
func (c *Client) LeasesIn(ctx context.Context, subnetID uint32) ([]Lease, error) {
	list, err := c.leases(ctx, "lease4-get-all", map[string]any{"subnets": []uint32{subnetID}}, maxContent, nil, nil)
	if err != nil {
		return nil, err
	}
	return list.parsed, errors.Join(list.unreadable...)
}
