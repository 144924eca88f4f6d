// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

const explained = "52:54:00:12:34:56"

func explainJSON(t *testing.T, arguments ...string) (report explain.Report) {
	t.Helper()
	stdout, _ := runCommand(t, 0, append([]string{"explain", "-o", "json"}, arguments...)...)
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatal(err)
	}
	return report
}

// TestExplain explains a client with three matching reservations, with and without the hook libraries.
func TestExplain(t *testing.T) {
	t.Parallel()
	const want = explained + ` in kea-dhcp4

Subnet 10.123.0.0/24 on kea1
  Client:       52:54:00:12:34:56, client-id 01525400123456
  Next request: 10.123.0.5
  Uses:         52:54:00:12:34:56 with 10.123.0.5, hostname vm1, in subnet-id 1 (KeaReservation dhcp/vm1)
  Hides:        52:54:00:12:34:56 with 10.123.0.7 in the global reservations (no owner)
                because a reservation in the subnet takes precedence over a global reservation
  Hides:        client-id 01525400123456 with 10.123.0.6 in subnet-id 1 (no owner)
                because host-reservation-identifiers lists hw-address before client-id
`
	for name, hooks := range map[string][]string{"Hooks": nil, "NoHooks": {}} {
		t.Run(name, func(t *testing.T) {
			subnet := testenv.DefaultSubnet()
			subnet.Reservations = []object{
				{
					"hw-address":   explained,
					"ip-address":   "10.123.0.5",
					"hostname":     "vm1",
					"user-context": object{"crossplane": object{"cluster": "c1", "resource": "dhcp/vm1"}},
				},
				{"client-id": "01:" + explained, "ip-address": "10.123.0.6"},
			}
			o := testenv.KeaOptions{
				SocketOnly: true,
				Hooks:      hooks,
				Subnets:    []testenv.Subnet{subnet},
				Extra: object{
					"reservations-global": true,
					"reservations":        []object{{"hw-address": explained, "ip-address": "10.123.0.7"}},
				},
			}
			relay := testenv.NewRelay(t, 1)
			relay.Configure(0, &o)
			server := testenv.StartKea(t, o)
			clientID := testenv.DHCPOption{Code: 61, Data: []byte{1, 0x52, 0x54, 0, 0x12, 0x34, 0x56}}
			leased, err := relay.Lease(explained, netip.MustParseAddr("10.123.0.1"), testenv.Patience, clientID)
			if err != nil {
				t.Fatal(err)
			}
			text, notes := runCommand(t, 0, "explain", explained, "--kea-url", server.URL)
			answer, leases, _ := strings.Cut(text, "\nLeases\n")
			if diff := cmp.Diff(want, answer); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if hasLeases := hooks == nil; strings.Contains(leases, "kea1: 10.123.0.5, active") != hasLeases || strings.Contains(notes, testenv.HookLeaseCmds) == hasLeases {
				t.Errorf("want the lease, or else a note about the missing library")
			}
			for _, question := range []string{"52-54-00-12-34-56", "client-id=01:" + explained, "10.123.0.5", "10.123.0.6", "dhcp/vm1"} {
				if got := explainJSON(t, question, "--kea-url", server.URL).Devices[0].Answers[0].Offers[0].Address; got != leased {
					t.Errorf("%s: the answer is %s, but Kea leased %s", question, got, leased)
				}
			}
			const unknown = "02:00:00:00:00:01"
			if got := explainJSON(t, unknown, "--kea-url", server.URL); len(got.Devices) > 0 {
				t.Errorf("want no answer for an unknown machine, got %+v", got)
			}
			if got := explainJSON(t, unknown, "--subnet", "1", "--kea-url", server.URL).Devices[0].Answers[0].Offers; len(got[0].Pools) != 1 {
				t.Errorf("want the pool, got %+v", got)
			}
		})
	}
}

func TestExplainDHCPv6(t *testing.T) {
	t.Parallel()
	subnet := testenv.DefaultSubnet6()
	subnet.Reservations = []object{{"duid": relay6.LinkLayerDUID(explained), "ip-addresses": []string{"2001:db8:123::10"}}}
	dhcp4 := startServing(t, testenv.KeaOptions{})
	dhcp6 := startServing(t, testenv.KeaOptions{DHCPv6: true, SocketOnly: true, Hooks: []string{}, Subnets: []testenv.Subnet{subnet}})
	got := explainJSON(t, explained, "--kea-url", dhcp4.URL, "--kea-dhcp6-url", dhcp6.URL).Devices
	if len(got) != 1 || got[0].Daemon != "dhcp6" || got[0].Answers[0].Offers[0].Address.String() != "2001:db8:123::10" {
		t.Errorf("want the reserved IPv6 address, got %+v", got)
	}
}

// TestExplainAgreesWithKea covers clients that do not get their reserved address.
func TestExplainAgreesWithKea(t *testing.T) {
	t.Parallel()
	const dropped, withoutID = "02:00:00:00:00:01", "02:00:00:00:00:02"
	subnet := testenv.DefaultSubnet()
	subnet.Reservations = []object{
		{"hw-address": dropped, "ip-address": "10.123.0.5", "client-classes": []string{"DROP"}},
		{"client-id": "01:" + withoutID, "ip-address": "10.123.0.6"},
	}
	// DetectSilence needs the answers in the order of the requests.
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}, Extra: object{"multi-threading": object{"enable-multi-threading": false}}}
	relay := testenv.NewRelay(t, 1)
	link := netip.MustParseAddr("10.123.0.1")
	relay.Configure(0, &o)
	relay.DetectSilence(link)
	server := testenv.StartKea(t, o)

	if _, err := relay.Offer(dropped, link, testenv.Patience); !errors.Is(err, testenv.ErrIgnored) {
		t.Errorf("want Kea to drop the request, got %v", err)
	}
	if got := explainJSON(t, dropped, "--kea-url", server.URL).Devices[0].Answers[0]; len(got.Offers) > 0 || !strings.Contains(got.Reservations[0].Reason, "DROP") {
		t.Errorf("want no offer because of DROP, got %+v", got)
	}
	leased, err := relay.Lease(withoutID, link, testenv.Patience)
	if err != nil {
		t.Fatal(err)
	}
	got := explainJSON(t, withoutID, "--kea-url", server.URL)
	if answers := got.Devices[0].Answers; len(answers) != 2 || answers[1].Offers[0].Address != leased || !strings.Contains(got.Notes[0], "only if it sends it") {
		t.Errorf("want a second answer with %s, and a note, got %+v", leased, got)
	}
}

// TestExplainNoAddress covers the reasons why a client gets no address at all.
func TestExplainNoAddress(t *testing.T) {
	t.Parallel()
	const other = "02:00:00:00:00:01"
	subnet := testenv.DefaultSubnet()
	subnet.Pools = []string{"10.123.0.50-10.123.0.50"}
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	server := testenv.StartKea(t, o)
	if _, err := relay.Lease(other, netip.MustParseAddr("10.123.0.1"), testenv.Patience); err != nil {
		t.Fatal(err)
	}
	expect := func(status int, machine string, parts ...string) {
		t.Helper()
		text, notes := runCommand(t, status, "explain", machine, "--kea-url", server.URL)
		for _, part := range parts {
			if !strings.Contains(text+notes, part) {
				t.Errorf("want %q in:\n%s%s", part, text, notes)
			}
		}
	}
	send(t, server, "reservation-add", object{
		"operation-target": "memory",
		"reservation":      object{"subnet-id": 1, "hw-address": explained, "ip-address": "10.123.0.50"},
	})
	expect(0, explained, "Next request: no address", other, "is full")
	send(t, server, "lease4-del", object{"ip-address": "10.123.0.50"})
	expect(0, explained, "Next request: 10.123.0.50")
	send(t, server, "dhcp-disable", object{})
	expect(0, explained, "Next request: no address", "send dhcp-enable")
	server.Stop()
	expect(2, explained, server.URL)
}

// TestExplainLinksDUID covers a DUID without a MAC address, which the machine also sends in its DHCPv4 client ID.
func TestExplainLinksDUID(t *testing.T) {
	t.Parallel()
	const duid = "00:02:00:00:ab:11:67:01"
	subnet := testenv.DefaultSubnet6()
	subnet.Reservations = []object{{"duid": duid, "ip-addresses": []string{"2001:db8:123::10"}}}
	dhcp4 := startServing(t, testenv.KeaOptions{})
	dhcp6 := startServing(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{subnet}})
	send(t, dhcp4, "lease4-add", object{"ip-address": "10.123.0.50", "hw-address": explained, "client-id": "ff:00:00:00:01:" + duid})
	got := explainJSON(t, explained, "--kea-url", dhcp4.URL, "--kea-dhcp6-url", dhcp6.URL).Devices
	if len(got) != 2 || got[1].Answers[0].Offers[0].Address.String() != "2001:db8:123::10" {
		t.Errorf("want both families, got %+v", got)
	}
}
