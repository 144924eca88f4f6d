// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	crds "github.com/vitistack/crds/pkg/v1alpha1"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// vlanOf returns an interface's VLAN ID, or 0 if it is unknown. A name such as vlan30 takes precedence because
// it selects the network. The field vlan follows, and then a name such as eth0.30.
func vlanOf(in *crds.NetworkConfigurationInterface) int {
	if text, isVLAN := strings.CutPrefix(in.Name, "vlan"); isVLAN && parseVLAN(text) != 0 {
		return parseVLAN(text)
	}
	_, suffix, _ := strings.Cut(in.Name, ".")
	return cmp.Or(parseVLAN(in.Vlan), parseVLAN(suffix))
}

// parseVLAN returns 0 if text is not a VLAN ID.
func parseVLAN(text string) int {
	id, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || id < 0 {
		return 0
	}
	return id
}

// isLeftOut reports whether an interface is known to be outside the network that its hardware address
// uses, while another interface with that hardware address is not. nn may be nil.
func (c networkChoice) isLeftOut(d Device, nn *vitistack.NetworkNamespace) bool {
	if nn == nil || d.MAC.IsZero() || !c.isOutside(d, nn) {
		return false
	}
	return slices.ContainsFunc(c.devices, func(other Device) bool { return other.MAC == d.MAC && !c.isOutside(other, nn) })
}

// isOutside reports whether an interface's VLAN is known to differ from a network's VLAN.
func (c networkChoice) isOutside(d Device, nn *vitistack.NetworkNamespace) bool {
	if d.VLAN == 0 {
		return false
	}
	if nn.Status.VlanID != 0 {
		return d.VLAN != nn.Status.VlanID
	}
	return slices.ContainsFunc(c.networks, func(other vitistack.NetworkNamespace) bool { return other.Status.VlanID == d.VLAN })
}

// WasLeftOut is Device.LeftOut for an address that a machine keeps during an outage or a move. Such an
// address may belong to a former network, so it stays with the interface whose status shows it.
func (a Attachment) WasLeftOut(nc *vitistack.NetworkConfiguration, d Device) bool {
	hadAddress := func(d Device) bool { return len(reportedAddress(LastReportedFor(nc, d))) > 0 }
	for _, other := range a.Devices {
		inOtherVLAN := other.MAC == d.MAC && other.VLAN != d.VLAN
		if inOtherVLAN && hadAddress(other) != hadAddress(d) {
			return d.VLAN != 0 && hadAddress(other)
		}
	}
	return d.LeftOut
}

// LeftOutMessage explains why an interface gets no reservation; see Device.LeftOut.
func LeftOutMessage(nc *vitistack.NetworkConfiguration, d Device) string {
	text := fmt.Sprintf("gets no reservation, because %s also belongs to an interface outside VLAN %d, and a MAC address is reserved in only one network: "+
		"give the interface a MAC address of its own", d.MAC, d.VLAN)
	if NetworkNameOf(nc) != "" {
		return text + ", and remove spec.networkNamespaceName"
	}
	return text
}

// LastReportedFor returns the interface in a NetworkConfiguration's current status that has a device's
// name and hardware address, or nil.
func LastReportedFor(nc *vitistack.NetworkConfiguration, d Device) *vitistack.NetworkConfigurationInterface {
	for i := range nc.Status.NetworkInterfaces {
		in := &nc.Status.NetworkInterfaces[i]
		if mac, err := kea.ParseHWAddress(in.MacAddress); err == nil && mac == d.MAC && in.Name == d.Name {
			return in
		}
	}
	return nil
}
