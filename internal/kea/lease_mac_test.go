// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv6"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A DHCPv6 lease shows a MAC address only if that address is the holder's.
func TestLeaseMACInDHCPv6(t *testing.T) {
	t.Parallel()
	const own, other, iaidOfOwn = "52:54:00:00:00:01", "52:54:00:00:00:02", 1
	cases := []struct {
		name string
		// reused means that the address has an expired lease of the other MAC address.
		reused bool
		device relay6.Device
		want   string
	}{
		{"ReusedLease", true, relay6.Device{DUID: relay6.LinkLayerDUID(own), IAID: iaidOfOwn}, own},
		{"Option79AndDUIDOfOtherCard", false, relay6.Device{DUID: relay6.LinkLayerDUID(other), IAID: iaidOfOwn, Option79: own}, own},
		{"UnrelatedIAID", false, relay6.Device{DUID: relay6.LinkLayerDUID(other), IAID: 7, Option79: own}, ""},
	}
	// Each case has a subnet with one address. The last subnet is for option 37.
	var o testenv.KeaOptions
	address := func(i int) netip.Addr { return netip.MustParseAddr(fmt.Sprintf("2001:db8:%d::10", i+1)) }
	for i := range len(cases) + 1 {
		o.Subnets = append(o.Subnets, testenv.Subnet{
			ID:     i + 1,
			Prefix: netip.PrefixFrom(address(i), 64).Masked().String(),
			Pools:  []string{address(i).String() + "/128"},
		})
	}
	relay := relay6.New(t, &o)
	s := &server{url: testenv.StartKea(t, o).URL}
	c := newClient(t, kea.Config{URL: s.url, Family: kea.DHCPv6})
	check := func(name string, a netip.Addr, want string) {
		if l, err := c.LeaseOfAddress(t.Context(), a); err != nil || l.HWAddress != kea.HWAddress(want) {
			t.Errorf("%s: got the lease %+v, %v; want the MAC address %q", name, l, err, want)
		}
	}
	for i, tc := range cases {
		if tc.reused {
			expired := fmt.Sprintf(`{"ip-address": %q, "duid": %q, "iaid": 2, "hw-address": %q, "valid-lft": 60, "expire": %d}`,
				address(i), relay6.LinkLayerDUID(other), other, time.Now().Unix()-60)
			wantResult(t, "an expired lease", s.raw(t, "lease6-add", expired), 0)
		}
		if _, err := relay.Lease(tc.device, address(i), testenv.Patience); err != nil {
			t.Fatalf("%s: %v", tc.name, err)
		}
		check(tc.name, address(i), tc.want)
	}
	leaseWithRemoteID(t, o.DHCPPort, address(len(cases)), "switch1:eth7")
	check("Option37", address(len(cases)), "")
}

// leaseWithRemoteID obtains a lease for a DUID-EN through a relay that adds option 37 (RFC 4649).
func leaseWithRemoteID(t *testing.T, port int, subnet netip.Addr, remoteID string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	conn, err := net.DialUDP("udp6", nil, &net.UDPAddr{IP: net.IPv6loopback, Port: port})
	must(err)
	defer conn.Close()
	must(conn.SetDeadline(time.Now().Add(testenv.Patience)))
	exchange := func(m *dhcpv6.Message, err error) *dhcpv6.Message {
		must(err)
		forward, err := dhcpv6.EncapsulateRelay(m, dhcpv6.MessageTypeRelayForward, subnet.AsSlice(), net.ParseIP("fe80::1"))
		must(err)
		forward.AddOption(dhcpv6.OptRelayPort(0))
		forward.AddOption(&dhcpv6.OptRemoteID{EnterpriseNumber: 9, RemoteID: []byte(remoteID)})
		_, err = conn.Write(forward.ToBytes())
		must(err)
		buffer := make([]byte, 1500)
		n, err := conn.Read(buffer)
		must(err)
		reply, err := dhcpv6.FromBytes(buffer[:n])
		must(err)
		m, err = reply.GetInnerMessage()
		must(err)
		return m
	}
	duid := &dhcpv6.DUIDEN{EnterpriseNumber: 43793, EnterpriseIdentifier: []byte{1, 2}}
	advertise := exchange(dhcpv6.NewMessage(dhcpv6.WithClientID(duid), dhcpv6.WithIAID([4]byte{3: 1})))
	exchange(dhcpv6.NewRequestFromAdvertise(advertise))
}
