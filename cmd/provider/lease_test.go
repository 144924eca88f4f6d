// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

func addLease4(t *testing.T, server *testenv.Kea, address string, client int) {
	t.Helper()
	send(t, server, "lease4-add", object{"ip-address": address, "hw-address": fmt.Sprintf("02:00:00:00:00:%02x", client)})
}

func TestLeaseArguments(t *testing.T) {
	t.Parallel()
	server := testenv.StartKea(t, testenv.KeaOptions{})
	proxy := startRecordingProxy(t, server, "")
	for arguments, want := range map[string]string{
		"delete":                           "<address>",
		"delete 10.123.0.5 printer":        `"printer" is neither`,
		"delete 10.123.0.0/24":             "is neither",
		"delete 10.123.0.5 2001:db8::5":    "--kea-dhcp6-url",
		"move 0 10.123.0.0/24":             "is not a subnet ID",
		"move 71 10.123.0.0":               "is not a prefix",
		"move 71 2001:db8::/63":            "--kea-dhcp6-url",
		"move 71 10.123.0.0/24 10.9.0.0/8": "lease --help",
	} {
		expectOutput(t, 2, "lease "+arguments+" --kea-url "+proxy.url, want)
	}
	if sent := proxy.take(); len(sent) > 0 {
		t.Errorf("Kea got %v, want nothing", sent)
	}
}

func TestLeaseDelete(t *testing.T) {
	t.Parallel()
	kea4 := testenv.StartKea(t, testenv.KeaOptions{})
	kea6 := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})
	const duid = "00:03:00:01:02:00:00:00:00:01"
	send(t, kea4, "lease4-add", object{"ip-address": "10.123.0.5", "hw-address": "02:00:00:00:00:01", "hostname": "vm\x1b[2j"})
	send(t, kea4, "lease4-add", object{"ip-address": "10.123.0.6", "hw-address": "", "state": 1})
	send(t, kea6, "lease6-add", object{"ip-address": "2001:db8:123::5", "duid": duid, "iaid": 1})
	send(t, kea6, "lease6-add", object{"ip-address": "2001:db8:f01::", "type": "IA_PD", "prefix-len": 56, "subnet-id": 1, "duid": duid, "iaid": 1})
	servers := " --kea-url " + kea4.URL + " --kea-dhcp6-url " + kea6.URL
	command := "lease delete 10.123.0.5 10.123.0.6 2001:db8:123::5 2001:db8:f01::/56" + servers

	expectOutput(t, 0, "lease delete 2001:db8:f01::/48"+servers, "/48 has no lease")
	expectOutput(t, 2, "lease delete 10.123.0.5 --kea-url "+kea6.URL, "the server is kea-dhcp6")
	expectOutput(t, 0, command+" --dry-run", "kea1: would delete 10.123.0.5")
	expectOutput(t, 0, command,
		`kea1: deleted 10.123.0.5, 02:00:00:00:00:01, hostname "vm [2j", expires 2`,
		"deleted 10.123.0.6, declined",
		"deleted 2001:db8:123::5, duid "+duid,
		"deleted 2001:db8:f01::/56, duid "+duid)
	expectOutput(t, 0, command, "10.123.0.5 has no lease", "10.123.0.6 has no lease", "::5 has no lease", "/56 has no lease")
}

// TestLeaseDeleteRemovesDNS receives the request that Kea would send to kea-dhcp-ddns.
func TestLeaseDeleteRemovesDNS(t *testing.T) {
	t.Parallel()
	ddns, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ddns.Close() })
	settings := object{"enable-updates": true, "server-port": ddns.LocalAddr().(*net.UDPAddr).Port}
	server := testenv.StartKea(t, testenv.KeaOptions{Extra: object{"dhcp-ddns": settings}})
	send(t, server, "lease4-add", object{"ip-address": "10.123.0.5", "hw-address": "02:00:00:00:00:01", "hostname": "vm.example.com.", "fqdn-fwd": true})

	expectOutput(t, 0, "lease delete 10.123.0.5 --kea-url "+server.URL, "deleted")
	if err := ddns.SetReadDeadline(time.Now().Add(testenv.Patience)); err != nil {
		t.Fatal(err)
	}
	buffer := make([]byte, 4096)
	n, err := ddns.Read(buffer)
	request := strings.ReplaceAll(string(buffer[:n]), " ", "")
	const removal = `"change-type":1`
	if err != nil || !strings.Contains(request, removal) || !strings.Contains(request, "vm.example.com.") {
		t.Errorf("got %q, %v, want the removal of vm.example.com.", request, err)
	}
}

func TestLeaseWithFailingServers(t *testing.T) {
	t.Parallel()
	withoutHooks := testenv.StartKea(t, testenv.KeaOptions{Hooks: []string{}})
	working := testenv.StartKea(t, testenv.KeaOptions{})
	addLease4(t, working, "10.123.0.5", 1)
	command := "lease delete 10.123.0.5 --kea-url " + withoutHooks.URL + " --kea-url " + working.URL
	expectOutput(t, 2, command, "on server kea1", "load libdhcp_lease_cmds.so", "kea2: deleted 10.123.0.5")
	withoutHooks.Stop()
	expectOutput(t, 2, command, "on server kea1: cannot reach Kea", "kea2: 10.123.0.5 has no lease", "run the same command again, first with --dry-run")
}

func TestLeaseWithUnselectedPartner(t *testing.T) {
	t.Parallel()
	pair := testenv.StartKeaPair(t, testenv.HotStandby, testenv.KeaOptions{}, testenv.KeaOptions{})
	const note = "is not selected, so its leases are unchanged"
	command := "lease delete 10.123.0.5 --kea-url " + pair[0].URL
	expectOutput(t, 0, command, note)
	out, _ := runCommand(t, 0, strings.Fields(command+" --kea-url "+pair[1].URL)...)
	if strings.Contains(out, note) {
		t.Errorf("the command misses a partner, although both servers are selected:\n%s", out)
	}
}

func TestLeaseOverUnixSocket(t *testing.T) {
	t.Parallel()
	server := testenv.StartKea(t, testenv.KeaOptions{SocketOnly: true})
	expectOutput(t, 0, "lease delete 10.123.0.5 --kea-url "+server.URL, "has no lease")
}

const moveCommand = "lease move 71 10.70.0.0/23"

// oldSubnets contains the subnet that a test deletes. It also covers addresses outside the joined prefix.
func oldSubnets() []testenv.Subnet {
	return []testenv.Subnet{{ID: 71, Prefix: "10.70.0.0/22"}}
}

func replaceSubnet(t *testing.T, server *testenv.Kea) {
	t.Helper()
	send(t, server, "subnet4-del", object{"id": 71})
	addJoinedSubnet(t, server)
}

func addJoinedSubnet(t *testing.T, server *testenv.Kea) {
	t.Helper()
	send(t, server, "subnet4-add", object{"subnet4": []object{{"id": 70, "subnet": "10.70.0.0/23"}}})
}

func TestLeaseMoveOnTwoServers(t *testing.T) {
	t.Parallel()
	first := testenv.StartKea(t, testenv.KeaOptions{Subnets: oldSubnets()})
	second := testenv.StartKea(t, testenv.KeaOptions{Subnets: oldSubnets()})
	addLease4(t, first, "10.70.1.1", 1)
	addLease4(t, second, "10.70.1.1", 1)
	addLease4(t, second, "10.70.2.2", 2)
	command := moveCommand + " --kea-url " + first.URL + " --kea-url " + second.URL

	replaceSubnet(t, first)
	expectOutput(t, 2, command, "no lease was changed: on server kea2, the subnet 71 still exists")
	send(t, second, "subnet4-del", object{"id": 71})
	expectOutput(t, 2, command, "no lease was changed: on server kea2, there is no subnet 10.70.0.0/23")
	addJoinedSubnet(t, second)
	mistyped := strings.Replace(command, " 71 ", " 17 ", 1)
	expectOutput(t, 0, mistyped, "kea1: no active lease has the subnet ID 17, but the lease of 10.70.1.1 has the subnet ID 71")
	expectOutput(t, 2, command+" --dry-run", "kea1: would move 10.70.1.1", "kea2: would move 10.70.1.1")

	first.Stop()
	const outside = "on server kea2: cannot move 10.70.2.2, which is outside"
	expectOutput(t, 2, command, "on server kea1: cannot reach Kea", "kea2: moved 10.70.1.1", outside)
	first.Start(t)
	replaceSubnet(t, first)
	expectOutput(t, 2, command, "kea1: moved 10.70.1.1", outside)
	expectOutput(t, 0, "lease delete 10.70.2.2 --kea-url "+second.URL, "deleted")
	expectOutput(t, 0, command, "kea1: no active lease has the subnet ID 71", "kea2: no active lease")
}

func TestLeaseMoveSkipsUnrelatedServer(t *testing.T) {
	t.Parallel()
	joined := testenv.StartKea(t, testenv.KeaOptions{Subnets: oldSubnets()})
	unrelated := testenv.StartKea(t, testenv.KeaOptions{})
	addLease4(t, joined, "10.70.1.1", 1)
	replaceSubnet(t, joined)
	expectOutput(t, 2, moveCommand+" --kea-url "+unrelated.URL, "there is no subnet 10.70.0.0/23")
	expectOutput(t, 0, moveCommand+" --kea-url "+joined.URL+" --kea-url "+unrelated.URL, "kea1: moved 10.70.1.1", "kea2: skipped")
}

func TestLeaseWithSharedDatabase(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	database := testenv.StartPostgres(t)
	options := testenv.KeaOptions{Subnets: oldSubnets(), Postgres: database, Extra: object{"lease-database": database.HostsDatabase(nil)}}
	first := testenv.StartKea(t, options)
	second := testenv.StartKea(t, options)
	addLease4(t, first, "10.70.1.1", 1)
	replaceSubnet(t, first)
	replaceSubnet(t, second)
	servers := " --kea-url " + first.URL + " --kea-url " + second.URL
	expectOutput(t, 0, moveCommand+servers, "kea1: moved 10.70.1.1", "kea2: no active lease")
	expectOutput(t, 0, "lease delete 10.70.1.1"+servers, "kea1: deleted 10.70.1.1", "kea2: 10.70.1.1 has no lease")
}

// startKeaWithBlockingLeases starts a Kea in which leases block addresses. It returns the commands that report such a lease.
func startKeaWithBlockingLeases(t *testing.T) (server *testenv.Kea, commands []string) {
	t.Helper()
	server = testenv.StartKea(t, testenv.KeaOptions{Subnets: oldSubnets()})
	addLease4(t, server, "10.70.1.1", 1)
	send(t, server, "subnet4-del", object{"id": 71})
	send(t, server, "subnet4-add", object{"subnet4": []object{{"id": 70, "subnet": "10.70.0.0/23", "pools": []object{{"pool": "10.70.0.64/26"}}}}})
	host := object{"subnet-id": 70, "hw-address": "02:00:00:00:00:01", "ip-address": "10.70.1.1"}
	send(t, server, "reservation-add", object{"reservation": host, "operation-target": "memory"})
	addLease4(t, server, "10.70.1.2", 2)
	file := filepath.Join(t.TempDir(), "vm.yaml")
	const manifest = `{apiVersion: kea.crossplane.io/v1alpha1, kind: KeaReservation, metadata: {name: vm, namespace: default},
 spec: {forProvider: {subnet: 10.70.0.0/23, hwAddress: "02:00:00:00:00:03", ipAddress: 10.70.1.2}}}`
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	return server, []string{"doctor", "explain 02:00:00:00:00:01", "plan --fail-on blocked -f " + file}
}

// TestLeaseCommandsInReports checks that a pasted remedy selects the server that the report is about.
func TestLeaseCommandsInReports(t *testing.T) {
	t.Parallel()
	server, commands := startKeaWithBlockingLeases(t)
	servers := "--kea-url " + server.URL
	for _, command := range commands {
		expectOutput(t, 0, command+" -o json "+servers, "provider lease delete "+servers+" 10.70.1.")
	}
	plugin := filepath.Join(newShell(t).dir, "kubectl-kea")
	out, err := exec.CommandContext(t.Context(), plugin, "doctor", "--kea-url", server.URL).CombinedOutput()
	if want := "kubectl kea lease delete " + servers + " 10.70.1."; err != nil || !strings.Contains(string(out), want) {
		t.Errorf("the plugin ended with %v, want %q in:\n%s", err, want, out)
	}
}
