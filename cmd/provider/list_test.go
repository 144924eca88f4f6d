// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"net/netip"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/cli/list"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

func markerOf(resource string) object {
	return object{"crossplane": object{"cluster": "c1", "resource": resource}}
}

// startListedKea starts a Kea with two reservations outside its pool, and with the leases of two DHCP clients.
func startListedKea(t *testing.T) *testenv.Kea {
	t.Helper()
	const laptop = "02:00:00:00:00:03"
	subnet := testenv.DefaultSubnet()
	subnet.Pools = []string{"10.123.0.100-10.123.0.199"}
	subnet.Extra = object{"user-context": markerOf("dhcp/lab")}
	subnet.Reservations = []object{
		{"hw-address": explained, "ip-address": "10.123.0.5", "hostname": "vm1", "user-context": markerOf("dhcp/vm1")},
		{"hw-address": "02:00:00:00:00:02", "ip-address": "10.123.0.6", "hostname": "printer"},
	}
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	server := testenv.StartKea(t, o)
	for _, mac := range []string{explained, laptop} {
		hostname := testenv.DHCPOption{Code: 12, Data: []byte("laptop-7")}
		if _, err := relay.Lease(mac, netip.MustParseAddr("10.123.0.1"), testenv.Patience, hostname); err != nil {
			t.Fatal(err)
		}
	}
	return server
}

// expectOutput checks that a command exits with a status, and that its standard output or error contains each part.
func expectOutput(t *testing.T, status int, command string, parts ...string) {
	t.Helper()
	stdout, stderr := runCommand(t, status, strings.Fields(command)...)
	for _, part := range parts {
		if !strings.Contains(stdout+stderr, part) {
			t.Errorf("%s: want %q in:\n%s%s", command, part, stdout, stderr)
		}
	}
	if strings.Contains(stdout, "\x1b") || strings.Contains(stdout, `\u001b`) {
		t.Errorf("%s: the output contains a control sequence: %q", command, stdout)
	}
}

func TestList(t *testing.T) {
	t.Parallel()
	server := startListedKea(t)
	for command, want := range map[string]string{
		"list --subnet 10.123.0.0/24": `
ADDRESS        CLIENT              HOSTNAME   LEASE ENDS   RESERVED BY
10.123.0.5     52:54:00:12:34:56   vm1        in 119m      dhcp/vm1
10.123.0.6     02:00:00:00:00:02   printer    -            (no owner)
10.123.0.100   02:00:00:00:00:03   laptop-7   in 119m      -
`,
		"list --without-reservation": `
ADDRESS        CLIENT              HOSTNAME   LEASE ENDS   RESERVED BY
10.123.0.100   02:00:00:00:00:03   laptop-7   in 119m      -
`,
		"list --without-lease": `
ADDRESS      CLIENT              HOSTNAME   LEASE ENDS   RESERVED BY
10.123.0.6   02:00:00:00:00:02   printer    -            (no owner)
`,
		"list subnets": `
SUBNET          ID   OWNER      RESERVED   OUTSIDE POOLS   LEASES   FREE
10.123.0.0/24   1    dhcp/lab   2          2               2        99 of 100
`,
	} {
		stdout, stderr := runCommand(t, 0, append(strings.Fields(command), "--kea-url", server.URL)...)
		stdout = regexp.MustCompile(`in (120|11\d)m`).ReplaceAllString(stdout, "in 119m") // The leases age during the test.
		if diff := cmp.Diff(want, "\n"+stdout+stderr); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", command, diff)
		}
	}

	stdout, _ := runCommand(t, 0, "list", "-o", "json", "--kea-url", server.URL)
	var report list.AddressReport
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatal(err)
	}
	if !report.Complete || len(report.Addresses) != 3 {
		t.Fatalf("want a complete report with 3 addresses, got %s", stdout)
	}
	if first := report.Addresses[0]; first.Reservation.Owner.Kind != "KeaReservation" || first.Lease.Expires.IsZero() {
		t.Errorf("want the owner's kind and the lease's end, got %s", stdout)
	}

	target := " --kea-url " + server.URL
	expectOutput(t, 0, "list subnets -o json"+target, `"kind": "KeaSubnet"`, `"reservedOutsidePools": 2`, `"notes": []`)
	expectOutput(t, 2, "list --subnet 10.9.0.0/24"+target, "no server has 10.9.0.0/24")
	expectOutput(t, 0, "doctor"+target, "0 (+2 outside the pools)")
	expectOutput(t, 0, "doctor -o json"+target, `"reserved": 0,`, `"reservedOutsideScope": 2`)
}

// TestListServers covers both families, servers that disagree, and a server that is down.
func TestListServers(t *testing.T) {
	t.Parallel()
	subnet := testenv.DefaultSubnet6()
	subnet.Reservations = []object{{
		"duid":         relay6.LinkLayerDUID(explained),
		"ip-addresses": []string{"2001:db8:123::10", "2001:db8:123::11"},
	}}
	dhcp6 := startServing(t, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{subnet}})
	send(t, dhcp6, "lease6-add", object{"ip-address": "2001:db8:123::10", "duid": relay6.LinkLayerDUID(explained), "iaid": 1})
	second := startServing(t, testenv.KeaOptions{})
	target := " --kea-url " + startListedKea(t).URL + " --kea-url " + second.URL + " --kea-dhcp6-url " + dhcp6.URL

	expectOutput(t, 0, "list"+target, "both only on kea1", "lease only on kea1", "2001:db8:123::10", "2001:db8:123::11")
	expectOutput(t, 0, "list subnets"+target, "only on kea1", "only on kea2", subnet.Prefix)
	stdout, _ := runCommand(t, 0, strings.Fields("list --without-lease --subnet "+subnet.Prefix+target)...)
	if _, rows, _ := strings.Cut(stdout, "\n"); strings.Count(rows, "\n") != 1 || !strings.HasPrefix(rows, "2001:db8:123::11") {
		t.Errorf("want only the IPv6 address without a lease, got:\n%s", stdout)
	}
	second.Stop()
	expectOutput(t, 2, "list"+target, "laptop-7", "Server kea2 of kea-dhcp4 could not be read")
}

// TestHostnames checks that explain finds machines by hostname, and that no command prints a lease's control sequence.
func TestHostnames(t *testing.T) {
	t.Parallel()
	server := startListedKea(t)
	target := " --kea-url " + server.URL
	expectOutput(t, 0, "explain Printer"+target, "Next request: 10.123.0.6")
	expectOutput(t, 0, "explain laptop-7"+target, "Next request: 10.123.0.100", "for 02:00:00:00:00:03, hostname laptop-7")
	expectOutput(t, 0, "explain LAPTOP-7.corp.example.com"+target, "Next request: 10.123.0.100", "the machines named LAPTOP-7 are shown")
	expectOutput(t, 0, "explain scanner"+target, "No reservation or active lease has the hostname scanner.")
	expectOutput(t, 0, "explain scanner.example.com"+target, "No reservation or active lease has the hostname scanner.example.com.")

	// By default, Kea removes control characters from the hostname in a DHCP request, but not from this command.
	send(t, server, "lease4-add", object{"ip-address": "10.123.0.150", "hw-address": "02:00:00:00:00:04", "hostname": "red\x1b[31m"})
	for _, command := range []string{"list", "list -o json", "explain 10.123.0.150", "explain 10.123.0.150 -o json"} {
		expectOutput(t, 0, command+target, "red [31m")
	}
}
