// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestHostWithSilentAddress replaces the default resolver, so it must not run in parallel.
func TestHostWithSilentAddress(t *testing.T) {
	silent := netip.MustParseAddr("127.0.0.1")
	refusing := netip.MustParseAddr("127.0.0.2")
	serving := netip.MustParseAddr("127.0.0.3")
	server := testenv.StartKea(t, testenv.KeaOptions{Address: serving.String()})
	dropPackets(t, netip.AddrPortFrom(silent, uint16(server.Port)))

	for name, tc := range map[string]struct {
		addresses []netip.Addr
		timeout   time.Duration
		wantErr   string
	}{
		"FirstIsSilent":   {addresses: []netip.Addr{silent, serving}},
		"FirstRefuses":    {addresses: []netip.Addr{refusing, silent, serving}},
		"KeaIsStopped":    {addresses: []netip.Addr{silent, refusing}, timeout: 3 * time.Second, wantErr: "connection refused"},
		"OnlyOneIsSilent": {addresses: []netip.Addr{silent}, timeout: 3 * time.Second, wantErr: "no connection in time"},
	} {
		t.Run(name, func(t *testing.T) {
			resolveTo(t, tc.addresses)
			c, err := kea.NewClient(kea.Config{URL: fmt.Sprintf("http://kea.test:%d", server.Port), Timeout: tc.timeout})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()

			_, err = c.Configuration(t.Context())
			if tc.wantErr == "" && err != nil {
				t.Errorf("got %v, want a connection to %s", err, serving)
			}
			if !strings.Contains(fmt.Sprint(err), tc.wantErr) {
				t.Errorf("got %v, want %q", err, tc.wantErr)
			}
		})
	}
}

// dropPackets listens with a full backlog, which makes Linux drop further connection requests.
func dropPackets(t *testing.T, at netip.AddrPort) {
	t.Helper()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Close(socket) })
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Bind(socket, &syscall.SockaddrInet4{Addr: at.Addr().As4(), Port: int(at.Port())}); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Listen(socket, 0); err != nil {
		t.Fatal(err)
	}
	backlog, err := new(net.Dialer).DialContext(t.Context(), "tcp", at.String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = backlog.Close() })
}

// resolveTo makes every host name resolve to the addresses until the test ends.
func resolveTo(t *testing.T, addresses []netip.Addr) {
	t.Helper()
	server, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go answerDNS(server, addresses)

	original := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{
		PreferGo: true,
		Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "udp", server.LocalAddr().String())
		},
	}
	t.Cleanup(func() {
		net.DefaultResolver = original
		_ = server.Close()
	})
}

// answerDNS answers each query for IPv4 addresses until the server is closed.
func answerDNS(server net.PacketConn, addresses []netip.Addr) {
	query := make([]byte, 1500)
	for {
		n, from, err := server.ReadFrom(query)
		if err != nil {
			return
		}
		var m dnsmessage.Message
		if m.Unpack(query[:n]) != nil {
			continue
		}
		m.Response = true
		m.Authoritative = true
		if question := m.Questions[0]; question.Type == dnsmessage.TypeA {
			for _, a := range addresses {
				header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
				m.Answers = append(m.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: a.As4()}})
			}
		}
		if response, err := m.Pack(); err == nil {
			_, _ = server.WriteTo(response, from)
		}
	}
}
