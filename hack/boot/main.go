// SPDX-License-Identifier: Apache-2.0

// Boot requests an IPv4 address from a local Kea, and prints the DHCP messages. It acts as both the client
// and its relay agent, so it needs neither root nor a network interface. Run it with hack/kea boot.
package main

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv4"
)

// A client repeats its message, because Kea drops packets while it applies some commands.
const (
	attempts   = 5
	retryAfter = 2 * time.Second
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "hack/kea boot:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 3 {
		return errors.New("usage: boot ADDRESS:PORT MAC SUBNET")
	}
	server, err := netip.ParseAddrPort(args[0])
	if err != nil {
		return err
	}
	mac, err := net.ParseMAC(args[1])
	if err != nil || len(mac) != 6 {
		return fmt.Errorf("%q is not a MAC address: write six bytes, such as 00:02:12:34:56:78", args[1])
	}
	subnet, err := netip.ParsePrefix(args[2])
	if err != nil || !subnet.Addr().Is4() {
		return fmt.Errorf("%q is not an IPv4 subnet: write a prefix, such as 10.123.0.0/24", args[2])
	}
	conn, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(server))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()

	discover, err := dhcpv4.NewDiscovery(mac)
	if err != nil {
		return err
	}
	offer, err := relay(conn, discover, subnet, dhcpv4.MessageTypeOffer)
	if err != nil {
		return err
	}
	request, err := dhcpv4.NewRequestFromOffer(offer)
	if err != nil {
		return err
	}
	ack, err := relay(conn, request, subnet, dhcpv4.MessageTypeAck)
	if err != nil {
		return err
	}
	fmt.Printf("%s  DISCOVER -> OFFER %s  REQUEST -> ACK %s\n", mac, offer.YourIPAddr, ack.YourIPAddr)
	return nil
}

// relay forwards a message from a client in the subnet, and returns Kea's response of the wanted type.
func relay(conn net.Conn, m *dhcpv4.DHCPv4, subnet netip.Prefix, want dhcpv4.MessageType) (*dhcpv4.DHCPv4, error) {
	m.GatewayIPAddr = net.IPv4(127, 0, 0, 1)
	m.HopCount = 1
	m.UpdateOption(dhcpv4.OptRelayAgentInfo(
		dhcpv4.OptGeneric(dhcpv4.LinkSelectionSubOption, subnet.Addr().AsSlice()), // RFC 3527
		// Kea then responds to the source port. RFC 8357 defines no value, but Kea 3.0.3 requires two bytes.
		dhcpv4.OptGeneric(dhcpv4.RelaySourcePortSubOption, []byte{0, 0}),
	))
	for range attempts {
		response, err := exchange(conn, m, want)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("cannot reach Kea's DHCP port: %w: run hack/kea down and hack/kea up", err)
		}
		if response.MessageType() == dhcpv4.MessageTypeNak {
			return nil, fmt.Errorf("Kea refused the address %s with a NAK: run the command again", m.RequestedIPAddress())
		}
		return response, nil
	}
	return nil, fmt.Errorf("Kea did not answer the %s: check that it has the subnet %s, with a free address or a reservation for %s",
		m.MessageType(), subnet, m.ClientHWAddr)
}

// exchange sends a message once, and waits up to retryAfter for a response of the wanted type or a NAK.
func exchange(conn net.Conn, m *dhcpv4.DHCPv4, want dhcpv4.MessageType) (*dhcpv4.DHCPv4, error) {
	if _, err := conn.Write(m.ToBytes()); err != nil {
		return nil, err
	}
	if err := conn.SetReadDeadline(time.Now().Add(retryAfter)); err != nil {
		return nil, err
	}
	buffer := make([]byte, 1500)
	for {
		n, err := conn.Read(buffer)
		if err != nil {
			return nil, err
		}
		response, err := dhcpv4.FromBytes(buffer[:n])
		if err != nil {
			continue // The packet is not a DHCP message.
		}
		if response.MessageType() == want || response.MessageType() == dhcpv4.MessageTypeNak {
			return response, nil
		}
	}
}
