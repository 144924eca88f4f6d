// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/cli/terminal"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// detailIndent precedes the lines below a finding.
const detailIndent = "           "

var severityStyles = map[findings.Severity]terminal.Style{
	findings.Error:   terminal.Problem,
	findings.Warning: terminal.Warning,
	findings.OK:      terminal.Good,
}

var resultStyles = map[Result]terminal.Style{
	Passed:     terminal.Good,
	Failed:     terminal.Problem,
	Incomplete: terminal.Warning,
}

// A printer removes control characters from every line, because findings contain text from Kea.
type printer struct{ out *terminal.Writer }

func (p printer) wrap(style terminal.Style, label, text string) {
	label = kea.Printable(label, kea.MaxMessage)
	p.out.Wrap(style, label, kea.Printable(text, kea.MaxMessage-len(label)))
}

func (p printer) line(style terminal.Style, text string) {
	p.out.Line(style, kea.Printable(text, kea.MaxMessage))
}

// Print writes the report for people: a line for each finding, followed by its first items and its
// remedy. In a terminal, the checks that passed share one line in each section.
func (r Report) Print(to io.Writer) error {
	p := printer{terminal.NewWriter(to)}
	for i, s := range sectionsOf(withUnreadMerged(r.Findings)) {
		if i > 0 {
			p.out.Blank()
		}
		p.section(s)
	}
	for _, text := range usageTable(r.Addresses) {
		p.line(terminal.Plain, text)
	}
	for _, setup := range r.Setup {
		p.setup(setup)
	}
	p.out.Blank()
	s := r.Summary
	p.wrap(resultStyles[r.Result], "Result: ", fmt.Sprintf("%s (%s, %s, %d info, %d ok, %d skipped)", r.Result,
		findings.Count(s.Error, "error"), findings.Count(s.Warning, "warning"), s.Info, s.OK, s.Skipped))
	if err := p.out.Flush(); err != nil {
		return fmt.Errorf("cannot print the results: %w", err)
	}
	return nil
}

func (p printer) section(s section) {
	p.line(terminal.Heading, s.title)
	if p.out.IsTerminal() {
		s.findings = withPassedMerged(s.findings)
	}
	for _, f := range s.findings {
		p.finding(f)
	}
}

func (p printer) finding(f findings.Finding) {
	p.wrap(severityStyles[f.Severity], fmt.Sprintf("  %-8s %-21s ", label(f.Severity), f.Code), f.Message)
	if !f.NamesItems {
		for _, item := range f.Items[:min(len(f.Items), findings.MaxNamed)] {
			p.wrap(terminal.Plain, detailIndent+"- ", item)
		}
		if more := len(f.Items) - findings.MaxNamed; more > 0 {
			p.wrap(terminal.Plain, detailIndent+"- ", fmt.Sprintf("and %d more; -o json lists all", more))
		}
	}
	if f.Remedy != "" {
		p.wrap(terminal.Plain, detailIndent+"Remedy: ", f.Remedy)
	}
	if f.InSetup {
		p.wrap(terminal.Plain, detailIndent+"  ", "See the setup of "+f.Server+" below.")
	} else if f.Paste != "" {
		p.line(terminal.Plain, detailIndent+"  "+f.Paste)
	}
}

func (p printer) setup(setup findings.Setup) {
	p.out.Blank()
	p.wrap(terminal.Heading, "", "Setup of "+setup.Server+": "+setup.Remedy)
	p.out.Blank()
	for text := range strings.SplitSeq(setup.Paste, "\n") {
		p.line(terminal.Plain, "  "+text)
	}
}

// A section contains consecutive findings with the same title.
type section struct {
	title    string
	findings []findings.Finding
}

func sectionsOf(all []findings.Finding) (out []section) {
	for _, f := range all {
		title := sectionOf(f)
		if len(out) == 0 || out[len(out)-1].title != title {
			out = append(out, section{title: title})
		}
		last := &out[len(out)-1]
		last.findings = append(last.findings, f)
	}
	return out
}

// withPassedMerged replaces the checks that passed with one finding that lists their codes.
func withPassedMerged(all []findings.Finding) []findings.Finding {
	var passed []string
	var others []findings.Finding
	for _, f := range all {
		if f.Severity == findings.OK {
			passed = append(passed, f.Code)
		} else {
			others = append(others, f)
		}
	}
	if len(passed) < 2 {
		return all
	}
	merged := findings.Finding{
		Severity: findings.OK,
		Code:     findings.Count(len(passed), "check"),
		Message:  strings.Join(passed, ", "),
	}
	return slices.Insert(others, 0, merged)
}

// withUnreadMerged replaces the checks that were skipped because of an unreadable server with their
// number, so that the server's error stays on the screen.
func withUnreadMerged(all []findings.Finding) (out []findings.Finding) {
	type cause struct{ daemon, server, message string }
	positions := map[cause]int{}
	counts := map[cause]int{}
	for _, f := range all {
		if f.Severity == findings.Skipped && strings.HasSuffix(f.Message, findings.NotRead) {
			c := cause{f.Daemon, f.Server, f.Message}
			counts[c]++
			if counts[c] > 1 {
				out[positions[c]].Code = findings.Count(counts[c], "check")
				continue
			}
			positions[c] = len(out)
		}
		out = append(out, f)
	}
	return out
}

func sectionOf(f findings.Finding) string {
	family := ""
	if f.Daemon == findings.Daemon(kea.DHCPv6) {
		family = "DHCPv6 "
	}
	switch {
	case f.Server != "" && family != "":
		return family + "server " + f.Server
	case f.Server != "":
		return "Server " + f.Server
	case slices.Contains(ClusterCodes, f.Code):
		return "Cluster"
	default:
		return "All " + family + "servers"
	}
}

// label makes problems stand out without color.
func label(s findings.Severity) string {
	if s == findings.Error || s == findings.Warning {
		return strings.ToUpper(string(s))
	}
	return string(s)
}
