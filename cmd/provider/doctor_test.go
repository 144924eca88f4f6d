// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vitistack/provider-kea/internal/cli/doctor"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

const commandArguments = "TEST_COMMAND_ARGUMENTS"

// TestCommandProcess is the program that runCommand starts. Reusing the test binary saves a build.
func TestCommandProcess(t *testing.T) {
	arguments, ok := os.LookupEnv(commandArguments)
	if !ok {
		t.Skip("only runCommand runs this test")
	}
	os.Args = append([]string{"provider"}, strings.Split(arguments, "\n")...)
	main()
	os.Exit(0)
}

// runCommand runs a command, checks its exit status, and returns its standard output and error.
func runCommand(t *testing.T, status int, arguments ...string) (stdout, stderr string) {
	t.Helper()
	got, stdout, stderr := tryCommand(t, arguments...)
	t.Logf("%q:\n%s%s", arguments, stdout, stderr)
	if got != status {
		t.Fatalf("%q: want exit status %d, got %d", arguments, status, got)
	}
	return stdout, stderr
}

// tryCommand is like runCommand, but returns the exit status.
func tryCommand(t *testing.T, arguments ...string) (status int, stdout, stderr string) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var out, notes strings.Builder
	cmd := exec.Command(program, "-test.run=^TestCommandProcess$")
	cmd.Dir = t.TempDir()
	cmd.Stdout = &out
	cmd.Stderr = &notes
	cmd.Env = []string{"HOME=" + cmd.Dir, commandArguments + "=" + strings.Join(arguments, "\n")}
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), out.String(), notes.String()
}

func runDoctor(t *testing.T, status int, arguments ...string) (stdout, stderr string) {
	t.Helper()
	return runCommand(t, status, append([]string{"doctor"}, arguments...)...)
}

// withDHCPListener returns the options of a Kea that listens for DHCP requests.
func withDHCPListener(t *testing.T, o testenv.KeaOptions) testenv.KeaOptions {
	t.Helper()
	if o.DHCPv6 {
		relay6.New(t, &o)
	} else {
		testenv.NewRelay(t, 1).Configure(0, &o)
	}
	return o
}

func startServing(t *testing.T, o testenv.KeaOptions) *testenv.Kea {
	t.Helper()
	return testenv.StartKea(t, withDHCPListener(t, o))
}

// expectDoctorErrors runs doctor with -o json, and checks the codes of its errors. It returns the
// first finding of each code. In that map, the codes of kea-dhcp6 have the prefix "dhcp6 ".
func expectDoctorErrors(t *testing.T, status int, errors string, arguments ...string) map[string]findings.Finding {
	t.Helper()
	stdout, _ := runDoctor(t, status, append([]string{"-o", "json"}, arguments...)...)
	var report doctor.Report
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatal(err)
	}
	byCode := map[string]findings.Finding{}
	var got []string
	for _, f := range report.Findings {
		if f.Severity == findings.Error {
			got = append(got, f.Code)
		}
		if f.Daemon == "dhcp6" {
			f.Code = "dhcp6 " + f.Code
		}
		if _, seen := byCode[f.Code]; !seen {
			byCode[f.Code] = f
		}
	}
	if strings.Join(got, " ") != errors {
		t.Errorf("want the errors %q, got %q", errors, got)
	}
	return byCode
}

func expectFinding(t *testing.T, f findings.Finding, severity findings.Severity, parts ...string) {
	t.Helper()
	for _, part := range append(parts, "") {
		if f.Severity != severity || !strings.Contains(fmt.Sprint(f.Message, f.Items, f.Paste), part) {
			t.Errorf("want %s with %q, got %#v", severity, part, f)
		}
	}
}

// TestDoctorMistakes plants three mistakes, and repairs one with the command that doctor prints.
func TestDoctorMistakes(t *testing.T) {
	t.Parallel()
	database := testenv.StartPostgres(t)
	database.Exec(t, "INSERT INTO hosts (dhcp_identifier, dhcp_identifier_type, dhcp4_subnet_id, ipv4_address) VALUES "+
		"(decode('020000000001', 'hex'), 0, 1, '10.1.0.50'::inet - '0.0.0.0'), (decode('020000000002', 'hex'), 0, 1, '10.1.0.50'::inet - '0.0.0.0')")
	server := startServing(t, testenv.KeaOptions{
		Postgres: database,
		Extra:    map[string]any{"match-client-id": false, "client-classes": []any{map[string]any{"name": "phones"}}},
		Subnets: []testenv.Subnet{
			{ID: 1, Prefix: "10.1.0.0/16", Pools: []string{"10.1.0.100 - 10.1.0.200"}},
			{ID: 2, Prefix: "10.1.5.0/24"},
			{ID: 3, Prefix: "10.2.0.0/24", Extra: map[string]any{"client-classes": []string{"phone"}}},
		},
	})
	text, notes := runDoctor(t, 1, "--kea-url", server.URL)
	for _, part := range []string{"10.1.0.0/16   pools           101 ", "10.1.5.0/24 (subnet-id 2) is inside 10.1.0.0/16", `"phone" is not defined`, "Result: failed (3 errors"} {
		if !strings.Contains(text, part) {
			t.Errorf("the report lacks %q", part)
		}
	}
	if !strings.Contains(notes, "No cluster was checked") {
		t.Errorf("the notes do not mention the cluster: %q", notes)
	}
	found := expectDoctorErrors(t, 1, "overlapping-subnets undefined-classes duplicate-addresses", "--kea-url", server.URL)
	for _, code := range findings.Codes(kea.DHCPv4) {
		if found[code].Severity == "" {
			t.Errorf("the JSON lacks the check %s", code)
		}
	}
	expectFinding(t, found["storage"], findings.OK, "hosts-database")
	expectFinding(t, found["duplicate-addresses"], findings.Error, "10.1.0.50", "02:00:00:00:00:01", "02:00:00:00:00:02")
	if out, err := exec.Command("sh", "-c", found["duplicate-addresses"].Paste).CombinedOutput(); err != nil {
		t.Fatalf("the remedy failed: %v\n%s", err, out)
	}
	database.Exec(t, "INSERT INTO hosts (dhcp_identifier, dhcp_identifier_type, dhcp4_subnet_id) VALUES (decode('ab', 'hex'), 1, 1)")
	found = expectDoctorErrors(t, 1, "overlapping-subnets undefined-classes unreadable-rows", "--kea-url", server.URL)
	if rows := database.Exec(t, found["unreadable-rows"].Paste); !strings.Contains(rows, `\xab`) {
		t.Errorf("the remedy does not select the unreadable row: %q", rows)
	}
}

// TestDoctorWithoutHooks checks a Kea with only a Unix socket and no hook library, and then applies the printed setup.
func TestDoctorWithoutHooks(t *testing.T) {
	t.Parallel()
	server := startServing(t, testenv.KeaOptions{
		SocketOnly: true,
		Hooks:      []string{},
		Subnets: []testenv.Subnet{
			{ID: 1, Prefix: "10.1.0.0/24", Reservations: []object{{"duid": "01:02:03", "ip-address": "10.1.0.5"}}},
		},
		Extra: object{"host-reservation-identifiers": []string{"client-id"}},
	})
	found := expectDoctorErrors(t, 1, "control-sockets hooks reservation-settings ignored-reservations", "--kea-url", server.URL)
	expectFinding(t, found["hooks"], findings.Error, testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds)
	expectFinding(t, found["snapshot"], findings.OK, "1 subnet, 1 reservation")
	expectFinding(t, found["ignored-reservations"], findings.Error, "10.1.0.5")
	expectFinding(t, found["full-pools"], findings.Skipped, testenv.HookLeaseCmds)
	expectFinding(t, found["match-client-id"], findings.Info)

	text, _ := runDoctor(t, 1, "--kea-url", server.URL)
	if strings.Count(text, "send config-write before you edit the file") != 1 {
		t.Error("want one caution about the restart")
	}
	_, block, _ := strings.Cut(text, "restart Kea\n")
	block, _, _ = strings.Cut(block, "Result:")
	var file struct{ Dhcp4 object }
	raw, err := os.ReadFile(server.Config)
	if err := cmp.Or(err, json.Unmarshal(raw, &file)); err != nil {
		t.Fatal(err)
	}
	maps.DeleteFunc(file.Dhcp4, func(name string, _ any) bool { return strings.Contains(block, `"`+name+`":`) })
	rest, _ := json.Marshal(file.Dhcp4)
	block = strings.NewReplacer("/etc/kea", server.Dir, "0.0.0.0", "127.0.0.1", "8004", strconv.Itoa(server.Port)).Replace(block)
	for name, content := range map[string]string{
		filepath.Base(server.Config): `{"Dhcp4": {` + block + string(rest[1:]) + "}",
		"crossplane-user":            "u",
		"crossplane-password":        "p",
	} {
		if err := os.WriteFile(filepath.Join(server.Dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	server.Stop()
	server.Start(t)
	for _, arguments := range [][]string{
		{"--kea-url", server.URL},
		{"--kea-url", "http://127.0.0.1:" + strconv.Itoa(server.Port), "--username", "u", "--password-file", filepath.Join(server.Dir, "crossplane-password")},
	} {
		expectFinding(t, expectDoctorErrors(t, 1, "ignored-reservations", arguments...)["control-sockets"], findings.OK)
	}
	expectFinding(t, expectDoctorErrors(t, 2, "connection", "--kea-url", server.URL+"x")["connection"], findings.Error, "the socket does not exist", "socat")
}

type object = map[string]any

func TestDoctorFindsWhatResourcesReport(t *testing.T) {
	t.Parallel()
	subnet := func(extra object, hosts ...object) []testenv.Subnet {
		s := testenv.DefaultSubnet()
		s.Extra = extra
		s.Reservations = hosts
		return []testenv.Subnet{s}
	}
	options := func(name, data string) object { return object{"option-data": []object{{"name": name, "data": data}}} }
	host := func(n int, address string) object {
		return object{"hw-address": fmt.Sprintf("02:00:00:00:00:%02x", n), "ip-address": address}
	}
	for name, tc := range map[string]struct {
		subnets  []testenv.Subnet
		global   object
		code     string
		severity findings.Severity
		text     string
	}{
		"RouterInPool":       {subnet(options("routers", "10.123.0.100")), nil, "subnet-problems", findings.Error, "inside pool"},
		"GlobalRouterInPool": {nil, options("routers", "10.123.0.100"), "subnet-problems", findings.Error, "inside pool"},
		"RouterOutside":      {subnet(options("routers", "10.9.0.1")), nil, "subnet-problems", findings.Error, "outside 10.123.0.0/24"},
		"ReservedRouter":     {subnet(options("routers", "10.123.0.100"), host(1, "10.123.0.100")), nil, "reservation-problems", findings.Warning, "router"},
		"BroadcastInPool": {[]testenv.Subnet{{
			ID:     1,
			Prefix: "10.1.0.0/24",
			Pools:  []string{"10.1.0.128/25"},
		}}, nil, "subnet-problems", findings.Warning, "broadcast"},
		"ReservedBroadcast": {subnet(nil, host(1, "10.123.0.255")), nil, "reservation-problems", findings.Error, "broadcast"},
		"TwoDomains":        {subnet(options("domain-name", "a, b")), nil, "options", findings.Error, "takes one domain"},
		"GlobalTwoDomains":  {nil, options("domain-name", "a, b"), "options", findings.Error, "the global level"},
		"GlobalAndSubnet": {
			subnet(nil, host(1, "10.123.0.5")), object{"reservations-global": true, "reservations": []object{host(2, "10.123.0.5")}},
			"duplicate-addresses", findings.Error, "both globally and in a subnet",
		},
		"UnlistedInterface": {
			subnet(object{"interface": testenv.OtherInterface(t)}), nil, "subnet-problems", findings.Warning, "not in interfaces-config",
		},
		"Timers": {subnet(object{"valid-lifetime": 600, "renew-timer": 900}), nil, "subnet-problems", findings.Warning, "renew-timer"},
		"ReservedTwiceInNetwork": {
			[]testenv.Subnet{
				{ID: 1, Prefix: "10.1.0.0/24", SharedNetwork: "n", Reservations: []object{host(1, "10.1.0.5")}},
				{ID: 2, Prefix: "10.2.0.0/24", SharedNetwork: "n", Reservations: []object{host(1, "10.2.0.5")}},
			}, nil, "reservation-problems", findings.Warning, "can prefer another reservation",
		},
		"NoSubnets":      {[]testenv.Subnet{}, nil, "snapshot", findings.Info, "0 subnets"},
		"NoReservations": {nil, nil, "match-client-id", findings.Info, "10.123.0.0/24"},
		"BootOption":     {subnet(options("boot-file-name", "a.efi"), host(1, "10.123.0.5")), nil, "match-client-id", findings.Warning, "network boot"},
		"BootClass": {
			subnet(nil, host(1, "10.123.0.5")), object{"client-classes": []object{{"name": "pxe", "boot-file-name": "a.efi"}}},
			"match-client-id", findings.Warning, "network boot",
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := startServing(t, testenv.KeaOptions{Subnets: tc.subnets, Extra: tc.global})
			status := 0
			errors := ""
			if tc.severity == findings.Error {
				status = 1
				errors = tc.code
			}
			expectFinding(t, expectDoctorErrors(t, status, errors, "--kea-url", server.URL)[tc.code], tc.severity, tc.text)
		})
	}
}

// send sends a command that must succeed.
func send(t *testing.T, server *testenv.Kea, command string, arguments object) {
	t.Helper()
	body, err := json.Marshal(object{"command": command, "arguments": arguments})
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("curl", "-H", "Content-Type: application/json", "-d", string(body), server.URL).CombinedOutput()
	if err != nil || !strings.Contains(string(out), `"result": 0`) {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
}

func TestDoctorNotServing(t *testing.T) {
	t.Parallel()
	expectFinding(t, expectDoctorErrors(t, 1, "serving", "--kea-url", testenv.StartKea(t, testenv.KeaOptions{Interfaces: []string{}}).URL)["serving"], findings.Error, "no interface")
	server := startServing(t, testenv.KeaOptions{})
	dhcp6 := testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true, Interfaces: []string{}})
	found := expectDoctorErrors(t, 1, "serving", "--kea-url", server.URL, "--kea-dhcp6-url", dhcp6.URL)
	expectFinding(t, found["dhcp6 serving"], findings.Error, "INTERFACE/ADDRESS")
	send(t, server, "dhcp-disable", object{})
	if out, err := exec.Command("sh", "-c", expectDoctorErrors(t, 1, "serving", "--kea-url", server.URL)["serving"].Paste).CombinedOutput(); err != nil {
		t.Fatalf("the remedy failed: %v\n%s", err, out)
	}
	expectDoctorErrors(t, 0, "", "--kea-url", server.URL)
}

// TestDoctorCommandWithTLS runs the command that tests a rejected login.
func TestDoctorCommandWithTLS(t *testing.T) {
	t.Parallel()
	files := testenv.NewCA(t, "private").IssueFiles(t, t.TempDir())
	server := startServing(t, testenv.KeaOptions{TLS: files, Username: "admin", Password: "right"})
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("wrong"), 0o600); err != nil {
		t.Fatal(err)
	}
	login := []string{"--kea-url", server.URL, "--username=admin", "--password-file", password, "--cert-file", files.Cert, "--key-file", files.Key}
	for _, verification := range [][]string{
		{"--ca-file", files.CA},
		{"--ca-file", files.CA, "--tls-server-name=kea.example"},
		{"--insecure-skip-tls-verify"},
	} {
		command := expectDoctorErrors(t, 2, "login", slices.Concat(login, verification)...)["login"].Paste
		command = strings.Replace(command, "'admin'", "admin:right", 1) // curl would prompt for the password.
		if out, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil || !strings.Contains(string(out), `"result": 0`) {
			t.Errorf("%s: %v\n%s", command, err, out)
		}
	}
}

// TestDatabaseWithoutHook checks that the commands report that they cannot read the hosts-database.
func TestDatabaseWithoutHook(t *testing.T) {
	t.Parallel()
	server := startServing(t, testenv.KeaOptions{Hooks: []string{}, Postgres: testenv.StartPostgres(t)})
	const unseen = "hosts-database cannot be read without " + testenv.HookHostCmds
	expectFinding(t, expectDoctorErrors(t, 1, "hooks", "--kea-url", server.URL)["duplicate-addresses"], findings.Skipped, unseen)
	for _, command := range [][]string{{"import"}, {"explain", "10.123.0.5"}} {
		if _, notes := runCommand(t, 2, append(command, "--kea-url", server.URL)...); !strings.Contains(notes, unseen) {
			t.Errorf("%s does not mention the database", command[0])
		}
	}
}

func TestDoctorConnection(t *testing.T) {
	t.Parallel()
	var subnets []testenv.Subnet
	for i := range 7 {
		subnets = append(subnets, testenv.Subnet{ID: i + 1, Prefix: fmt.Sprintf("10.%d.0.0/24", i)})
	}
	server := startServing(t, testenv.KeaOptions{Username: "admin", Password: "right-s3cret", Subnets: subnets})
	login := func(password string, urls ...string) []string {
		file := filepath.Join(t.TempDir(), "password")
		if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
			t.Fatal(err)
		}
		arguments := []string{"--username", "admin", "--password-file", file}
		for _, u := range urls {
			arguments = append(arguments, "--kea-url", u)
		}
		return arguments
	}
	text, _ := runDoctor(t, 0, login("right-s3cret", server.URL)...)
	wrong, notes := runDoctor(t, 2, login("wrong-s3cret", server.URL)...)
	if !strings.Contains(text, "10.4.0.0/24 and 2 more") || !strings.Contains(wrong, "ERROR    login") || strings.Contains(text+wrong+notes, "s3cret") {
		t.Error("want a shortened list, a login error and no password in the reports")
	}
	if got := expectDoctorErrors(t, 0, "", login("right-s3cret", server.URL)...)["match-client-id"].Items; len(got) != len(subnets) {
		t.Errorf("want all subnets in the JSON, got %q", got)
	}
	expectDoctorErrors(t, 2, "tls", login("right-s3cret", strings.Replace(server.URL, "http:", "https:", 1))...)
	expectDoctorErrors(t, 2, "connection", login("right-s3cret", server.URL, server.URL+"/again")...)
	if _, notes := runDoctor(t, 2, "--kea-url", server.URL, "--service-account", "provider-kea"); !strings.Contains(notes, "<namespace>/<name>") {
		t.Errorf("want a usage error, got %q", notes)
	}
}

// TestDoctorControlSockets checks the logins that Kea 3.1 and newer reject, and those of the guides.
func TestDoctorControlSockets(t *testing.T) {
	t.Parallel()
	const user, password = "s3cret-user", "s3cret-password"
	dir := t.TempDir()
	for name, content := range map[string]string{"crossplane-user": user, "crossplane-password": password} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	basic := func(client string) string {
		return `{"type": "basic", "directory": "/etc/kea", "clients": [{` + client + `}]}`
	}
	documented := func(page string) string {
		text, err := os.ReadFile(filepath.Join(testenv.Root(), "docs", page))
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(text), `"authentication": `)
		line, _, _ := strings.Cut(rest, "\n")
		return line
	}
	for name, tc := range map[string]struct {
		authentication string
		severity       findings.Severity
		message        string
	}{
		"InstallationGuide":  {documented("install.md"), findings.OK, ""},
		"ConfigurationGuide": {documented("configuration.md"), findings.OK, ""},
		"User":               {basic(`"user": "` + user + `", "password-file": "crossplane-password"`), findings.Warning, "clear-text"},
		"Password":           {basic(`"user-file": "crossplane-user", "password": "` + password + `"`), findings.Warning, "clear-text"},
		"None":               {"", findings.Warning, "neither authentication nor TLS"},
	} {
		t.Run(name, func(t *testing.T) {
			address, err := testenv.FreeAddress()
			if err != nil {
				t.Fatal(err)
			}
			port := int(netip.MustParseAddrPort(address).Port())
			socket := map[string]any{"socket-type": "http", "socket-address": "127.0.0.1", "socket-port": port}
			if name != "None" {
				socket["authentication"] = json.RawMessage(strings.Replace(tc.authentication, "/etc/kea", dir, 1))
			}
			server := startServing(t, testenv.KeaOptions{Port: port, Extra: map[string]any{"control-sockets": []any{socket}}})
			found := expectDoctorErrors(t, 0, "", "--kea-url", server.URL, "--username", user, "--password-file", filepath.Join(dir, "crossplane-password"))
			expectFinding(t, found["control-sockets"], tc.severity, tc.message)
			if strings.Contains(fmt.Sprint(found), "s3cret") {
				t.Errorf("the report contains the credentials: %v", found)
			}
		})
	}
}

func TestDoctorPair(t *testing.T) {
	t.Parallel()
	reserved := testenv.DefaultSubnet()
	reserved.Reservations = []map[string]any{{"hw-address": "02:00:00:00:00:01", "ip-address": "10.123.0.50"}}
	pair := testenv.StartKeaPair(t, testenv.HotStandby,
		withDHCPListener(t, testenv.KeaOptions{Subnets: []testenv.Subnet{reserved, {ID: 2, Prefix: "10.2.0.0/24"}, {ID: 3, Prefix: "10.3.0.0/24"}}}),
		withDHCPListener(t, testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet(), {ID: 20, Prefix: "10.2.0.0/24"}}}))
	both := []string{"--kea-url", pair[0].URL, "--kea-url", pair[1].URL}
	found := expectDoctorErrors(t, 1, "subnets-differ subnet-ids-differ reservations-differ", both...)
	expectFinding(t, found["subnets-differ"], findings.Error, "10.3.0.0/24")
	expectFinding(t, found["reservations-differ"], findings.Error, "02:00:00:00:00:01")
	expectFinding(t, expectDoctorErrors(t, 1, "ha-partner", both[:2]...)["subnets-differ"], findings.Skipped, "kea2")
	pair[1].Kill()
	found = expectDoctorErrors(t, 2, "connection", both...)
	expectFinding(t, found["version"], findings.OK)
	expectFinding(t, found["reservations-differ"], findings.Skipped, "kea2")
}

func TestDoctorHealthyPair(t *testing.T) {
	t.Parallel()
	reserved := testenv.DefaultSubnet()
	reserved.Reservations = []object{{"hw-address": "02:00:00:00:00:01", "ip-address": "10.123.0.50"}}
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{reserved}}
	pair := testenv.StartKeaPair(t, testenv.HotStandby, withDHCPListener(t, o), withDHCPListener(t, o))
	text, _ := runDoctor(t, 0, "--kea-url", pair[0].URL, "--kea-url", pair[1].URL)
	const screenLines = 24
	if !strings.HasPrefix(text, "Servers kea1, kea2\n") || strings.Count(text, "\n") > screenLines {
		t.Errorf("want one section for both servers, and at most %d lines", screenLines)
	}
}

// TestDoctorDHCPv6 checks both daemons, and then swaps their URLs.
func TestDoctorDHCPv6(t *testing.T) {
	t.Parallel()
	subnet := testenv.DefaultSubnet6()
	subnet.Reservations = []map[string]any{{"duid": "00:03:00:01:02:00:00:00:00:01", "ip-addresses": []string{"2001:db8:123::10"}}}
	dhcp4 := startServing(t, testenv.KeaOptions{})
	dhcp6 := startServing(t, testenv.KeaOptions{
		DHCPv6:  true,
		Subnets: []testenv.Subnet{subnet},
		Extra: map[string]any{
			"host-reservation-identifiers": []string{"hw-address"},
			"mac-sources":                  []string{"rfc6939"},
		},
	})
	found := expectDoctorErrors(t, 1, "ignored-reservations", "--kea-url", dhcp4.URL, "--kea-dhcp6-url", dhcp6.URL)
	expectFinding(t, found["dhcp6 hooks"], findings.OK)
	expectFinding(t, found["dhcp6 snapshot"], findings.OK, "1 subnet, 1 reservation")
	expectFinding(t, found["dhcp6 mac-sources"], findings.Info, "does not include duid")
	expectFinding(t, found["dhcp6 reservation-settings"], findings.Warning, `["hw-address","duid"]`)
	expectFinding(t, found["dhcp6 ignored-reservations"], findings.Error, "2001:db8:123::10")
	expectFinding(t, found["ignored-reservations"], findings.OK)

	found = expectDoctorErrors(t, 2, "connection connection", "--kea-url", dhcp6.URL, "--kea-dhcp6-url", dhcp4.URL)
	expectFinding(t, found["connection"], findings.Error, "the server is kea-dhcp6")
	expectFinding(t, found["dhcp6 connection"], findings.Error, "the server is kea-dhcp4")
}

// testDoctorCluster needs a cluster without the provider's CRDs.
func testDoctorCluster(t *testing.T, plane *testenv.ControlPlane) {
	server := startServing(t, testenv.KeaOptions{})
	addUser := func(user envtest.User) (*envtest.AuthenticatedUser, []string) {
		added, err := plane.Env.AddUser(user, nil)
		if err != nil {
			t.Fatal(err)
		}
		kubeconfig, _ := added.KubeConfig()
		file := filepath.Join(t.TempDir(), "kubeconfig")
		if err := os.WriteFile(file, kubeconfig, 0o600); err != nil {
			t.Fatal(err)
		}
		return added, []string{"--kea-url", server.URL, "--kubeconfig", file}
	}
	admin, asAdmin := addUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}})
	found := expectDoctorErrors(t, 1, "crds crds crds", asAdmin...)
	expectFinding(t, found["permissions"], findings.Info, "no ServiceAccount")
	// Only a target with kea-dhcp6 servers needs the KeaReservation6 CRD.
	expectDoctorErrors(t, 2, "connection crds crds crds crds", append([]string{"--kea-dhcp6-url", server.URL + "/dhcp6"}, asAdmin...)...)

	commandLine, err := admin.Kubectl()
	if err != nil {
		t.Fatal(err)
	}
	for _, arguments := range [][]string{
		{"apply", "--server-side", "-k", filepath.Join(testenv.Root(), "cluster", "standalone")},
		{"wait", "--for=condition=Established", "customresourcedefinitions", "--all"},
		{"auth", "can-i", "watch", "secrets", "--all-namespaces", "--as=system:serviceaccount:provider-kea:provider-kea"},
	} {
		testenv.Eventually(t, "kubectl "+arguments[0], func(context.Context) error {
			if _, stderr, err := commandLine.Run(arguments...); err != nil {
				output, _ := io.ReadAll(stderr)
				return fmt.Errorf("%w: %s", err, output)
			}
			return nil
		})
	}
	_, asProvider := addUser(envtest.User{Name: "system:serviceaccount:provider-kea:provider-kea"})
	for _, arguments := range [][]string{asAdmin, asProvider} {
		expectFinding(t, expectDoctorErrors(t, 0, "", arguments...)["permissions"], findings.OK, "provider-kea/provider-kea")
	}
	found = expectDoctorErrors(t, 1, "permissions", append(asAdmin, "--service-account", "default/other")...)
	expectFinding(t, found["permissions"], findings.Error, "watch secrets", "delete keareservations.kea.crossplane.io")

	// A provider configuration also determines the storage, and may refer to a missing Secret.
	config := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(config, fmt.Appendf(nil, `{apiVersion: kea.crossplane.io/v1alpha1, kind: ClusterProviderConfig, metadata: {name: lab}, spec: {
  hosts: {storage: Database}, credentials: {source: None}, servers: [{name: open, url: "%[1]s"},
  {name: locked, url: "%[1]s/locked", credentials: {source: Secret, secretRef: {namespace: default, name: absent}}}]}}`, server.URL), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, stderr, err := commandLine.Run("apply", "-f", config); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	found = expectDoctorErrors(t, 2, "storage connection", append([]string{"--provider-config", "ClusterProviderConfig/lab"}, asAdmin[2:]...)...)
	expectFinding(t, found["storage"], findings.Error, "no hosts-database")
	expectFinding(t, found["crds"], findings.OK)

	// Unrestricted access is reported, and does not change the exit status.
	lab := append([]string{"--provider-config", "ClusterProviderConfig/lab"}, asAdmin[2:]...)
	patchLab := func(patch string) {
		if _, stderr, err := commandLine.Run("patch", "clusterproviderconfigs", "lab", "--type=json", "--patch="+patch); err != nil {
			t.Fatalf("%v: %s", err, stderr)
		}
	}
	patchLab(`[{"op": "remove", "path": "/spec/servers/1"}, {"op": "remove", "path": "/spec/hosts"}]`)
	expectFinding(t, expectDoctorErrors(t, 0, "", lab...)["access"], findings.Info, "anyone who may create a KeaSubnet or KeaReservation")
	patchLab(`[{"op": "add", "path": "/spec/access", "value": [{"subnets": ["10.64.0.0/16"]}]}]`)
	expectFinding(t, expectDoctorErrors(t, 0, "", lab...)["access"], findings.OK)
}
