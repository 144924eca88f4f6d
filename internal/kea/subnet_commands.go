// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
)

// SubnetConfig reads the configuration of a subnet (subnet4-get). What it inherits is not in it, but for what Kea copies.
// ErrNotFound if there is no such subnet.
func (c *Client) SubnetConfig(ctx context.Context, subnetID uint32) (SubnetConfig, error) {
	const command = "subnet4-get"
	var answer struct {
		Subnets []SubnetConfig `json:"subnet4"`
	}
	err := c.run(ctx, request{Command: command, Arguments: bySubnetID(subnetID), limit: subnetAnswer}, &answer)
	if err != nil {
		return SubnetConfig{}, err
	}
	if len(answer.Subnets) != 1 || answer.Subnets[0].ID != subnetID || !answer.Subnets[0].Prefix.IsValid() {
		return SubnetConfig{}, shapeError(command, errors.New("the subnet is not there"))
	}
	return answer.Subnets[0], nil
}

func bySubnetID(id uint32) map[string]any { return map[string]any{"id": id} }

// AddSubnet adds a subnet (subnet4-add), which is in no shared network then. A *RejectedError if its id or its prefix is
// in use. Kea takes one that overlaps with another, and serves clients by the one with the lower id. The subnet is lost on
// restart and reload unless it is written to the file: see WriteConfig.
//
// After any error from this method or the other methods that change subnets, read the subnet again.
// While its lease database is unavailable, Kea executes the command but answers with a refusal
// (contract suite, SubnetWithoutLeases).
func (c *Client) AddSubnet(ctx context.Context, s SubnetConfig) error {
	return c.writeSubnet(ctx, "subnet4-add", s)
}

// UpdateSubnet replaces the configuration of a subnet, found by its id (subnet4-update). What s leaves out is erased. Host
// reservations, leases, and the shared network that it is in stay. ErrNotFound if there is no such subnet.
//
// This is not subnet4-delta-add or -del: they erase the content of every opaque option, whatever they change.
func (c *Client) UpdateSubnet(ctx context.Context, s SubnetConfig) error {
	err := c.writeSubnet(ctx, "subnet4-update", s)
	if rejected, ok := errors.AsType[*RejectedError](err); ok && strings.HasPrefix(rejected.Text, noSuchSubnet) {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// noSuchSubnet begins the text with which Kea refuses to update a subnet that is not there, with the result code of any
// other refusal (contract suite, UpdateSubnet).
const noSuchSubnet = "Can't find subnet"

func (c *Client) writeSubnet(ctx context.Context, command string, s SubnetConfig) error {
	return c.run(ctx, request{Command: command, Arguments: map[string]any{"subnet4": []SubnetConfig{s.AsKept()}}, effect: once}, nil)
}

// DeleteSubnet deletes a subnet with its host reservations in memory, whatever is in it (subnet4-del). Its leases and its
// host reservations in a database stay, and are those of the next subnet with this id. ErrNotFound if it is not there.
func (c *Client) DeleteSubnet(ctx context.Context, subnetID uint32) error {
	return c.run(ctx, request{Command: "subnet4-del", Arguments: bySubnetID(subnetID), effect: once}, nil)
}

// AddToSharedNetwork puts a subnet into a shared network (network4-subnet-add). ErrNotFound if one of them is not there,
// and a *RejectedError if the subnet is in a shared network already, be it this one.
func (c *Client) AddToSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-add", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

// RemoveFromSharedNetwork takes a subnet out of a shared network (network4-subnet-del). ErrNotFound if it is not in it.
func (c *Client) RemoveFromSharedNetwork(ctx context.Context, name string, subnetID uint32) error {
	return c.run(ctx, request{Command: "network4-subnet-del", Arguments: inNetwork(name, subnetID), effect: once}, nil)
}

func inNetwork(name string, subnetID uint32) map[string]any {
	return map[string]any{memberName: name, "id": subnetID}
}

// TemporaryNetwork is the name of the shared network that subnets are in while AddSubnets adds them. If it is there at any
// other time, a client has ended in between, and devices of one member get addresses of another: dissolve it.
const TemporaryNetwork = "provider-kea-temporary"

// pauseOrigin is the origin-id under which AddSubnets disables DHCP. Kea tracks each origin
// separately, so neither dhcp-enable nor the max-period timer lifts an administrator's
// dhcp-disable. The range from 2000 to 2999 is the only one that a reload clears and that status-get
// shows. High-availability partners use it from 2000 upwards (TestPauseKeepsDHCPDisabled).
const pauseOrigin = 2999

// AddSubnets adds many subnets at once, as members of a temporary shared network that it dissolves. One after the other,
// each would cost Kea the time to count all subnets and leases: 1,000 take 8.5 s, and 0.2 s in this way. Meanwhile DHCP is
// disabled, as the members would share their addresses; Kea enables it by itself if the client ends in between.
//
// After a *RejectedError, some of them can be there. Kea refuses all of them for a subnet that it cannot read, and for an id
// or a prefix that is in use it leaves out those with a higher id. Once DHCP is disabled, the end of ctx ends only the
// command that is under way. DHCP that somebody else has disabled stays disabled.
func (c *Client) AddSubnets(ctx context.Context, subnets []SubnetConfig) error {
	members := make([]SubnetConfig, 0, len(subnets))
	for _, s := range subnets {
		members = append(members, s.AsKept())
	}
	network := map[string]any{memberName: TemporaryNetwork, "subnet4": members}
	add := request{Command: "network4-add", Arguments: map[string]any{"shared-networks": []any{network}}, effect: once}
	period := int(math.Ceil((2 * c.timeout).Seconds())) // That is for two commands.
	disable := request{Command: "dhcp-disable", Arguments: map[string]int{"max-period": period, "origin-id": pauseOrigin}, effect: once}
	return c.admitted(ctx, disable, func() error {
		// What was begun is ended also where the caller has given up, or where it is not known whether a command arrived.
		ending := context.WithoutCancel(ctx)
		err := c.send(ctx, disable, nil)
		if err == nil {
			err = c.send(ctx, add, nil)
			if dissolved := c.send(ending, dissolve, nil); !errors.Is(dissolved, ErrNotFound) {
				err = errors.Join(err, dissolved)
			}
		}
		if enabled := c.send(ending, request{Command: "dhcp-enable", Arguments: map[string]int{"origin-id": pauseOrigin}}, nil); enabled != nil {
			err = errors.Join(err, fmt.Errorf("DHCP may be disabled for up to %d s: %w", period, enabled))
		}
		return err
	})
}

// dissolve keeps the members of the temporary network. (To delete them would delete other subnets with their ids.)
var dissolve = request{Command: "network4-del", Arguments: map[string]string{memberName: TemporaryNetwork, "subnets-action": "keep"}, effect: once}

// DissolveTemporaryNetwork makes plain subnets of the members of the TemporaryNetwork (network4-del). ErrNotFound if it is
// not there.
func (c *Client) DissolveTemporaryNetwork(ctx context.Context) error {
	return c.run(ctx, dissolve, nil)
}
