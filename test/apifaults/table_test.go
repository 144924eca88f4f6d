// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	updateTable = flag.Bool("update", false, "update the table of API server faults in docs/design/faults.md")
	everyFault  = flag.Bool("every-fault", false, "inject each fault into each write, instead of running a sample")
)

const (
	faultsPage = "../../docs/design/faults.md"
	// apiHeading begins this test's part of the page. internal/controller/keareservation/apply generates the rest.
	apiHeading = "## Faults of the API server\n"
)

const apiPart = apiHeading + `
<!-- This part is made by: go test ./test/apifaults -run TestAPIFaults -update -->

These tests inject each fault into each write that the reconcilers of KeaReservation, KeaReservation6 and KeaSubnet make to the API server, with one Kea server and with two. ` + "`make test`" + ` runs one case in %d. To run all cases:

` + "```" + `sh
go test ./test/apifaults -run TestAPIFaults -every-fault
` + "```" + `

The tests use the real reconcilers and Kea client, with controller-runtime's fake API server and the fake Kea. A simple loop replaces the work queue. Watches and stale caches are left to the integration tests. These tests also do not cover a frozen provider that resumes after losing the leadership.

| Fault | Description |
|---|---|
%s
After each fault, Kea and the spec, finalizer and status of each resource must be the same as in the run without a fault. Unrelated subnets and reservations must be unchanged, and a rename must not delete anything from Kea. The Writes column lists the writes of a scenario in order. A ✓ means that all checks passed with every fault at every listed write.

%s`

// checkTable checks that docs/design/faults.md lists the current cases, or updates the page.
func checkTable(t *testing.T, writes map[string][]string) {
	t.Helper()
	raw, err := os.ReadFile(faultsPage)
	if err != nil {
		t.Fatal(err)
	}
	before, after, _ := strings.Cut(string(raw), apiHeading)
	want := table(writes)
	if *updateTable {
		if err := os.WriteFile(faultsPage, []byte(before+want), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(apiHeading+after, "\n")); diff != "" {
		t.Errorf("docs/design/faults.md is not up to date, run this test with -update: -want, +got:\n%s", diff)
	}
}

func table(writes map[string][]string) string {
	var described, cases strings.Builder
	for _, f := range faults {
		fmt.Fprintf(&described, "| %s | %s |\n", f.name, f.what)
	}
	cases.WriteString("| Kind | Scenario | Description | Writes | Result |\n|---|---|---|---|---|\n")
	for _, k := range kinds {
		for _, s := range k.scripts {
			fmt.Fprintf(&cases, "| %s | %s | %s | %s | ✓ |\n", k.name, s.name, s.what, strings.Join(writes[k.name+"/"+s.name], ", "))
		}
	}
	return fmt.Sprintf(apiPart, sampleRate, described.String(), cases.String())
}
