// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"encoding/hex"
	"net"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/insomniacslk/dhcp/dhcpv6"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// A sender is the counterpart of dhcpServer.send for one option of either family.
type sender func(*testing.T, kea.OptionData) (string, option.Problems)

// TestSeparators checks in both families that Check refuses a list if and only if a client would
// receive it empty. It tries a semicolon in every option, and every character in domain-search.
func TestSeparators(t *testing.T) {
	t.Parallel()
	s := startDHCPServer(t, optionDefs)
	send4 := func(t *testing.T, o kea.OptionData) (string, option.Problems) { return s.send(t, byte(o.Code), o) }
	for family, send := range map[kea.Family]sender{kea.DHCPv4: send4, kea.DHCPv6: startDHCP6Server(t)} {
		check := func(o kea.OptionData) {
			o.Space = family.Space()
			received, problems := send(t, o.Whole())
			if refused := len(problems.Messages(option.Refused)) > 0; received != rejected && refused != (received == "") {
				t.Errorf("%s option %d with data %q: the client received %q, and Check() = %v", family, o.Code, o.Data, received, problems)
			}
		}
		for code := uint16(1); code < 255; code++ {
			if d, _ := (kea.OptionData{Code: code, Space: family.Space()}).Definition(s.definitions); d.Code == 0 || d.MaxValues > 0 {
				continue // The option is not a list.
			}
			for _, data := range []string{"1;2", "10.0.0.1;10.0.0.2", "::1;::2", "a.example;b.example"} {
				check(kea.OptionData{Code: code, Data: data})
			}
		}
		search := [...]uint16{kea.DHCPv4: 119, kea.DHCPv6: 24}[family]
		for r := rune(1); r <= unicode.MaxLatin1; r++ {
			// After a backslash, 059 is the escape sequence of a semicolon.
			check(kea.OptionData{Code: search, Data: "a.example" + string(r) + "059b.example"})
		}
	}
}

// startDHCP6Server starts a real kea-dhcp6.
func startDHCP6Server(t *testing.T) sender {
	t.Helper()
	var options testenv.KeaOptions
	relay6.New(t, &options)
	client, err := kea.NewClient(kea.Config{URL: testenv.StartKea(t, options).URL, Family: kea.DHCPv6})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return func(t *testing.T, o kea.OptionData) (string, option.Problems) {
		t.Helper()
		host := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress("02:00:00:00:00:01"), OptionData: []kea.OptionData{o}}
		problems := option.Check(host.OptionData, nil, nil)
		if err := client.AddReservation(t.Context(), kea.TargetMemory, host); kea.IsInvalid(err) {
			return rejected, problems
		} else if err != nil {
			t.Fatal(err)
		}
		received := advertised(t, options.DHCPPort, host.Identifier.Value, dhcpv6.OptionCode(o.Code))
		if err := client.DeleteReservation(t.Context(), kea.TargetMemory, 1, host.Identifier); err != nil {
			t.Fatal(err)
		}
		return received, problems
	}
}

// advertised relays a SOLICIT, and returns one option of Kea's answer in hexadecimal.
func advertised(t *testing.T, port int, hw string, code dhcpv6.OptionCode) string {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	mac, err := net.ParseMAC(hw)
	check(err)
	solicit, err := dhcpv6.NewSolicit(mac, dhcpv6.WithRequestedOptions(code))
	check(err)
	subnet, _, _ := strings.Cut(testenv.DefaultSubnet6().Prefix, "/")
	forward, err := dhcpv6.EncapsulateRelay(solicit, dhcpv6.MessageTypeRelayForward, net.ParseIP(subnet), net.ParseIP("fe80::1"))
	check(err)
	forward.AddOption(dhcpv6.OptRelayPort(0))
	conn, err := net.DialUDP("udp6", nil, &net.UDPAddr{IP: net.IPv6loopback, Port: port})
	check(err)
	defer conn.Close()
	check(conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err = conn.Write(forward.ToBytes())
	check(err)
	buffer := make([]byte, 1500)
	n, err := conn.Read(buffer)
	check(err)
	answer, err := dhcpv6.FromBytes(buffer[:n])
	check(err)
	advertise, err := answer.GetInnerMessage()
	check(err)
	if o := advertise.GetOneOption(code); o != nil {
		return hex.EncodeToString(o.ToBytes())
	}
	return absent
}
