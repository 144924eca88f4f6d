// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

func TestCodesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n### Checks\n")
	section, _, _ = strings.Cut(section, "\n#")
	var documented []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|.*\\|(.*)\\|$").FindAllStringSubmatch(section, -1) {
		documented = append(documented, row[1])
		if !regexp.MustCompile("`Ready`|`Healthy`|warnings|resource|alert|log").MatchString(row[2]) {
			t.Errorf("decide where a running provider shows the check %s, and name that place in docs/reference/commands.md", row[1])
		}
	}
	codes := slices.Concat(findings.Codes(kea.DHCPv4), findings.Codes(kea.DHCPv6), []string{codeUsage, objectsCode(lifecycle.Subnet), objectsCode(lifecycle.Reservation)}, ClusterCodes)
	slices.Sort(codes)
	slices.Sort(documented)
	if diff := cmp.Diff(slices.Compact(codes), documented); diff != "" {
		t.Errorf("update the table of checks in docs/reference/commands.md (-code +page):\n%s", diff)
	}
}

func TestResult(t *testing.T) {
	for want, cases := range map[Result][][]findings.Severity{
		Passed:     {{findings.OK}, {findings.Info, findings.Warning}},
		Failed:     {{findings.Error}, {findings.Skipped, findings.Error}},
		Incomplete: {{findings.OK, findings.Skipped}},
	} {
		for _, severities := range cases {
			var found []findings.Finding
			for _, s := range severities {
				found = append(found, findings.Finding{Severity: s})
			}
			if got := NewReport(nil, Usage{}, found).Result; got != want {
				t.Errorf("%v: want %s, got %s", severities, want, got)
			}
		}
	}
}

func TestCaution(t *testing.T) {
	inMemory := findings.Finding{Code: "restart", Severity: findings.Warning}
	for name, tc := range map[string]struct {
		other findings.Finding
		want  bool
	}{
		"HealthySite":    {findings.Finding{Code: "tls", Severity: findings.Info}, false},
		"OtherWarning":   {findings.Finding{Code: "options", Severity: findings.Warning}, true},
		"VolatileLeases": {findings.Finding{Code: "restart", Severity: findings.Warning, Paste: "{}"}, true},
	} {
		d := Daemon{Servers: []*findings.Server{{}}, Findings: []findings.Finding{inMemory, tc.other}}
		if got := d.mayNeedRestart(); got != tc.want {
			t.Errorf("%s: the report has a caution: %t, want %t", name, got, tc.want)
		}
	}
}

func TestPrint(t *testing.T) {
	report := Report{
		Result: Failed,
		Findings: []findings.Finding{
			{
				Code:     "full-pools",
				Server:   "kea1",
				Severity: findings.Error,
				Message:  "full",
				Items:    strings.Fields("a b c d e f g"),
				Remedy:   "enlarge",
				Paste:    "{}",
			},
			{Code: "tls", Server: "kea1", Severity: findings.Info, Message: "plain"},
			{Code: "tls", Server: "kea2", Severity: findings.Info, Message: "plain"},
			{Code: "ha-partner", Severity: findings.Warning, Message: "x\x1b[2J\ny", Items: []string{"x"}, NamesItems: true},
			{Code: codeCRDs, Severity: findings.OK, Message: "served"},
		},
	}
	const want = `Server kea1
  ERROR    full-pools            full
           - a
           - b
           - c
           - d
           - e
           - and 2 more; -o json lists all
           Remedy: enlarge
             {}

Servers kea1, kea2
  info     tls                   plain

All servers
  WARNING  ha-partner            x [2J y

Cluster
  ok       1 check

Result: failed (1 error, 1 warning, 1 info, 1 ok, 0 skipped)
`
	var got strings.Builder
	if err := report.Print(&got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestPrintUnreadServer(t *testing.T) {
	var got strings.Builder
	if err := NewReport([]Daemon{NewDaemon([]*findings.Server{{Name: "kea1", URL: "http://kea1", Err: errors.New("down")}})}, Usage{}, nil).Print(&got); err != nil {
		t.Fatal(err)
	}
	if text := got.String(); strings.Count(text, "\n") > 10 || !regexp.MustCompile(`skipped +\d+ checks +the server could not be read`).MatchString(text) {
		t.Errorf("want one line for the server's skipped checks, got:\n%s", text)
	}
}

// TestPrintBothDaemons checks that two daemons with the same server name get their own sections.
func TestPrintBothDaemons(t *testing.T) {
	down := func(f kea.Family) []*findings.Server {
		return []*findings.Server{{Name: "kea1", Family: f, Err: errors.New("down")}}
	}
	var got strings.Builder
	if err := NewReport([]Daemon{NewDaemon(down(kea.DHCPv4)), NewDaemon(down(kea.DHCPv6))}, Usage{}, nil).Print(&got); err != nil {
		t.Fatal(err)
	}
	sections := regexp.MustCompile(`(?m)^(.+)\n(?:  ERROR.*\n(?: {11}.*\n)*)?  skipped +\d+ checks`).FindAllStringSubmatch(got.String(), -1)
	var titles []string
	for _, s := range sections {
		titles = append(titles, s[1])
	}
	if want := []string{"Server kea1", "All servers", "DHCPv6 server kea1", "All DHCPv6 servers"}; !slices.Equal(titles, want) {
		t.Errorf("want the skipped checks of %q, got:\n%s", want, &got)
	}
}
