// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A helm is a major version of Helm. hack/helm provides its released build.
type helm string

const helm3, helm4 helm = "3", "4"

// try runs Helm, and logs and returns its output.
func (h helm) try(t *testing.T, args ...string) (string, error) {
	t.Helper()
	find := exec.CommandContext(t.Context(), filepath.Join(testenv.Root(), "hack", "helm"), string(h))
	find.Stderr = os.Stderr
	path, err := find.Output()
	if err != nil {
		t.Fatalf("cannot get Helm %s: run make helm to see the cause: %v", h, err)
	}
	start := time.Now()
	cmd := exec.CommandContext(t.Context(), strings.TrimSpace(string(path)), args...)
	cmd.Args = append(cmd.Args, "--timeout=90s")
	out, err := cmd.CombinedOutput()
	t.Logf("Helm %s: %s, %.1f s:\n%s", h, args[0], time.Since(start).Seconds(), out)
	return string(out), err
}

// run is like try, but Helm must succeed.
func (h helm) run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := h.try(t, args...)
	if err != nil {
		t.Fatalf("helm %s: %v", strings.Join(args, " "), err)
	}
	return out
}

// documentedHelm returns the arguments of the Helm command in a block of the manual, with the registry and the version that
// make push has pushed. That registry has no TLS.
func (w *world) documentedHelm(t *testing.T, task string, more ...string) []string {
	t.Helper()
	command := strings.NewReplacer("\\\n", "", "registry.example.com/vitistack", w.registry).Replace(block(t, "sh "+task))
	command = regexp.MustCompile(`--version \S+`).ReplaceAllString(command, "--version "+thisBuild[1:])
	return slices.Concat(strings.Fields(command)[1:], []string{"--plain-http"}, more)
}

// pushedChart returns the arguments that select the chart in the registry.
func (w *world) pushedChart() []string {
	return []string{"oci://" + w.registry + "/charts/provider-kea", "--plain-http", "--version=" + thisBuild[1:]}
}
