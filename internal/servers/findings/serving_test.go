// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestServingProblems(t *testing.T) {
	const down, taken = "the interface eth1 is down", "Failed to open socket on interface eth1, reason: Failed to bind socket 16 to 10.0.0.1/port=67"
	sockets := func(socketError string, interfaces ...string) func(*Server) {
		return func(s *Server) {
			s.SocketErrors = []string{socketError}
			s.Configuration.Globals.Interfaces = interfaces
		}
	}
	const takenElsewhere = "Failed to open socket on interface virbr0, reason: failed to bind fallback socket to address 192.168.122.1, port 67"
	unheard := func(change func(*Server)) func(*Server) {
		return func(s *Server) {
			change(s)
			s.Packets.NoneReceived = true
		}
	}
	paused := func(d time.Duration, state string) func(*Server) {
		return func(s *Server) {
			s.Disabled = kea.DisabledByProgram
			s.DisabledFor = d
			s.HA = []kea.HAStatus{{State: state}}
		}
	}
	for name, tc := range map[string]struct {
		change  func(*Server)
		problem string
		silent  bool
	}{
		"OnlyInterfaceDown":     {sockets(down, "eth1"), down, true},
		"OneInterfaceDown":      {sockets(down, "eth1", "eth10"), down, false},
		"UnusedPort":            {sockets(down, "*"), "", false},
		"OutdatedConfiguration": {sockets(down, "eth0"), "", false},
		"NewUnlistedInterface":  {unheard(sockets(down, "eth0")), "", false},
		"PortTakenElsewhere":    {sockets(takenElsewhere, "*"), "", false},
		"OnlyUsedLinkDown":      {unheard(sockets(down, "*")), down, true},
		"PortTakenBehindRelay":  {unheard(sockets(takenElsewhere, "*")), takenElsewhere, true},
		"PortTakenInSubnet":     {sockets(taken, "*"), taken, false},
		"PortTakenInAllSubnets": {unheard(sockets(taken, "*")), taken, true},
		"NamedBesideWildcard":   {sockets(down, "*", "eth1"), down, false},
		"NamedBySubnet": {func(s *Server) {
			sockets(down, "*")(s)
			s.setSelector(10, kea.Selector{Interface: "eth1"})
		}, down, false},
		"Maintenance":   {paused(time.Hour, "in-maintenance"), "", false},
		"NineRefusals":  {func(s *Server) { s.Packets.RefusedOffers = 9 }, "", false},
		"TenRefusals":   {func(s *Server) { s.Packets.RefusedOffers = 10 }, "keeps refusing", false},
		"Synchronizing": {paused(time.Minute, "syncing"), "", false},
		"StuckWaiting":  {paused(3*time.Minute, "waiting"), "keeps DHCP paused", true},
		"BackupServer":  {paused(time.Hour, "backup"), "", false},
		"Terminated":    {func(s *Server) { s.HA = []kea.HAStatus{{State: "terminated"}} }, "repeat ha-reset", false},
		"PartnerNotListed": {func(s *Server) {
			s.HA = []kea.HAStatus{{State: "hot-standby", PeerName: "kea2"}}
		}, "partner kea2", false},
	} {
		s := healthy("kea1")
		tc.change(s)
		got := strings.Join(Problems(s, []*Server{s}), "; ")
		if !strings.Contains(got, tc.problem) || (got == "") != (tc.problem == "") || AnswersNobody(s) != tc.silent {
			t.Errorf("%s: got %q, silent %t; want %q, silent %t", name, got, AnswersNobody(s), tc.problem, tc.silent)
		}
	}
}

// The reference must list the checks that the Healthy condition and the status warnings report.
func TestStatusIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range checks {
		row := regexp.MustCompile("(?m)^\\| `" + c.code + "` \\|.*\\|(.*)\\|$").FindStringSubmatch(string(page))
		if row == nil {
			t.Errorf("check %s has no row in docs/reference/commands.md", c.code)
			continue
		}
		namesHealthy := strings.Contains(row[1], "`Healthy`")
		omitsWarnings := c.inStatus && !strings.Contains(row[1], "warnings")
		if namesHealthy != c.inHealthy || omitsWarnings {
			t.Errorf("check %s has inHealthy %t and inStatus %t: update its row in docs/reference/commands.md",
				c.code, c.inHealthy, c.inStatus)
		}
	}
}
