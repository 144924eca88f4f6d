// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	crds "github.com/vitistack/crds/pkg/v1alpha1"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A Device is a network interface with its hardware address in canonical form.
type Device struct {
	Index int    // the position in spec.networkInterfaces
	Name  string // the interface name, for messages
	MAC   kea.Identifier
	Err   error // set if the interface's hardware address is invalid
	VLAN  int   // 0 if unknown

	// LeftOut means that the interface shares its hardware address with an interface in another VLAN, for
	// whose network the address is reserved. Only AttachmentsOf sets it.
	LeftOut bool
}

// DevicesOf returns one device per interface, in spec order.
func DevicesOf(nc *vitistack.NetworkConfiguration) []Device {
	out := make([]Device, len(nc.Spec.NetworkInterfaces))
	for i := range nc.Spec.NetworkInterfaces {
		in := &nc.Spec.NetworkInterfaces[i]
		out[i].Index = i
		out[i].Name = in.Name
		out[i].MAC, out[i].Err = macOf(in)
		out[i].VLAN = vlanOf(in)
	}
	return out
}

// MACsOf returns the valid hardware addresses of a NetworkConfiguration, without duplicates.
func MACsOf(nc *vitistack.NetworkConfiguration) []kea.Identifier { return macsOf(DevicesOf(nc)) }

func macsOf(devices []Device) []kea.Identifier {
	var out []kea.Identifier
	for _, d := range devices {
		if !d.MAC.IsZero() && !slices.Contains(out, d.MAC) {
			out = append(out, d.MAC)
		}
	}
	return out
}

// noneYet is the placeholder that hypervisors report until an interface has a hardware address.
const noneYet = "00:00:00:00:00:00"

// macOf returns the hardware address of an interface, or the zero value if it has none yet.
func macOf(in *crds.NetworkConfigurationInterface) (kea.Identifier, error) {
	if strings.TrimSpace(in.MacAddress) == "" {
		return kea.Identifier{}, nil
	}
	mac, err := kea.ParseHWAddress(in.MacAddress)
	switch {
	case err != nil:
		return kea.Identifier{}, err
	case mac == kea.HWAddress(noneYet):
		return kea.Identifier{}, nil
	case mac.IsGroup():
		return kea.Identifier{}, fmt.Errorf("cannot use %s: it is a multicast or broadcast address. Set macAddress to the interface's unicast MAC address, whose first byte is even", mac)
	}
	return mac, nil
}

// eui64Bytes is the length of the shortest non-Ethernet hardware address. An invalid address that
// is shorter is treated as a typing error.
const eui64Bytes = 8

// IsOtherLink reports whether the interface has the hardware address of a link type other than
// Ethernet, such as InfiniBand.
func (d Device) IsOtherLink() bool {
	length, ok := errors.AsType[*kea.LengthError](d.Err)
	return ok && length.Bytes >= eui64Bytes
}

// LastReported returns the interfaces of a NetworkConfiguration's current status, by device. Of several
// interfaces with one hardware address, it returns the interface with the most information.
func LastReported(nc *vitistack.NetworkConfiguration) map[kea.Identifier]*vitistack.NetworkConfigurationInterface {
	out := map[kea.Identifier]*vitistack.NetworkConfigurationInterface{}
	for i := range nc.Status.NetworkInterfaces {
		in := &nc.Status.NetworkInterfaces[i]
		if mac, err := kea.ParseHWAddress(in.MacAddress); err == nil && detailOf(in) >= detailOf(out[mac]) {
			out[mac] = in
		}
	}
	return out
}

// detailOf ranks the status of an interface: an address ranks above a subnet alone. in may be nil.
func detailOf(in *vitistack.NetworkConfigurationInterface) int {
	switch {
	case len(reportedAddress(in)) > 0:
		return 2
	case in != nil && (in.IPv4Subnet != "" || in.IPv6Subnet != ""):
		return 1
	}
	return 0
}
