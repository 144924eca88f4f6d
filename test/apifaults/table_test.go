// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

var everyFault = flag.Bool("every-fault", false, "inject each fault into each write, instead of running a sample")

// checkTable checks that testdata/faults.md lists the current cases, or updates the file.
func checkTable(t *testing.T, writes map[string][]string) {
	t.Helper()
	var out strings.Builder
	out.WriteString("# Faults of the API server\n\n<!-- Made by: go test ./test/apifaults -run TestAPIFaults -update -->\n\n")
	fmt.Fprintf(&out, "`make test` runs one case in %d.\n\n| Fault | Description |\n|---|---|\n", sampleRate)
	for _, f := range faults {
		fmt.Fprintf(&out, "| %s | %s |\n", f.name, f.what)
	}
	out.WriteString("\n| Kind | Scenario | Description | Writes that receive each fault, in order |\n|---|---|---|---|\n")
	for _, k := range kinds {
		for _, s := range k.scripts {
			fmt.Fprintf(&out, "| %s | %s | %s | %s |\n", k.name, s.name, s.what, strings.Join(writes[k.name+"/"+s.name], ", "))
		}
	}
	testenv.Golden(t, "testdata/faults.md", out.String())
}
