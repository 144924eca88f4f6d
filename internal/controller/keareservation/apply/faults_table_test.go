// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	// faultsPage is where the table is.
	faultsPage = "../../../../docs/design/faults.md"
	// apiHeading begins the part that test/apifaults generates.
	apiHeading = "## Faults of the API server\n"
)

const preface = `# Fault injection

<!-- Made by: go test ./internal/controller/keareservation/apply -run TestFaults -update -->

These tests check that no single fault makes the provider lose, steal, leak or misreport a reservation.

` + "```" + `sh
make faults    # the full matrix
go test ./internal/controller/keareservation/apply -run TestFaults/Stories/Delete$ -every-fault
` + "```" + `

` + "`make test`" + ` runs one case in %d, spread across the matrix. The tests use a simulated clock and the fake Kea in ` + "`internal/kea/keatest`" + `, which contract tests compare with the real Kea.

Each scenario first runs without a fault. It then runs once for every combination of a command and a fault, on each of these setups:

| Setup | Description |
|---|---|
%s
Kea also contains reservations that the provider must not touch: unowned ones, another cluster's, ones whose client ID or other identifier equals the MAC address, ones with an option that Kea does not return, and the same device's reservations in the global scope and in another subnet.

Within two minutes after the fault ends, all of the following must be true:

- Each server's memory and hosts database contain exactly the same reservations as in the run without a fault.
- The other reservations are unchanged, and no command has tried to write them.
- No ownership marker names a deleted resource.
- Each resource has the same state as in the run without a fault.
- No server has received more than %d additional commands.
- The provider has stopped writing.

## Faults of Kea

| Fault | Description |
|---|---|
%s
## Scenarios

| Scenario | Description | Commands that receive each fault |
|---|---|---|
%s
Background reads, such as ` + "`status-get`" + `, are the same in every scenario, so they receive faults only in the scenarios that list them. Faults hit the first %d uses of each command, and only the first use of a periodic read.

## Results

A ✓ means that every listed command received the fault on every setup, and all checks passed. A "d" means the same for the setups with a database.

%s
These cases are not tested:

| Case | Reason |
|---|---|
%s
`

// exceptions are the cells that are not run, or have another outcome, and why.
var exceptions = [][2]string{
	{"database lost and read-only, with reservations in memory", "These setups have no database."},
	{"result 3, repeated indefinitely", "This is how Kea reports that a reservation does not exist. A single such response changes nothing. The provider detects restarts and reloads separately, and distinguishes a lost database from an empty one."},
	{"CatchUp with one server", "Catching up requires a second server that works during the outage. The fault `down` covers the outage of a single server."},
	{"The provider is killed before Kea saves a deletion, and Kea restarts before the next save", "These are two faults. The reservation returns from Kea's file as an orphan. The window is short, because `config-write` follows a deletion within seconds."},
}

// checkTable makes sure that docs/design/faults.md has the cells that there are, or writes it.
func checkTable(t *testing.T, commands map[string][]string) {
	t.Helper()
	raw, err := os.ReadFile(faultsPage)
	if err != nil {
		t.Fatal(err)
	}
	want := table(commands)
	got, api, _ := strings.Cut(string(raw), apiHeading)
	if *update {
		if err := os.WriteFile(faultsPage, []byte(want+apiHeading+api), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("docs/design/faults.md is not up to date, run this test with -update: -want, +got:\n%s", diff)
	}
}

func table(commands map[string][]string) string {
	var on strings.Builder
	for _, s := range setups {
		fmt.Fprintf(&on, "| %s | %s |\n", s.name, s.what)
	}
	var kinds, rows, cells, except strings.Builder
	fmt.Fprintf(&cells, "| |")
	for _, s := range scripts {
		fmt.Fprintf(&cells, " %s |", s.name)
	}
	fmt.Fprintf(&cells, "\n|---|%s\n", strings.Repeat("---|", len(scripts)))
	for _, f := range faults {
		fmt.Fprintf(&kinds, "| %s | %s |\n", f.name, f.what)
		mark := " ✓ |"
		if f.database {
			mark = " d |"
		}
		fmt.Fprintf(&cells, "| %s |%s\n", f.name, strings.Repeat(mark, len(scripts)))
	}
	for _, s := range scripts {
		var names []string
		for _, name := range commands[s.name] {
			names = append(names, "`"+name+"`")
		}
		fmt.Fprintf(&rows, "| %s | %s | %s |\n", s.name, s.what, strings.Join(slices.Compact(names), ", "))
	}
	for _, e := range exceptions {
		fmt.Fprintf(&except, "| %s | %s |\n", e[0], e[1])
	}
	return fmt.Sprintf(preface, thinning, on.String(), commandsMore, kinds.String(), rows.String(), mostOfAKind, cells.String(), except.String())
}
