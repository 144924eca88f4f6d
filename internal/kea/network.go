// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
)

// A SharedNetwork contains the settings of a shared network that affect its member subnets.
type SharedNetwork struct {
	Name string
	// Authoritative is nil if the network inherits the global value.
	Authoritative *bool

	// RapidCommit applies to the members that do not set it.
	RapidCommit bool
	// Selector applies to the members that have no relay addresses or interface of their own.
	Selector Selector
	// ClientClasses limits the network, and therefore all its members, to these classes.
	ClientClasses []string
	// HAServerName applies to the members that have no ha-server-name of their own.
	HAServerName string
	// Defaults are the values that Kea copies into the members when it reads its configuration
	// file. They include the global values that the network does not override.
	Defaults Defaults
	Members  []NetworkMember
}

// A NetworkMember is a subnet of a shared network.
type NetworkMember struct {
	ID        uint32
	Prefix    netip.Prefix
	Interface string
	// RapidCommit is the member's own or the inherited value.
	RapidCommit bool
}

// A Selector contains the settings, other than the prefix, by which Kea selects a subnet for a
// client (Kea ARM, "How the DHCPv4 Server Selects a Subnet for the Client"). All take precedence
// over the prefixes of all subnets.
type Selector struct {
	Relays                 []netip.Addr
	Interface, InterfaceID string
}

// IsZero reports whether the subnet is selected by its prefix alone.
func (s Selector) IsZero() bool {
	return len(s.Relays) == 0 && s.Interface == "" && s.InterfaceID == ""
}

// Overlap describes the clients that two selectors both match, such as "relay 10.0.0.1", or returns "". A subnet
// with relays is not meant for the clients on its interface.
func (s Selector) Overlap(other Selector) string {
	for _, relay := range s.Relays {
		if slices.Contains(other.Relays, relay) {
			return "relay " + relay.String()
		}
	}
	hasRelays := len(s.Relays) > 0 || len(other.Relays) > 0
	switch {
	case !hasRelays && s.Interface != "" && s.Interface == other.Interface:
		return fmt.Sprintf("interface %q", s.Interface)
	case s.InterfaceID != "" && s.InterfaceID == other.InterfaceID:
		return fmt.Sprintf("interface-id %q", s.InterfaceID)
	default:
		return ""
	}
}

// Clients describes each group of clients that the selector matches. Two selectors have an Overlap if they
// have a group in common.
func (s Selector) Clients() (out []string) {
	for _, relay := range s.Relays {
		out = append(out, "relay "+relay.String())
	}
	if len(s.Relays) == 0 && s.Interface != "" {
		out = append(out, fmt.Sprintf("interface %q", s.Interface))
	}
	if s.InterfaceID != "" {
		out = append(out, fmt.Sprintf("interface-id %q", s.InterfaceID))
	}
	return out
}

// Or returns the selector, with the settings that it lacks taken from the selector of its network.
func (s Selector) Or(network Selector) Selector {
	if len(s.Relays) == 0 {
		s.Relays = network.Relays
	}
	s.Interface = cmp.Or(s.Interface, network.Interface)
	s.InterfaceID = cmp.Or(s.InterfaceID, network.InterfaceID)
	return s
}

// SharedNetwork reads a shared network (network4-get). It returns ErrNotFound if the server has no
// network of that name.
func (c *Client) SharedNetwork(ctx context.Context, name string) (SharedNetwork, error) {
	const command = "network4-get"
	var answer struct {
		Networks []wireNetwork `json:"shared-networks"`
	}
	r := request{Command: command, Arguments: map[string]string{memberName: name}, limit: subnetsAnswer, entries: configLimits(command)}
	if err := c.run(ctx, r, &answer); err != nil {
		return SharedNetwork{}, err
	}
	if len(answer.Networks) != 1 {
		return SharedNetwork{}, shapeError(command, errors.New("expected exactly one shared network"))
	}
	w := &answer.Networks[0]
	w.Subnets = append(w.Subnets, w.Subnets6...)
	for i := range w.Subnets {
		if err := w.Subnets[i].normalize(); err != nil {
			return SharedNetwork{}, shapeError(command, err)
		}
	}
	return w.sharedNetwork(name), nil
}

// sharedNetwork converts a network whose subnets are normalized.
func (w *wireNetwork) sharedNetwork(name string) SharedNetwork {
	out := SharedNetwork{
		Name:          name,
		Authoritative: w.Authoritative,
		Selector:      w.selector(),
		ClientClasses: w.lists().Admitted,
		HAServerName:  w.Context.name(),
		Defaults:      w.defaults(),
		RapidCommit:   w.RapidCommit != nil && *w.RapidCommit,
	}
	for i := range w.Subnets {
		member := &w.Subnets[i]
		out.Members = append(out.Members, NetworkMember{
			ID:          member.ID,
			Prefix:      member.Prefix,
			Interface:   member.Interface,
			RapidCommit: *cmp.Or(member.RapidCommit, &out.RapidCommit),
		})
	}
	return out
}
