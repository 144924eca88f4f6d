// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A number determines the hardware address of a device and an address in each fixed subnet. A
// device leases the addresses with its own number.

func macOf(n int) string {
	return fmt.Sprintf("00:02:12:%02x:%02x:%02x", byte(n>>16), byte(n>>8), byte(n))
}

func addressOf(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 123, byte(n >> 8), byte(n)}) }

func address6Of(n int) netip.Addr {
	return netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, 0x01, 0x23, 13: byte(n >> 16), byte(n >> 8), byte(n)})
}

// families lists the DHCP versions.
var families = []kea.Family{kea.DHCPv4, kea.DHCPv6}

func addressIn(family kea.Family, n int) netip.Addr {
	if family == kea.DHCPv6 {
		return address6Of(n)
	}
	return addressOf(n)
}

// An identity is a device together with the type of identifier by which Kea knows the device. A
// history writes "300" for the hardware address of device 300, and "duid=300" for its DUID.
type identity struct {
	by     kea.IdentifierType
	device int
}

func byMAC(device int) identity { return identity{kea.TypeHWAddress, device} }

// identifierTypes lists the types of identifier in DHCPv4.
var identifierTypes = []kea.IdentifierType{kea.TypeHWAddress, kea.TypeClientID, kea.TypeDUID, kea.TypeCircuitID, kea.TypeFlexID}

// identifierTypes6 lists the types of identifier in DHCPv6.
var identifierTypes6 = []kea.IdentifierType{kea.TypeHWAddress, kea.TypeDUID, kea.TypeFlexID}

func parseIdentity(s string) (identity, error) {
	name, number, found := strings.Cut(s, "=")
	if !found {
		name = kea.TypeHWAddress.String()
		number = s
	}
	device, err := strconv.Atoi(number)
	for _, t := range identifierTypes {
		if t.String() == name {
			return identity{t, device}, err
		}
	}
	return identity{}, fmt.Errorf("unknown identifier type %q: use one of %v", name, identifierTypes)
}

// parseIdentityAndNumber parses two arguments of a step.
func parseIdentityAndNumber(first, second string) (identity, int, error) {
	id, err := parseIdentity(first)
	if err != nil {
		return identity{}, 0, err
	}
	n, err := strconv.Atoi(second)
	return id, n, err
}

func (i identity) String() string {
	if i.by == kea.TypeHWAddress {
		return strconv.Itoa(i.device)
	}
	return fmt.Sprintf("%s=%d", i.by, i.device)
}

// value returns the bytes of the identifier, separated by colons.
func (i identity) value() string {
	switch i.by {
	case kea.TypeClientID:
		return "01:" + macOf(i.device)
	case kea.TypeDUID:
		return "00:02:00:00:ab:11:" + macOf(i.device) // A DUID-EN, as systemd-networkd sends.
	default:
		return macOf(i.device)
	}
}

// identifier returns the identifier in the format that Kea returns.
func (i identity) identifier() kea.Identifier {
	if i.by == kea.TypeHWAddress || i.by == kea.TypeDUID {
		return kea.Identifier{Type: i.by, Value: i.value()}
	}
	return kea.Identifier{Type: i.by, Value: strings.ToUpper(strings.ReplaceAll(i.value(), ":", ""))}
}

// inSpec returns the fields hwAddress and identifier of a resource.
func (i identity) inSpec() (hwAddress string, identifier *v1alpha1.Identifier) {
	if i.by == kea.TypeHWAddress {
		return i.value(), nil
	}
	return "", &v1alpha1.Identifier{Type: v1alpha1.IdentifierType(i.by.String()), Value: i.value()}
}

// externalNameOf returns the device of a resource, given the results of inSpec.
func externalNameOf(hwAddress string, identifier *v1alpha1.Identifier) string {
	if identifier == nil {
		return strings.ToLower(hwAddress)
	}
	return string(identifier.Type) + "=" + identifier.Value
}

// inLease returns the members that identify the device in a lease.
func (i identity) inLease(family kea.Family) map[string]any {
	switch {
	case family == kea.DHCPv6 && i.by == kea.TypeDUID:
		return map[string]any{"duid": i.value(), "iaid": 1} // Kea cannot derive a MAC from a DUID-EN.
	case family == kea.DHCPv6:
		return map[string]any{"duid": "00:03:00:01:" + macOf(i.device), "iaid": 1, "hw-address": macOf(i.device)}
	}
	out := map[string]any{"hw-address": macOf(i.device)}
	if id := i.clientID(); id != "" {
		out["client-id"] = id
	}
	return out
}

// clientID returns the client-id that the device sends in DHCPv4, or "" if it sends none.
func (i identity) clientID() string {
	switch i.by {
	case kea.TypeClientID:
		return i.value()
	case kea.TypeDUID:
		return "ff:00:00:00:01:" + i.value() // Type 255 and an IAID (RFC 4361).
	default:
		return ""
	}
}
