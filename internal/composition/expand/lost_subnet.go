// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// lacksSubnet reports whether Kea lacked the subnet of a KeaReservation at the last observation.
func lacksSubnet(r Child) bool { return PastOf(r).Obstacle == decide.NoSubnet }

// lostSubnet reports whether Kea no longer has the subnet of a KeaReservation, whose reservation then serves no device.
// After a power cut, a reservation can be observed before a KeaSubnet has restored its subnet.
func (s *Situation) lostSubnet(r Child) bool { return lacksSubnet(r) && !s.AwaitsSubnet[r.GetName()] }

// SubnetTopics returns the topics under which the KeaSubnet of a KeaReservation is indexed.
func SubnetTopics(r Child) []mirror.Topic {
	return []mirror.Topic{mirror.PrefixTopic(PrefixOf(AddressesOf(r).Subnet)), mirror.SubnetIDTopic(subnetIDOf(r))}
}

// RestoresSubnet reports whether a KeaSubnet adds the subnet of a KeaReservation to servers that lack the subnet. The
// KeaReservation may still have the prefix from before a resizing.
func RestoresSubnet(keaSubnet lifecycle.Resource, r Child) bool {
	subnet, restores := keasubnet.Restores(keaSubnet)
	if !restores {
		return false
	}
	addresses := AddressesOf(r)
	if subnet.Prefix == PrefixOf(addresses.Subnet) {
		return true
	}
	isInSubnet := func(address string) bool { return isHostAddress(address, subnet.Prefix) }
	return subnet.ID == subnetIDOf(r) && slices.ContainsFunc(slices.Concat(addresses.Pinned, addresses.Reserved), isInSubnet)
}
