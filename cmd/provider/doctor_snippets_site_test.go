// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/doctor"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

const (
	bystander = "02:00:00:00:01:01"
	newcomer  = "02:00:00:00:01:02"
	// retransmission is how long a client waits for an answer.
	retransmission = time.Second
)

// A snippetSite is a Kea or a hot-standby pair with one running client, the bystander.
type snippetSite struct {
	t        *testing.T
	servers  []*testenv.Kea
	database *testenv.Postgres
	// Only the relay of the servers' family is set.
	relay  *testenv.Relay
	relay6 *relay6.Relay
	// urls and flags are doctor's arguments.
	urls, flags []string
	// leased is the bystander's address.
	leased netip.Addr
}

func newSnippetSite(t *testing.T, c snippetCase) *snippetSite {
	t.Helper()
	s := &snippetSite{t: t}
	if c.hasDatabase {
		s.database = testenv.StartPostgres(t)
	}
	options := [2]testenv.KeaOptions{c.kea, c.kea}
	for i := range options {
		options[i].Extra = maps.Clone(c.kea.Extra)
		options[i].Postgres = s.database
	}
	if c.kea.DHCPv6 {
		s.relay6 = relay6.New(t, &options[0])
		s.flags = []string{"--kea-url", startServing(t, testenv.KeaOptions{}).URL}
	} else {
		s.relay = testenv.NewRelay(t, len(options))
		s.relay.Configure(0, &options[0])
		s.relay.Configure(1, &options[1])
	}
	if c.isPair {
		pair := testenv.StartKeaPair(t, testenv.HotStandby, options[0], options[1])
		s.servers = pair[:]
	} else {
		s.servers = []*testenv.Kea{testenv.StartKea(t, options[0])}
	}
	for _, server := range s.servers {
		s.urls = append(s.urls, server.URL)
	}
	s.leased = s.awaitLease(bystander)
	return s
}

// getFindings runs doctor.
func (s *snippetSite) getFindings() []findings.Finding {
	s.t.Helper()
	urlFlag := "--kea-url"
	if s.relay6 != nil {
		urlFlag = "--kea-dhcp6-url"
	}
	arguments := slices.Concat([]string{"doctor", "-o", "json"}, s.flags)
	for _, url := range s.urls {
		arguments = append(arguments, urlFlag, url)
	}
	_, stdout, stderr := tryCommand(s.t, arguments...)
	var report doctor.Report
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		s.t.Fatalf("%v: %s", err, stderr)
	}
	return report.Findings
}

// awaitAnswer repeats a DHCP exchange until a server answers. A refusal fails the test.
func (s *snippetSite) awaitAnswer(what string, exchange func() error) {
	s.t.Helper()
	testenv.Eventually(s.t, what, func(context.Context) error {
		err := exchange()
		if err != nil && !errors.Is(err, testenv.ErrNoAnswer) {
			s.t.Fatalf("%s: %v", what, err)
		}
		return err
	})
}

func (s *snippetSite) awaitLease(mac string) (address netip.Addr) {
	s.t.Helper()
	s.awaitAnswer("a lease for "+mac, func() (err error) {
		if s.relay6 != nil {
			address, err = s.relay6.Lease(relay6.Device{DUID: relay6.LinkLayerDUID(mac), IAID: 1}, netip.MustParseAddr("2001:db8:123::1"), retransmission)
		} else {
			address, err = s.relay.Lease(mac, netip.MustParseAddr("10.123.0.1"), retransmission)
		}
		return err
	})
	return address
}

// expectBystanderUnharmed lets a new client ask first, which would get the address of a lost lease.
func (s *snippetSite) expectBystanderUnharmed() {
	s.t.Helper()
	if s.awaitLease(newcomer) == s.leased {
		s.t.Fatalf("a new client gets the bystander's address %s", s.leased)
	}
	if s.relay != nil {
		s.awaitAnswer("the bystander's renewal", func() error { return s.relay.Renew(bystander, s.leased, retransmission) })
	}
	if got := s.awaitLease(bystander); got != s.leased {
		s.t.Errorf("the bystander moves from %s to %s", s.leased, got)
	}
}

// editAndRestart changes the object Dhcp4 or Dhcp6 in a server's file. The server's directory stands in for /etc/kea.
func (s *snippetSite) editAndRestart(server *testenv.Kea, change func(global object)) {
	s.t.Helper()
	var file map[string]object
	text, err := os.ReadFile(server.Config)
	if err := cmp.Or(err, json.Unmarshal(text, &file)); err != nil {
		s.t.Fatal(err)
	}
	for _, global := range file {
		change(global)
	}
	if text, err = json.Marshal(file); err != nil {
		s.t.Fatal(err)
	}
	s.writeFile(server.Config, strings.ReplaceAll(string(text), "/etc/kea", server.Dir))
	server.Stop()
	server.Start(s.t)
}

// pasteMembers adds the members in a snippet to an object, in place of those with the same names.
func (s *snippetSite) pasteMembers(into object, snippet string) {
	s.t.Helper()
	if err := json.Unmarshal([]byte("{"+snippet+"}"), &into); err != nil {
		s.t.Fatalf("%s: %v", snippet, err)
	}
}

// pasteItems appends the items in a snippet to a list of an object.
func (s *snippetSite) pasteItems(into object, list, snippet string) {
	s.t.Helper()
	var items []object
	if err := json.Unmarshal([]byte("["+snippet+"]"), &items); err != nil {
		s.t.Fatalf("%s: %v", snippet, err)
	}
	into[list] = append(itemsOf(into, list), items...)
}

// itemsOf returns a list of objects in decoded JSON.
func itemsOf(parent object, list string) (out []object) {
	items, _ := parent[list].([]any)
	for _, item := range items {
		out = append(out, item.(object))
	}
	return out
}

// writeLogin creates the files that the snippet for authentication names, and gives doctor the same login.
func (s *snippetSite) writeLogin(server *testenv.Kea, password string) {
	s.t.Helper()
	passwordFile := filepath.Join(server.Dir, "crossplane-password")
	s.writeFile(filepath.Join(server.Dir, "crossplane-user"), "admin\n")
	s.writeFile(passwordFile, password+"\n")
	s.flags = []string{"--username=admin", "--password-file", passwordFile}
}

func (s *snippetSite) writeFile(name, content string) {
	s.t.Helper()
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// runShell runs a shell command that sends a command to Kea, which must succeed.
func (s *snippetSite) runShell(command string) {
	s.t.Helper()
	out, err := exec.Command("sh", "-c", command).CombinedOutput()
	if err != nil || !strings.Contains(string(out), `"result": 0`) {
		s.t.Fatalf("%s: %v\n%s", command, err, out)
	}
}
