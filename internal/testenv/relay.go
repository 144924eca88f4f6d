// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"
)

// A Relay is a DHCP relay with devices behind it, on the loopback interface, which takes no root. Its methods may be called by
// several goroutines at once.
type Relay struct {
	conn    *net.UDPConn
	servers []*net.UDPAddr

	mu   sync.Mutex // guards what follows
	last uint32     // the number of the last message
	// asked has for each message that waits, by its number, where the answer goes.
	asked map[uint32]chan []byte
}

// Errors of a device.
var (
	ErrNoAnswer = errors.New("no DHCP server answers")
	ErrNAK      = errors.New("a DHCP server answers with a NAK")
)

// Types of messages, and codes of options (RFC 2132).
const (
	dhcpDiscover, dhcpRequest, dhcpNAK                    = 1, 3, 6
	optionRequested, optionType, optionServer, optionList = 50, 53, 54, 55
	optionSubnet                                          = 118 // RFC 3011
)

// NewRelay returns a relay to a number of Keas.
func NewRelay(tb testing.TB, servers int) *Relay {
	tb.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		tb.Fatal(err)
	}
	r := &Relay{conn: conn, asked: map[uint32]chan []byte{}}
	var reading sync.WaitGroup
	reading.Go(r.read)
	tb.Cleanup(func() { _ = r.conn.Close(); reading.Wait() })
	for len(r.servers) < servers {
		port, err := freePort()
		if err != nil {
			tb.Fatal(err)
		}
		// The claim holds the UDP port itself. Its twin below that range is no other test's, also while Kea restarts.
		address := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port - portRange}
		if free, err := net.ListenUDP("udp4", address); err == nil { // Another program may have it.
			_ = free.Close()
			r.servers = append(r.servers, address)
		}
	}
	return r
}

// Configure has the n-th Kea, from 0, serve the relay.
func (r *Relay) Configure(n int, o *KeaOptions) {
	own, _ := r.conn.LocalAddr().(*net.UDPAddr)
	o.DHCPPort, o.RelayPort = r.servers[n].Port, own.Port
	if o.Extra == nil {
		o.Extra = map[string]any{}
	}
	o.Extra["interfaces-config"] = map[string]any{"interfaces": []string{"lo/127.0.0.1"}, "dhcp-socket-type": "udp"}
}

// A DHCPAnswer is what a server has answered.
type DHCPAnswer struct {
	Address netip.Addr
	// Options by code.
	Options map[byte][]byte
}

// Offer returns the first offer for a device that asks for some options. Any address of its subnet names that. ErrNoAnswer if
// there is none within a time.
func (r *Relay) Offer(hw string, subnet netip.Addr, within time.Duration, options ...byte) (DHCPAnswer, error) {
	var list []byte // One without a code is malformed.
	if len(options) > 0 {
		list = option(optionList, options...)
	}
	return r.ask(hw, subnet, netip.Addr{}, within, dhcpDiscover, list)
}

// Lease returns the address that a device gets: it requests the one that it is offered. ErrNoAnswer, or ErrNAK, if it gets none.
func (r *Relay) Lease(hw string, subnet netip.Addr, within time.Duration) (netip.Addr, error) {
	offer, err := r.Offer(hw, subnet, within)
	if err != nil {
		return netip.Addr{}, err
	}
	requested := option(optionRequested, offer.Address.AsSlice()...)
	got, err := r.ask(hw, subnet, netip.Addr{}, within, dhcpRequest, requested, option(optionServer, offer.Options[optionServer]...))
	return got.Address, err
}

// Renew renews the lease of a device. ErrNoAnswer, or ErrNAK, if no server does.
func (r *Relay) Renew(hw string, address netip.Addr, within time.Duration) error {
	_, err := r.ask(hw, address, address, within, dhcpRequest)
	return err
}

func option(code byte, data ...byte) []byte { return append([]byte{code, byte(len(data))}, data...) }

// Where the fields of a message begin (RFC 2131).
const atNumber, atClient, atOffered, atRelay, atHardware, atCookie, atOptions = 4, 12, 16, 24, 28, 236, 240

// ask sends a message to all servers, and returns the first answer.
func (r *Relay) ask(hw string, subnet, has netip.Addr, within time.Duration, kind byte, options ...[]byte) (DHCPAnswer, error) {
	m := make([]byte, atOptions)
	copy(m, []byte{1, 1, 6, 1}) // A request of a device with six bytes of hardware address, relayed once.
	if has.IsValid() {
		copy(m[atClient:], has.AsSlice())
	}
	copy(m[atRelay:], []byte{127, 0, 0, 1})
	device, err := net.ParseMAC(hw)
	if err != nil {
		return DHCPAnswer{}, err
	}
	copy(m[atHardware:], device)
	binary.BigEndian.PutUint32(m[atCookie:], 0x63825363)
	m = slices.Concat(m, option(optionType, kind), slices.Concat(options...), option(optionSubnet, subnet.AsSlice()...), []byte{255})

	answers := make(chan []byte, 1)
	r.mu.Lock()
	r.last++
	number := r.last
	r.asked[number] = answers
	r.mu.Unlock()
	defer func() { r.mu.Lock(); delete(r.asked, number); r.mu.Unlock() }()
	binary.BigEndian.PutUint32(m[atNumber:], number)
	for _, s := range r.servers {
		_, _ = r.conn.WriteTo(m, s) // One that is down does not answer.
	}
	select {
	case answer := <-answers:
		return read(answer)
	case <-time.After(within):
		return DHCPAnswer{}, ErrNoAnswer
	}
}

// read passes answers on until the relay is closed.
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

func read(answer []byte) (DHCPAnswer, error) {
	out := DHCPAnswer{Address: netip.AddrFrom4([4]byte(answer[atOffered:])), Options: map[byte][]byte{}}
	for rest := answer[atOptions:]; len(rest) > 1 && rest[0] != 255; rest = rest[2+rest[1]:] {
		out.Options[rest[0]] = rest[2 : 2+rest[1]]
	}
	if bytes.Equal(out.Options[optionType], []byte{dhcpNAK}) {
		return out, ErrNAK
	}
	return out, nil
}
