// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// An Attachment contains the interfaces of a machine that are in one network. Each attachment has
// its own situation and plan.
type Attachment struct {
	// Network is nil if no NetworkNamespace matches.
	Network *vitistack.NetworkNamespace

	// Devices are the interfaces in the network, in spec order.
	Devices []Device

	// Elsewhere lists the hardware addresses in the machine's other attachments.
	Elsewhere []kea.Identifier

	// Guess explains which NetworkNamespace was chosen if the choice was ambiguous.
	Guess string
}

// AttachmentsOf groups a machine's interfaces by network. It returns at least one attachment. The
// attachments to networks that Kea serves come first.
func AttachmentsOf(nc *vitistack.NetworkConfiguration, networks []vitistack.NetworkNamespace) []Attachment {
	c := networkChoice{nc: nc, devices: DevicesOf(nc), networks: networks}
	var out []Attachment
	var unplaced []Device
	for _, d := range c.devices {
		// An interface that gets no reservation must not make the machine depend on another network.
		if d.MAC.IsZero() && !c.namesVLAN(d.Name) {
			unplaced = append(unplaced, d)
			continue
		}
		nn, guess := c.networkOf(d)
		d.LeftOut = c.isLeftOut(d, nn)
		if d.LeftOut || c.isSelectedByName(d, nn) {
			guess = "" // LeftOutMessage explains a choice between the VLANs of one hardware address.
		}
		i := slices.IndexFunc(out, func(a Attachment) bool { return a.Network == nn })
		if i < 0 {
			i = len(out)
			out = append(out, Attachment{Network: nn})
		}
		out[i].Devices = append(out[i].Devices, d)
		out[i].Guess = cmp.Or(out[i].Guess, guess)
	}
	if len(out) == 0 {
		nn, guess := c.networkOf(Device{})
		return []Attachment{{Network: nn, Devices: unplaced, Guess: guess}}
	}

	slices.SortStableFunc(out, func(a, b Attachment) int { return cmp.Compare(a.rank(nc), b.rank(nc)) })
	out[0].Devices = append(out[0].Devices, unplaced...)
	slices.SortFunc(out[0].Devices, func(a, b Device) int { return cmp.Compare(a.Index, b.Index) })
	for i := range out {
		for _, d := range c.devices {
			if !d.MAC.IsZero() && !out[i].has(d.MAC) {
				out[i].Elsewhere = append(out[i].Elsewhere, d.MAC)
			}
		}
	}
	return out
}

// rank is 0 if Kea serves the attachment's network, and 1 otherwise. A machine with several
// attachments has a network for each of them.
func (a Attachment) rank(nc *vitistack.NetworkConfiguration) int {
	if ours, _ := network.ServedByKea(a.Network, ProviderOf(nc)); ours {
		return 0
	}
	return 1
}

func (a Attachment) has(mac kea.Identifier) bool {
	return slices.ContainsFunc(a.Devices, func(d Device) bool { return d.MAC == mac })
}

// MACs returns the valid hardware addresses of the attachment, without duplicates.
func (a Attachment) MACs() []kea.Identifier { return macsOf(a.Devices) }

// A networkChoice selects the networks of a machine's interfaces.
type networkChoice struct {
	nc       *vitistack.NetworkConfiguration
	devices  []Device
	networks []vitistack.NetworkNamespace
}

// networkOf returns the NetworkNamespace of an interface, or nil if there is none, and a message if
// the choice was ambiguous.
//
// If spec.networkNamespaceName is empty, networkOf prefers, in this order: a network in which the
// interface already has an address, the network whose VLAN matches the interface's name
// (kubevirt-operator names interfaces vlan<id>) or the VLAN of a machine's only interface
// (proxmox-operator sets the field vlan), and the oldest network. Interfaces with the same
// hardware address share one KeaReservation, and therefore one network; see Device.LeftOut.
func (c networkChoice) networkOf(d Device) (*vitistack.NetworkNamespace, string) {
	if name := NetworkNameOf(c.nc); name != "" || len(c.networks) <= 1 {
		nn, _ := c.oldest(func(nn *vitistack.NetworkNamespace) bool { return name == "" || nn.Name == name })
		return nn, ""
	}
	sharesNetwork := func(other Device) bool {
		sameMAC := !d.MAC.IsZero() && other.MAC == d.MAC
		return sameMAC || other.Name == d.Name
	}
	chosen, candidates := c.oldest(func(nn *vitistack.NetworkNamespace) bool {
		if len(c.devices) == 1 {
			return nn.Status.VlanID != 0 && nn.Status.VlanID == c.devices[0].VLAN
		}
		return slices.ContainsFunc(c.devices, func(other Device) bool {
			return sharesNetwork(other) && isNamedAfter(other.Name, nn)
		})
	})
	addresses := reportedAddress(LastReported(c.nc)[d.MAC])
	if chosen == nil {
		chosen, candidates = c.oldest(func(*vitistack.NetworkNamespace) bool { return true })
		if len(addresses) == 0 {
			addresses = c.addressesWithoutVLAN()
		}
	}
	contains := func(nn *vitistack.NetworkNamespace) bool {
		return slices.ContainsFunc(addresses, func(address string) bool {
			return IsInside(address, network.PrefixOf(kea.DHCPv4, nn)) || IsInside(address, network.PrefixOf(kea.DHCPv6, nn))
		})
	}
	if current, _ := c.oldest(contains); current != nil && !contains(chosen) {
		return current, c.guess(d, current, "the one that contains the machine's address",
			"To release that address and move the interface, remove the interface from the spec and add it again")
	}
	if candidates == 1 {
		return chosen, ""
	}
	return chosen, c.guess(d, chosen, "the oldest",
		"To choose one, give the interface a MAC address of its own, and the name vlan<id> with the status.vlanId of exactly one NetworkNamespace")
}

// guess returns the message for an ambiguous choice. spec.networkNamespaceName applies to all
// interfaces, so a machine whose interfaces name different networks gets the other remedy.
func (c networkChoice) guess(d Device, chosen *vitistack.NetworkNamespace, why, remedy string) string {
	text := fmt.Sprintf("namespace %s has several NetworkNamespaces: using %s, %s", c.nc.Namespace, why, chosen.Name)
	mayBeInOtherNetwork := func(other Device) bool {
		if other.Name == d.Name {
			return false
		}
		return c.namesVLAN(other.Name) || c.namesVLAN(d.Name)
	}
	if slices.ContainsFunc(c.devices, mayBeInOtherNetwork) {
		return fmt.Sprintf("%s, for interface %s. %s", text, d.Name, remedy)
	}
	return text + ". Set spec.networkNamespaceName to choose one"
}

// addressesWithoutVLAN returns the addresses of the interfaces that name no VLAN. A new interface
// without a VLAN joins their network.
func (c networkChoice) addressesWithoutVLAN() (out []string) {
	for i := range c.nc.Status.NetworkInterfaces {
		if in := &c.nc.Status.NetworkInterfaces[i]; !c.namesVLAN(in.Name) {
			out = append(out, reportedAddress(in)...)
		}
	}
	return out
}

// reportedAddress returns the IPv4 address in an interface's status, or else its IPv6 addresses. in
// may be nil.
func reportedAddress(in *vitistack.NetworkConfigurationInterface) []string {
	switch {
	case in == nil:
		return nil
	case len(in.IPv4Addresses) > 0:
		return in.IPv4Addresses[:1]
	}
	return in.IPv6Addresses
}

// oldest returns the oldest network that matches, or nil, and the number of matches.
func (c networkChoice) oldest(matches func(*vitistack.NetworkNamespace) bool) (oldest *vitistack.NetworkNamespace, count int) {
	for i := range c.networks {
		nn := &c.networks[i]
		if !matches(nn) {
			continue
		}
		count++
		if oldest == nil || lifecycle.Older(nn, oldest) {
			oldest = nn
		}
	}
	return oldest, count
}

// namesVLAN reports whether an interface is named after the VLAN of any network.
func (c networkChoice) namesVLAN(name string) bool {
	_, count := c.oldest(func(nn *vitistack.NetworkNamespace) bool { return isNamedAfter(name, nn) })
	return count > 0
}

// isSelectedByName reports whether a network is the only one that an interface is named after. nn may be nil.
func (c networkChoice) isSelectedByName(d Device, nn *vitistack.NetworkNamespace) bool {
	named, count := c.oldest(func(other *vitistack.NetworkNamespace) bool { return isNamedAfter(d.Name, other) })
	return count == 1 && named == nn
}

func isNamedAfter(name string, nn *vitistack.NetworkNamespace) bool {
	return nn.Status.VlanID != 0 && name == "vlan"+strconv.Itoa(nn.Status.VlanID)
}
