// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// checkTable checks that testdata/faults.md lists the current cases, or updates the file.
func checkTable(t *testing.T, commands map[string][]string) {
	t.Helper()
	var out strings.Builder
	out.WriteString("# Faults of Kea\n\n<!-- Made by: go test ./internal/controller/keareservation/apply -run TestFaults -update -->\n\n")
	fmt.Fprintf(&out, "`make test` runs one case in %d. Faults hit the first %d uses of each command, and only the first use of a periodic read. "+
		"A server may receive at most %d more commands than without the fault.\n", sampleInterval, maxPerCommand, maxExtraCommands)
	out.WriteString("\n| Setup | Description |\n|---|---|\n")
	for _, s := range setups {
		fmt.Fprintf(&out, "| %s | %s |\n", s.name, s.what)
	}
	out.WriteString("\n| Fault | Description | Setups |\n|---|---|---|\n")
	for _, f := range faults {
		on := "all"
		if f.database {
			on = "with a database"
		}
		fmt.Fprintf(&out, "| %s | %s | %s |\n", f.name, f.what, on)
	}
	out.WriteString("\n| Scenario | Description | Commands that receive each fault |\n|---|---|---|\n")
	for _, s := range scripts {
		fmt.Fprintf(&out, "| %s | %s | `%s` |\n", s.name, s.what, strings.Join(slices.Compact(slices.Clone(commands[s.name])), "`, `"))
	}
	testenv.Golden(t, "testdata/faults.md", out.String())
}
