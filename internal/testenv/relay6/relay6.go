// SPDX-License-Identifier: Apache-2.0

// Package relay6 simulates a DHCPv6 relay agent and the devices behind it, for tests with a real
// kea-dhcp6. It uses the loopback interface and needs no root. Devices on Kea's own link cannot be
// simulated this way, because kea-dhcp6 accepts their messages only by multicast. Without option 79,
// Kea learns no more about a relayed device than about a device on its link.
package relay6

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv6"
	"github.com/insomniacslk/dhcp/iana"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A Relay forwards to one kea-dhcp6. It is safe for concurrent use.
type Relay struct{ server *net.UDPAddr }

// New returns a relay, and sets the options that start a kea-dhcp6 which serves the relay.
func New(tb testing.TB, o *testenv.KeaOptions) *Relay {
	tb.Helper()
	address, err := testenv.FreeAddress() // This reserves the UDP port only on 127.0.0.1, not on ::1.
	if err != nil {
		tb.Fatal(err)
	}
	o.DHCPv6 = true
	o.DHCPPort = int(netip.MustParseAddrPort(address).Port())
	o.Interfaces = []string{"lo/::1"}
	return &Relay{server: &net.UDPAddr{IP: net.IPv6loopback, Port: o.DHCPPort}}
}

// A Device is a DHCPv6 client.
type Device struct {
	// DUID is in hexadecimal bytes with colons.
	DUID string
	IAID uint32
	// Option79 is the MAC address that the relay reports in the Client Link-Layer Address option
	// (RFC 6939). If it is empty, the relay does not send the option.
	Option79 string
	// Hostname is the name in the Client FQDN option of a REQUEST (RFC 4704), or empty for no option.
	Hostname string
}

// LinkLayerDUID returns the DUID-LL of a MAC address (RFC 8415, section 11.4).
func LinkLayerDUID(mac string) string { return "00:03:00:01:" + mac }

// ErrNoAddress means that Kea answered without an address.
var ErrNoAddress = errors.New("the DHCPv6 server has no address for the device")

// Lease obtains a lease with SOLICIT and REQUEST, and returns the address. subnet is any address in
// the device's subnet. It returns testenv.ErrNoAnswer if Kea does not answer a message in time.
func (r *Relay) Lease(d Device, subnet netip.Addr, within time.Duration) (netip.Addr, error) {
	solicit, err := d.solicit()
	if err != nil {
		return netip.Addr{}, err
	}
	advertise, err := r.exchange(solicit, d, subnet, within)
	if err != nil {
		return netip.Addr{}, err
	}
	request, err := dhcpv6.NewRequestFromAdvertise(advertise)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("%w: %w", ErrNoAddress, err)
	}
	if d.Hostname != "" {
		dhcpv6.WithFQDN(0, d.Hostname)(request)
	}
	reply, err := r.exchange(request, d, subnet, within)
	if err != nil {
		return netip.Addr{}, err
	}
	ia := reply.Options.OneIANA()
	if ia == nil {
		return netip.Addr{}, ErrNoAddress
	}
	for _, a := range ia.Options.Addresses() {
		if address, ok := netip.AddrFromSlice(a.IPv6Addr); ok && a.ValidLifetime > 0 {
			return address, nil
		}
	}
	return netip.Addr{}, ErrNoAddress
}

// Solicit sends a SOLICIT with an IA_NA and additional options, and returns the ADVERTISE.
func (r *Relay) Solicit(d Device, subnet netip.Addr, within time.Duration, sends ...dhcpv6.Option) (*dhcpv6.Message, error) {
	solicit, err := d.solicit()
	if err != nil {
		return nil, err
	}
	for _, o := range sends {
		solicit.AddOption(o)
	}
	return r.exchange(solicit, d, subnet, within)
}

func (d Device) solicit() (*dhcpv6.Message, error) {
	duid, err := hex.DecodeString(strings.ReplaceAll(d.DUID, ":", ""))
	if err != nil {
		return nil, fmt.Errorf("cannot read the DUID %q: %w", d.DUID, err)
	}
	return dhcpv6.NewMessage( // The type is SOLICIT by default.
		dhcpv6.WithOption(&dhcpv6.OptionGeneric{OptionCode: dhcpv6.OptionClientID, OptionData: duid}),
		dhcpv6.WithOption(dhcpv6.OptElapsedTime(0)),
		dhcpv6.WithIAID([4]byte(binary.BigEndian.AppendUint32(nil, d.IAID))),
	)
}

// linkLocal is the address of every device. Kea cannot derive a MAC address from it.
var linkLocal = net.ParseIP("fe80::1")

// exchange relays one message from a new socket, and returns Kea's answer.
func (r *Relay) exchange(m *dhcpv6.Message, d Device, subnet netip.Addr, within time.Duration) (*dhcpv6.Message, error) {
	forward, err := dhcpv6.EncapsulateRelay(m, dhcpv6.MessageTypeRelayForward, subnet.AsSlice(), linkLocal)
	if err != nil {
		return nil, err
	}
	forward.AddOption(dhcpv6.OptRelayPort(0)) // Kea then answers to the source port (RFC 8357).
	if d.Option79 != "" {
		mac, err := net.ParseMAC(d.Option79)
		if err != nil {
			return nil, err
		}
		forward.AddOption(dhcpv6.OptClientLinkLayerAddress(iana.HWTypeEthernet, mac))
	}
	conn, err := net.DialUDP("udp6", nil, r.server)
	if err != nil {
		return nil, fmt.Errorf("cannot open a UDP socket on ::1: enable IPv6 on the loopback interface: %w", err)
	}
	defer conn.Close()
	if _, err := conn.Write(forward.ToBytes()); err != nil {
		return nil, err
	}
	stopReport := testenv.ReportLongWait(func() string { return fmt.Sprintf("a DHCPv6 answer to %s on the link of %s", d.DUID, subnet) })
	defer stopReport()
	_ = conn.SetReadDeadline(time.Now().Add(within))
	buffer := make([]byte, 1500)
	n, err := conn.Read(buffer)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", testenv.ErrNoAnswer, err)
	}
	answer, err := dhcpv6.FromBytes(buffer[:n])
	if err != nil {
		return nil, fmt.Errorf("cannot read the answer: %w", err)
	}
	return answer.GetInnerMessage()
}
