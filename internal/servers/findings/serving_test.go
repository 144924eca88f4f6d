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
