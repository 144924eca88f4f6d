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

// A row is one figure: its name, its value, and the computer's baseline in the same run.
type row struct {
	what, got, limit string
}

// A report contains the figures of one run.
type report struct {
	// section is the heading in the page above the table of these figures.
	section  string
	machines int
	about    string
	limits   limits
	rows     []row
	took     time.Duration
}

// step adds the rows of a step. It prints them immediately, because a large fleet takes an hour.
func (r *report) step(name string, rows []row) {
	r.rows = append(r.rows, rows...)
	for _, x := range rows {
		fmt.Fprintf(os.Stdout, "%-9s %s: %s", name, x.what, x.got)
		if x.limit != "" {
			fmt.Fprintf(os.Stdout, "; limit %s", x.limit)
		}
		fmt.Fprintln(os.Stdout)
	}
}

// thousands formats 1000 as 1,000.
func thousands(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%d,%03d", n/1000, n%1000)
}

// figures returns the measured rows, followed by the baselines and the environment.
func (r *report) figures() []row {
	if r.limits == (limits{}) {
		return slices.Concat(r.rows, []row{{what: environment, got: r.about}})
	}
	return slices.Concat(r.rows, []row{
		{what: "Baseline: machines per second that the API server allows", got: fmt.Sprintf("%.0f", r.limits.baseline())},
		{what: "Baseline: reservation-add commands per second", got: fmt.Sprintf("%.0f", r.limits.add)},
		{what: environment, got: r.about},
	})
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
	sorted := slices.SortedStableFunc(slices.Values(reports), func(a, b *report) int {
		return cmp.Compare(a.limits.baseline(), b.limits.baseline())
	})
	if len(sorted) == 1 {
		return sorted[0]
	}
	out := *sorted[len(sorted)/2]
	out.about += fmt.Sprintf("; median of %d runs", len(sorted))
	out.rows = nil
	for i := range sorted[0].rows {
		var rows []row
		for _, r := range sorted {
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
	run := func(limit float64, got ...string) *report {
		r := &report{limits: limits{create: limit, machine: limit, status: limit, ncStatus: limit}}
		for _, g := range got {
			r.rows = append(r.rows, row{got: g})
		}
		return r
	}
	got := median([]*report{run(300, "30.5 (all in 3 s)", "0"), run(100, "9.25 (all in 9 s)", "0"), run(200, "28 (all in 4 s)", "0")})
	want := []row{{got: "28 (all in 4 s) [9.25 to 30.5]"}, {got: "0"}}
	if diff := gocmp.Diff(want, got.rows, gocmp.AllowUnexported(row{})); diff != "" {
		t.Errorf("median(): -want, +got:\n%s", diff)
	}
	if got.limits.create != 200 {
		t.Errorf("median() has the limits %+v, want those of the run in the middle", got.limits)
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
	values[environment] = r.about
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
	const page = `Text.
| Figure | 1,000 machines | 10,000 machines |
| --- | --- | --- |
| Rate | 1 | 2 |
| Old | 3 | 4 |
| Environment | a | b |
`
	const otherSection = "## Other\n| Rate | 5 | 6 |\n"
	for machines, want := range map[int]string{
		1000: `Text.
| Figure | 1,000 machines | 10,000 machines |
| --- | --- | --- |
| Rate | 7 [6 to 8] | 2 |
| Old | – | 4 |
| Environment | 2 cores (CPU) | b |
`,
		250: `Text.
| Figure | 1,000 machines | 10,000 machines | 250 machines |
| --- | --- | --- | --- |
| Rate | 1 | 2 | 7 [6 to 8] |
| Old | 3 | 4 | – |
| Environment | a | b | 2 cores (CPU) |
`,
	} {
		r := &report{
			machines: machines,
			about:    "2 cores (CPU)",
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
	files := []string{
		"allocation_test.go", "backlog_test.go", "commands_test.go", "dual_stack_test.go", "operator_test.go",
		"restart_test.go", "restore_test.go", "steps_test.go", "subnets_test.go", "table_test.go",
	}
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
	for line := range strings.SplitSeq(string(page), "\n") {
		if cells := cellsOf(line); cells != nil && !strings.Contains(code, strconv.Quote(cells[0])) {
			t.Errorf("the benchmark has no figure %q", cells[0])
		}
	}
}
