// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestCountsPassedIntegrationTests(t *testing.T) {
	const events = `
		{"Action": "pass", "Package": "module/test/integration", "Test": "TestPassed"}
		{"Action": "skip", "Package": "module/test/integration", "Test": "TestSkipped"}
		{"Action": "fail", "Package": "module/test/integration", "Test": "TestFailed"}
		{"Action": "pass", "Package": "module/internal/kea", "Test": "TestElsewhere"}`
	expectReport(t, strings.Repeat(events, 60), "…  test/integration: 25 passed\n…  test/integration: 50 passed\n")
}

// TestWaitInVain runs itself as a test that waits in vain, on a simulated clock.
func TestWaitInVain(t *testing.T) {
	if os.Getenv("WAIT_IN_VAIN") != "" {
		synctest.Test(t, func(t *testing.T) {
			testenv.Eventually(t, "the start", func(context.Context) error { return nil })
			testenv.Eventually(t, "the lease", func(context.Context) error { return errors.New("Kea has:\n\tnothing") })
		})
		return
	}
	for name, tc := range map[string]struct{ patience, failsAfter, want string }{
		"Default":   {failsAfter: "5m0s", want: "…  Still waiting after 30s for the lease in TestWaitInVain: Kea has: nothing\n"},
		"Shortened": {patience: "20s", failsAfter: "20s"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command(os.Args[0], "-test.run=^TestWaitInVain$")
			cmd.Env = append(os.Environ(), "WAIT_IN_VAIN=1", "PATIENCE="+tc.patience)
			output, err := cmd.CombinedOutput()
			failure := fmt.Sprintf("timed out after %s waiting for the lease:", tc.failsAfter)
			if err == nil || !strings.Contains(string(output), failure) {
				t.Fatalf("want the failure %q, got %v:\n%s", failure, err, output)
			}
			var events strings.Builder
			for line := range strings.Lines(string(output)) {
				fmt.Fprintf(&events, `{"Action": "output", "Output": %q}`, line)
			}
			expectReport(t, events.String(), tc.want)
		})
	}
}

func expectReport(t *testing.T, events, want string) {
	t.Helper()
	var got strings.Builder
	if err := report(strings.NewReader(events), &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
