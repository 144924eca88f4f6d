// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A snippetCase is a site for which doctor prints a snippet.
type snippetCase struct {
	// snippet names a constant in snippets.go, and code is the check that prints it.
	snippet, code string

	kea                 testenv.KeaOptions
	isPair, hasDatabase bool
	// cause changes the site after the bystander has got its lease. It may be nil.
	cause func(*snippetSite)
	// follow does what the remedy says, once for each server that has the finding.
	follow func(*snippetSite, *testenv.Kea, findings.Finding)
}

var reservedHost = []object{{"hw-address": "02:00:00:00:00:01", "ip-address": "10.123.0.150"}}

// withReservation returns a Kea with global settings, and a reservation inside the pool.
func withReservation(global object) testenv.KeaOptions {
	subnet := testenv.DefaultSubnet()
	subnet.Reservations = reservedHost
	return testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}, Extra: global}
}

// withSecondSubnet returns the bystander's subnet, and a subnet with a user-context.
func withSecondSubnet(userContext object) []testenv.Subnet {
	return []testenv.Subnet{testenv.DefaultSubnet(), {ID: 2, Prefix: "10.2.0.0/24", Extra: object{"user-context": userContext}}}
}

var (
	withLogin = testenv.KeaOptions{Username: "admin", Password: "right"}
	// quickFailover notices a dead partner without Kea's default wait of one minute.
	quickFailover  = testenv.KeaOptions{MaxResponseDelay: 5 * time.Second}
	volatileLeases = object{"lease-database": object{"type": "memfile", "persist": false, "name": "own.csv"}}
)

var snippetCases = map[string]snippetCase{
	"OnlyUnixSocket": {snippet: "pasteSocket", code: "control-sockets", kea: testenv.KeaOptions{SocketOnly: true}, follow: addSocket},
	"PartnersUseAnOpenSocket": {
		snippet: "pasteLogin",
		code:    "control-sockets",
		kea:     testenv.KeaOptions{NoDedicatedListener: true},
		isPair:  true,
		follow:  addLogin,
	},
	"ClearTextLogin": {snippet: "pasteLogin", code: "control-sockets", cause: useClearTextLogin, follow: addLogin},
	"PlainPassword":  {snippet: "pasteTLS", code: "tls", kea: withLogin, cause: sendPlainPassword, follow: enableTLS},
	"WrongPassword":  {snippet: "pasteVersionGet", code: "login", kea: withLogin, cause: useWrongPassword, follow: tryRightPassword},
	"NoHooks":        {snippet: "pasteLibrary", code: "hooks", kea: testenv.KeaOptions{Hooks: []string{}}, follow: addLibraries},
	"NoInterface":    {snippet: "pasteInterfaces", code: "serving", cause: removeInterfaces, follow: addInterface},
	"NoInterface6": {
		snippet: "pasteInterfaces",
		code:    "serving",
		kea:     testenv.KeaOptions{DHCPv6: true},
		cause:   removeInterfaces,
		follow:  addInterface,
	},
	"Disabled":        {snippet: "pasteEnable", code: "serving", cause: disableDHCP, follow: runSnippet},
	"VolatileLeases":  {snippet: "pasteLeaseFile", code: "restart", kea: testenv.KeaOptions{Extra: volatileLeases}, follow: storeLeases},
	"VolatileLeases6": {snippet: "pasteLeaseFile", code: "restart", kea: testenv.KeaOptions{DHCPv6: true, Extra: volatileLeases}, follow: storeLeases},
	"LeaseChecks": {
		snippet: "pasteLeaseChecks",
		code:    "restart",
		kea: testenv.KeaOptions{
			Subnets: withSecondSubnet(object{"crossplane": object{"cluster": "uid", "resource": "dhcp/lab"}}),
			Extra:   object{"sanity-checks": object{"lease-checks": "fix-del"}},
		},
		follow: pasteGlobally,
	},
	"Option43FromSubOptions": {
		snippet: "pasteOption43",
		code:    "restart",
		kea: testenv.KeaOptions{Extra: object{
			"option-def": []object{{"name": "controller", "code": 1, "type": "ipv4-address", "space": "vendor-encapsulated-options-space"}},
			"option-data": []object{
				{"name": "vendor-encapsulated-options"},
				{"name": "controller", "space": "vendor-encapsulated-options-space", "data": "10.0.0.5"},
			},
		}},
		follow: defineOption43,
	},
	"NoHWAddress": {
		snippet: "pasteIdentifiers",
		code:    "ignored-reservations",
		kea:     withReservation(object{"host-reservation-identifiers": []string{"client-id"}}),
		follow:  pasteGlobally,
	},
	"NoDUID": {
		snippet: "pasteIdentifiers",
		code:    "reservation-settings",
		kea:     testenv.KeaOptions{DHCPv6: true, Extra: object{"host-reservation-identifiers": []string{"hw-address"}}},
		follow:  pasteGlobally,
	},
	"NotInSubnet": {
		snippet: "pasteInSubnet",
		code:    "ignored-reservations",
		kea:     withReservation(object{"reservations-in-subnet": false}),
		follow:  pasteIntoSubnet,
	},
	"OutOfPool": {
		snippet: "pasteOutOfPool",
		code:    "ignored-reservations",
		kea:     withReservation(object{"reservations-out-of-pool": true}),
		follow:  pasteIntoSubnet,
	},
	"GlobalReservation": {
		snippet: "pasteGlobal",
		code:    "ignored-reservations",
		kea:     testenv.KeaOptions{Extra: object{"reservations": reservedHost}},
		follow:  pasteGlobally,
	},
	"NetworkBoot": {
		snippet: "pasteMatchClientID",
		code:    "match-client-id",
		kea:     withReservation(object{"boot-file-name": "ipxe.efi"}),
		follow:  pasteIntoSubnet,
	},
	"MACSources": {
		snippet: "pasteMACSources",
		code:    "mac-sources",
		kea:     testenv.KeaOptions{DHCPv6: true, Extra: object{"mac-sources": []string{"remote-id"}}},
		follow:  pasteGlobally,
	},
	"DuplicateAddress": {snippet: "pasteDelete", code: "duplicate-addresses", hasDatabase: true, cause: reserveAddressTwice, follow: runSnippet},
	"UnreadableRow":    {snippet: "pasteSelect", code: "unreadable-rows", hasDatabase: true, cause: insertUnreadableRow, follow: deleteSelectedRow},
	"MixedServerNames": {
		snippet: "pasteHAServerName",
		code:    "ha-server-name",
		kea:     testenv.KeaOptions{Subnets: withSecondSubnet(object{"ha-server-name": "kea1"})},
		isPair:  true,
		follow:  pasteIntoSubnet,
	},
	"DeadPrimary":           {snippet: "pasteMaintenanceStart", code: "ha-scopes", kea: quickFailover, isPair: true, cause: killPrimary, follow: runSnippet},
	"SurvivorInMaintenance": {snippet: "pasteReset", code: "ha-scopes", kea: quickFailover, isPair: true, cause: killPrimaryInMaintenance, follow: runSnippet},
	"RemovedScope":          {snippet: "pasteScopes", code: "ha-scopes", isPair: true, cause: removeScope, follow: runSnippetOnPrimary},
}

func pasteGlobally(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.editAndRestart(server, func(global object) { s.pasteMembers(global, f.Paste) })
}

func pasteIntoSubnet(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.editAndRestart(server, func(global object) { s.pasteMembers(itemsOf(global, "subnet4")[0], f.Paste) })
}

func runSnippet(s *snippetSite, _ *testenv.Kea, f findings.Finding) { s.runShell(f.Paste) }

func runSnippetOnPrimary(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.findInRemedy(f, "unless you have just sent a command to its partner")
	if server == s.servers[0] {
		s.runShell(f.Paste)
	}
}

// findInRemedy returns the part of a remedy that matches a pattern. It ties a step of a case to the printed words.
func (s *snippetSite) findInRemedy(f findings.Finding, pattern string) string {
	s.t.Helper()
	found := regexp.MustCompile(pattern).FindString(f.Remedy)
	if found == "" {
		s.t.Fatalf("the remedy lacks %q: %s", pattern, f.Remedy)
	}
	return found
}

// addSocket moves the socket to a free port of the loopback interface.
func addSocket(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	socket := strings.NewReplacer("0.0.0.0", "127.0.0.1", "8004", strconv.Itoa(server.Port)).Replace(f.Paste)
	s.writeLogin(server, "right")
	s.editAndRestart(server, func(global object) { s.pasteItems(global, "control-sockets", socket) })
	s.urls[0] = fmt.Sprint("http://127.0.0.1:", server.Port)
}

func useClearTextLogin(s *snippetSite) {
	s.writeLogin(s.servers[0], "right")
	s.editAndRestart(s.servers[0], func(global object) {
		itemsOf(global, "control-sockets")[0]["authentication"] = object{"type": "basic", "clients": []object{{"user": "admin", "password": "right"}}}
	})
}

func addLogin(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.writeLogin(server, "right")
	s.editAndRestart(server, func(global object) {
		s.pasteMembers(itemsOf(global, "control-sockets")[0], f.Paste)
		for _, peer := range peersIn(global) {
			peer[s.findInRemedy(f, `basic-auth-user\S*`)] = "admin"
			peer[s.findInRemedy(f, "basic-auth-password-file")] = "/etc/kea/crossplane-password"
		}
	})
}

func peersIn(global object) []object {
	for _, hook := range itemsOf(global, "hooks-libraries") {
		if hook["library"] == testenv.HookHA {
			return itemsOf(itemsOf(hook["parameters"].(object), "high-availability")[0], "peers")
		}
	}
	return nil
}

// sendPlainPassword uses the unspecified address, which reaches this computer but is no loopback address.
func sendPlainPassword(s *snippetSite) {
	s.writeLogin(s.servers[0], "right")
	s.urls[0] = strings.Replace(s.urls[0], "127.0.0.1", "0.0.0.0", 1)
}

func enableTLS(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	files := testenv.NewCA(s.t, "private").IssueFiles(s.t, server.Dir)
	s.editAndRestart(server, func(global object) {
		server.EditConfig(s.t, func(o *testenv.KeaOptions) { o.TLS = files }) // Start then waits for a TLS handshake.
		s.pasteMembers(itemsOf(global, "control-sockets")[0], f.Paste)
	})
	s.urls[0] = strings.Replace(server.URL, "http:", "https:", 1)
	s.flags = append(s.flags, "--ca-file", files.CA)
}

func useWrongPassword(s *snippetSite) { s.writeLogin(s.servers[0], "wrong") }

func tryRightPassword(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.runShell(strings.Replace(f.Paste, "'admin'", "admin:right", 1)) // curl would prompt for the password.
	s.writeLogin(server, "right")
}

func addLibraries(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	s.editAndRestart(server, func(global object) { s.pasteItems(global, "hooks-libraries", f.Paste) })
}

func removeInterfaces(s *snippetSite) {
	s.editAndRestart(s.servers[0], func(global object) { global["interfaces-config"].(object)["interfaces"] = []string{} })
}

func addInterface(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	snippet := strings.NewReplacer("INTERFACE", "lo", "ADDRESS", "::1").Replace(f.Paste)
	s.editAndRestart(server, func(global object) { s.pasteMembers(global["interfaces-config"].(object), snippet) })
}

func disableDHCP(s *snippetSite) { send(s.t, s.servers[0], "dhcp-disable", object{}) }

func storeLeases(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	send(s.t, server, s.findInRemedy(f, `lease\d-write`), object{"filename": s.findInRemedy(f, `\S+\.csv`)})
	pasteGlobally(s, server, f)
}

// defineOption43 also checks that clients receive the same bytes as before.
func defineOption43(s *snippetSite, server *testenv.Kea, f findings.Finding) {
	const subOptions = "01040a000005"
	expectBytes := func() {
		s.awaitAnswer("an offer with option 43", func() error {
			offer, err := s.relay.Offer(bystander, s.leased, retransmission, 43)
			if got := hex.EncodeToString(offer.Options[43]); err == nil && got != subOptions {
				return fmt.Errorf("the option contains %q", got)
			}
			return err
		})
	}
	expectBytes()
	s.findInRemedy(f, "first replace them with hexadecimal data and csv-format: false")
	s.editAndRestart(server, func(global object) {
		global["option-data"] = []object{{"name": "vendor-encapsulated-options", "csv-format": false, "data": subOptions}}
		s.pasteItems(global, "option-def", f.Paste)
	})
	expectBytes()
}

func reserveAddressTwice(s *snippetSite) {
	for _, mac := range []string{"020000000001", "020000000002"} {
		s.database.Exec(s.t, "INSERT INTO hosts (dhcp_identifier, dhcp_identifier_type, dhcp4_subnet_id, ipv4_address) "+
			"VALUES (decode('"+mac+"', 'hex'), 0, 1, '10.123.0.50'::inet - '0.0.0.0')")
	}
}

// insertUnreadableRow inserts a DUID of one byte.
func insertUnreadableRow(s *snippetSite) {
	s.database.Exec(s.t, "INSERT INTO hosts (dhcp_identifier, dhcp_identifier_type, dhcp4_subnet_id) VALUES (decode('ab', 'hex'), 1, 1)")
}

func deleteSelectedRow(s *snippetSite, _ *testenv.Kea, f findings.Finding) {
	id, _, _ := strings.Cut(s.database.Exec(s.t, f.Paste), "|")
	s.database.Exec(s.t, "DELETE FROM hosts WHERE host_id = "+id)
}

// killPrimary waits for the standby's warning ha-state, which lasts until the primary returns.
func killPrimary(s *snippetSite) {
	s.servers[0].Kill()
	testenv.Eventually(s.t, "the standby to lose contact", func(context.Context) error {
		if problemsIn(s.getFindings())["kea2 ha-state"] == "" {
			return errors.New("its state is normal")
		}
		return nil
	})
}

func killPrimaryInMaintenance(s *snippetSite) {
	send(s.t, s.servers[0], "ha-maintenance-start", object{})
	killPrimary(s)
}

func removeScope(s *snippetSite) { send(s.t, s.servers[0], "ha-scopes", object{"scopes": []string{}}) }
