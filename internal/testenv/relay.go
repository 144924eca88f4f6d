// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"
)

// A Relay simulates a DHCP relay agent and the devices behind it. It uses the loopback interface
// and needs no root. It is safe for concurrent use.
type Relay struct {
	conn    *net.UDPConn
	servers []*net.UDPAddr
	// control is an address in the subnet of DetectSilence, or the zero Addr.
	control netip.Addr

	mu   sync.Mutex // guards last and asked
	last uint32     // the last transaction ID
	// asked maps the transaction ID of each pending message to the channel for its response.
	asked map[uint32]chan []byte
}

// Errors that a simulated device can get.
var (
	ErrNoAnswer = errors.New("no DHCP server answers")
	ErrNAK      = errors.New("a DHCP server answers with a NAK")
	// ErrIgnored means that the server is running but did not answer. See DetectSilence.
	ErrIgnored = errors.New("the DHCP server ignores the message")
)

// Message types (RFC 2132).
const (
	dhcpDiscover = 1
	dhcpRequest  = 3
	dhcpNAK      = 6
)

// Option codes (RFC 2132).
const (
	optionRequested = 50
	optionType      = 53
	optionServer    = 54
	optionList      = 55
	optionSubnet    = 118 // RFC 3011
)

// NewRelay returns a relay that forwards to the given number of Kea servers.
func NewRelay(tb testing.TB, servers int) *Relay {
	tb.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		tb.Fatal(err)
	}
	r := &Relay{conn: conn, asked: map[uint32]chan []byte{}}
	var reading sync.WaitGroup
	reading.Go(r.read)
	tb.Cleanup(func() {
		_ = r.conn.Close()
		reading.Wait()
	})
	for range servers {
		port, err := freeDHCPPort()
		if err != nil {
			tb.Fatal(err)
		}
		r.servers = append(r.servers, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
	}
	return r
}

// Configure sets the options that make the n-th Kea (counting from 0) serve the relay.
func (r *Relay) Configure(n int, o *KeaOptions) {
	own, _ := r.conn.LocalAddr().(*net.UDPAddr)
	o.DHCPPort = r.servers[n].Port
	o.RelayPort = own.Port
	if o.Extra == nil {
		o.Extra = map[string]any{}
	}
	o.Extra["interfaces-config"] = loopbackInterface()
}

// DetectSilence makes the relay follow each message with a DHCPDISCOVER in a subnet that always has a
// free address. If only that DHCPDISCOVER is answered, the device gets ErrIgnored without a timeout.
// The relay must have one server with one thread. Call DetectSilence before the first message.
func (r *Relay) DetectSilence(subnet netip.Addr) { r.control = subnet }

// A DHCPAnswer is a server's response.
type DHCPAnswer struct {
	Address  netip.Addr
	BootFile string
	// NextServer is the field siaddr.
	NextServer netip.Addr
	// Options by code.
	Options map[byte][]byte
}

// Offer sends a DHCPDISCOVER that requests options, and returns the first offer. subnet is any
// address in the device's subnet. It returns ErrNoAnswer if no server answers in time.
func (r *Relay) Offer(hw string, subnet netip.Addr, within time.Duration, options ...byte) (DHCPAnswer, error) {
	var list []byte // An empty parameter request list is malformed.
	if len(options) > 0 {
		list = option(optionList, options...)
	}
	return r.ask(hw, subnet, netip.Addr{}, within, dhcpDiscover, list)
}

// A DHCPOption is an option that a device or its relay sends.
type DHCPOption struct {
	Code byte
	Data []byte
}

func encode(options []DHCPOption) (out []byte) {
	for _, o := range options {
		out = append(out, option(o.Code, o.Data...)...)
	}
	return out
}

// Discover is like Offer for a device that sends arbitrary options.
func (r *Relay) Discover(hw string, subnet netip.Addr, within time.Duration, sends ...DHCPOption) (DHCPAnswer, error) {
	return r.ask(hw, subnet, netip.Addr{}, within, dhcpDiscover, encode(sends))
}

// Lease obtains a lease for a device that sends additional options, and returns the address. It
// returns ErrNoAnswer or ErrNAK on failure.
func (r *Relay) Lease(hw string, subnet netip.Addr, within time.Duration, sends ...DHCPOption) (netip.Addr, error) {
	offer, err := r.Discover(hw, subnet, within, sends...)
	if err != nil {
		return netip.Addr{}, err
	}
	requested := option(optionRequested, offer.Address.AsSlice()...)
	server := option(optionServer, offer.Options[optionServer]...)
	got, err := r.ask(hw, subnet, netip.Addr{}, within, dhcpRequest, requested, server, encode(sends))
	return got.Address, err
}

// Renew renews a device's lease. It returns ErrNoAnswer or ErrNAK on failure.
func (r *Relay) Renew(hw string, address netip.Addr, within time.Duration) error {
	_, err := r.ask(hw, address, address, within, dhcpRequest)
	return err
}

func option(code byte, data ...byte) []byte { return append([]byte{code, byte(len(data))}, data...) }

// Field offsets in a DHCP message (RFC 2131).
const (
	atNumber   = 4  // xid
	atClient   = 12 // ciaddr
	atOffered  = 16 // yiaddr
	atRelay    = 24 // giaddr
	atHardware = 28 // chaddr
	atFile     = 108
	atCookie   = 236
	atOptions  = 240
)

// ask sends a message to all servers, and returns the first answer.
func (r *Relay) ask(hw string, subnet, ciaddr netip.Addr, within time.Duration, kind byte, options ...[]byte) (DHCPAnswer, error) {
	device, err := net.ParseMAC(hw)
	if err != nil {
		return DHCPAnswer{}, err
	}
	answers, forget := r.send(device, subnet, ciaddr, kind, options...)
	defer forget()
	var control <-chan []byte
	if r.control.IsValid() {
		control, forget = r.send(net.HardwareAddr{2, 255, 255, 255, 255, 255}, r.control, netip.Addr{}, dhcpDiscover)
		defer forget()
	}
	stopReport := ReportLongWait(func() string { return fmt.Sprintf("a DHCP answer to %s on the link of %s", hw, subnet) })
	defer stopReport()
	select {
	case answer := <-answers:
		return parseAnswer(answer)
	case <-control:
		if len(answers) == 0 {
			return DHCPAnswer{}, ErrIgnored
		}
		return parseAnswer(<-answers)
	case <-time.After(within):
		return DHCPAnswer{}, ErrNoAnswer
	}
}

// send sends a message to all servers. The channel receives the first answer until forget is called.
func (r *Relay) send(device net.HardwareAddr, subnet, ciaddr netip.Addr, kind byte, options ...[]byte) (_ <-chan []byte, forget func()) {
	m := make([]byte, atOptions)
	copy(m, []byte{1, 1, 6, 1}) // BOOTREQUEST, Ethernet, 6-byte address, 1 hop
	if ciaddr.IsValid() {
		copy(m[atClient:], ciaddr.AsSlice())
	}
	copy(m[atRelay:], []byte{127, 0, 0, 1})
	copy(m[atHardware:], device)
	binary.BigEndian.PutUint32(m[atCookie:], 0x63825363)
	if subnet.IsValid() { // Otherwise, Kea selects the subnet by the relay's address.
		options = append(options, option(optionSubnet, subnet.AsSlice()...))
	}
	m = slices.Concat(m, option(optionType, kind), slices.Concat(options...), []byte{255})

	answers := make(chan []byte, 1)
	r.mu.Lock()
	r.last++
	number := r.last
	r.asked[number] = answers
	r.mu.Unlock()
	binary.BigEndian.PutUint32(m[atNumber:], number)
	for _, s := range r.servers {
		_, _ = r.conn.WriteTo(m, s) // A server that is down causes a missing answer, not an error.
	}
	return answers, func() {
		r.mu.Lock()
		delete(r.asked, number)
		r.mu.Unlock()
	}
}

// read dispatches responses until the relay is closed.
func (r *Relay) read() {
	for buffer := make([]byte, 1500); ; {
		n, err := r.conn.Read(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || n < atOptions {
			continue // A server is down.
		}
		r.mu.Lock()
		if answers := r.asked[binary.BigEndian.Uint32(buffer[atNumber:])]; answers != nil {
			select {
			case answers <- slices.Clone(buffer[:n]):
			default: // Another server was faster.
			}
		}
		r.mu.Unlock()
	}
}

func parseAnswer(answer []byte) (DHCPAnswer, error) {
	out := DHCPAnswer{Address: netip.AddrFrom4([4]byte(answer[atOffered:])), Options: map[byte][]byte{}}
	out.BootFile = string(bytes.TrimRight(answer[atFile:atCookie], "\x00"))
	out.NextServer = netip.AddrFrom4([4]byte(answer[atOffered+4:]))
	for rest := answer[atOptions:]; len(rest) > 1 && rest[0] != 255; rest = rest[2+rest[1]:] {
		out.Options[rest[0]] = rest[2 : 2+rest[1]]
	}
	if bytes.Equal(out.Options[optionType], []byte{dhcpNAK}) {
		return out, ErrNAK
	}
	return out, nil
}
