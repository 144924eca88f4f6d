// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A row is the name and the value of one figure.
type row struct {
	what, got string
}

// A report contains the figures of one run.
type report struct {
	// section is the heading in the page above the table of these figures.
	section  string
	machines int
	about    string
	rows     []row
	took     time.Duration
}

// step adds the rows of a step. It prints them immediately, because a large fleet takes an hour.
func (r *report) step(name string, rows []row) {
	r.rows = append(r.rows, rows...)
	for _, x := range rows {
		fmt.Fprintf(os.Stdout, "%-9s %s: %s\n", name, x.what, x.got)
	}
}

// ofPreviousBuild marks rows as figures of the program in -previous.
func ofPreviousBuild(rows []row) []row {
	for i := range rows {
		rows[i].what += ", previous build"
	}
	return rows
}

// thousands formats 1000 as 1,000.
func thousands(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%d,%03d", n/1000, n%1000)
}

// figures returns the measured rows, followed by the environment.
func (r *report) figures() []row {
	return slices.Concat(r.rows, []row{{what: environment, got: r.about}})
}

// String lists all figures, including those that the page omits.
func (r *report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s machines, measured in %s:\n", thousands(r.machines), r.took.Round(time.Second))
	for _, x := range r.figures() {
		fmt.Fprintf(&b, "  %s: %s\n", x.what, x.got)
	}
	return b.String()
}

var number = regexp.MustCompile(`[\d.]+`)

// median combines several reports. Each row contains the median value, followed by the range.
func median(reports []*report) *report {
	if len(reports) == 1 {
		return reports[0]
	}
	out := *reports[0]
	out.about += fmt.Sprintf("; median of %d runs", len(reports))
	out.rows = nil
	for i := range reports[0].rows {
		var rows []row
		for _, r := range reports {
			rows = append(rows, r.rows[i])
		}
		out.rows = append(out.rows, medianRow(rows))
	}
	return &out
}

// medianRow returns the median of rows, compared by the first number in their values.
func medianRow(rows []row) row {
	first := func(r row) float64 {
		v, _ := strconv.ParseFloat(number.FindString(r.got), 64)
		return v
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(first(a), first(b)) })
	out := rows[len(rows)/2]
	least := first(rows[0])
	most := first(rows[len(rows)-1])
	if least != most {
		out.got += fmt.Sprintf(" [%g to %g]", least, most)
	}
	return out
}

func TestMedian(t *testing.T) {
	run := func(got ...string) *report {
		r := &report{}
		for _, g := range got {
			r.rows = append(r.rows, row{got: g})
		}
		return r
	}
	got := median([]*report{run("30.5 (all in 3 s)", "0"), run("9.25 (all in 9 s)", "0"), run("28 (all in 4 s)", "0")})
	want := []row{{got: "28 (all in 4 s) [9.25 to 30.5]"}, {got: "0"}}
	if diff := gocmp.Diff(want, got.rows, gocmp.AllowUnexported(row{})); diff != "" {
		t.Errorf("median(): -want, +got:\n%s", diff)
	}
}

const (
	// environment is the name of the row that describes the computer and the versions.
	environment = "Environment"
	notMeasured = "–"
)

// details matches the breakdown in parentheses after a value, which the page omits.
var details = regexp.MustCompile(` \([^)]*\)`)

func pagePath() string { return filepath.Join(testenv.Root(), "docs", "design", "benchmarks.md") }

// write updates the column of the report's fleet size in the page, and redraws the chart.
func (r *report) write(file string) error {
	page, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	updated := r.update(string(page))
	return errors.Join(
		os.WriteFile(file, []byte(updated), 0o600),
		os.WriteFile(chartPath(), []byte(chart(updated)), 0o600),
	)
}

// update replaces one column of the section's table, or appends the column for a new size. The page
// decides which figures the table shows. Rows that the run did not measure get a dash, so that a
// column never mixes runs.
func (r *report) update(page string) string {
	values := map[string]string{}
	for _, x := range r.figures() {
		values[x.what] = details.ReplaceAllString(x.got, "")
	}
	values[environment] = withoutStated(r.about, page)
	values["Figure"] = thousands(r.machines) + " machines"
	values["---"] = "---"

	lines := strings.Split(page, "\n")
	column := -1
	section := ""
	for i, line := range lines {
		if heading, ok := strings.CutPrefix(line, "## "); ok {
			section = heading
		}
		cells := cellsOf(line)
		if cells == nil || section != r.section {
			continue
		}
		if column < 0 {
			column = slices.Index(cells, values["Figure"])
			if column < 0 {
				column = len(cells)
			}
		}
		if column == len(cells) {
			cells = append(cells, "")
		}
		cells[column] = cmp.Or(values[cells[0]], notMeasured)
		lines[i] = "| " + strings.Join(cells, " | ") + " |"
	}
	return strings.Join(lines, "\n")
}

// withoutStated removes the parts of an environment that the page states above its first table.
func withoutStated(about, page string) string {
	method, _, _ := strings.Cut(page, "\n|")
	isStated := func(part string) bool { return strings.Contains(method, part) }
	return strings.Join(slices.DeleteFunc(strings.Split(about, "; "), isStated), "; ")
}

// cellsOf returns the cells of a table row, or nil for any other line.
func cellsOf(line string) []string {
	if !strings.HasPrefix(line, "|") {
		return nil
	}
	cells := strings.Split(strings.Trim(line, "|"), "|")
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

func TestUpdate(t *testing.T) {
	const page = `Measured with Go 1.26.
| Figure | 1,000 machines | 10,000 machines |
| --- | --- | --- |
| Rate | 1 | 2 |
| Old | 3 | 4 |
| Environment | a | b |
`
	const otherSection = "## Other\n| Rate | 5 | 6 |\n"
	for machines, want := range map[int]string{
		1000: `Measured with Go 1.26.
| Figure | 1,000 machines | 10,000 machines |
| --- | --- | --- |
| Rate | 7 [6 to 8] | 2 |
| Old | – | 4 |
| Environment | 2 cores (CPU) | b |
`,
		250: `Measured with Go 1.26.
| Figure | 1,000 machines | 10,000 machines | 250 machines |
| --- | --- | --- | --- |
| Rate | 1 | 2 | 7 [6 to 8] |
| Old | 3 | 4 | – |
| Environment | a | b | 2 cores (CPU) |
`,
	} {
		r := &report{
			machines: machines,
			about:    "2 cores (CPU); Go 1.26",
			rows:     []row{{what: "Rate", got: "7 (all in 3 s) [6 to 8]"}, {what: "Unlisted", got: "9"}},
		}
		if diff := gocmp.Diff(want+otherSection, r.update(page+otherSection)); diff != "" {
			t.Errorf("update() for %d machines: -want, +got:\n%s", machines, diff)
		}
	}
}

// TestPageRows checks that the benchmark reports every figure in the page under the same name.
// Otherwise, a long run would replace the figure with a dash.
func TestPageRows(t *testing.T) {
	var code string
	files, _ := filepath.Glob("*.go") // The pattern is valid.
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		code += string(text)
	}
	page, err := os.ReadFile(pagePath())
	if err != nil {
		t.Fatal(err)
	}
	_, tables, found := strings.Cut(string(page), "| Figure ")
	if !found {
		t.Fatal("the page has no table of figures")
	}
	for line := range strings.SplitSeq("| Figure "+tables, "\n") {
		if cells := cellsOf(line); cells != nil && !strings.Contains(code, strconv.Quote(cells[0])) {
			t.Errorf("the benchmark has no figure %q", cells[0])
		}
	}
}
