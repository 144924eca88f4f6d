// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io"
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
}

var resultStyles = map[Result]terminal.Style{
	Passed:     terminal.Good,
	Failed:     terminal.Problem,
	Incomplete: terminal.Warning,
}

// A printer removes control characters from every line, because findings contain text from Kea.
type printer struct{ out *terminal.Writer }

func (p printer) wrap(style terminal.Style, label, text string) {
	label = kea.Printable(label)
	p.out.Wrap(style, label, kea.PrintableUpTo(text, kea.MaxMessage-len(label)))
}

func (p printer) line(style terminal.Style, text string) {
	p.out.Line(style, kea.Printable(text))
}

// Print writes the report for people: a line for each finding, followed by its first items and its
// remedy. The checks that passed are only counted.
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
	if r.Caution != "" {
		p.out.Blank()
		p.wrap(terminal.Warning, "Caution: ", r.Caution)
	}
	for _, setup := range r.Setup {
		p.setup(setup)
	}
	p.out.Blank()
	counts := map[findings.Severity]int{} // Summary counts a merged finding once for each server.
	for _, f := range mergeEqual(r.Findings) {
		counts[f.Severity]++
	}
	p.wrap(resultStyles[r.Result], "Result: ", fmt.Sprintf("%s (%s, %s, %d info, %d ok, %d skipped)", r.Result,
		findings.Count(counts[findings.Error], "error"), findings.Count(counts[findings.Warning], "warning"),
		counts[findings.Info], counts[findings.OK], counts[findings.Skipped]))
	if err := p.out.Flush(); err != nil {
		return fmt.Errorf("cannot print the results: %w", err)
	}
	return nil
}

func (p printer) section(s section) {
	p.line(terminal.Heading, s.title)
	if s.passed > 0 {
		p.line(terminal.Good, fmt.Sprintf("  %-8s %s", findings.OK, findings.Count(s.passed, "check")))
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
		p.wrap(terminal.Plain, detailIndent+"  ", "See the setup below.")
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

// label makes problems stand out without color.
func label(s findings.Severity) string {
	if s == findings.Error || s == findings.Warning {
		return strings.ToUpper(string(s))
	}
	return string(s)
}
