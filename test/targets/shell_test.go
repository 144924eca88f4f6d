// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A shell runs command lines in the repository's root, with these additional environment variables.
type shell []string

// newCluster starts a control plane and returns a shell whose kubectl uses it.
func newCluster(t *testing.T) shell {
	t.Helper()
	plane := testenv.StartControlPlane(t)
	dir := t.TempDir()
	kubeconfig := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(kubeconfig, plane.Kubeconfig, 0o600); err != nil {
		t.Fatal(err)
	}
	return shell{"KUBECONFIG=" + kubeconfig, "KUBECACHEDIR=" + dir, "PATH=" + plane.Env.BinaryAssetsDirectory + ":" + os.Getenv("PATH")}
}

func (s shell) with(variables ...string) shell { return slices.Concat(s, variables) }

// command leaves out the caller's variables that would change what the targets do.
func (s shell) command(line string) *exec.Cmd {
	inherited := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		isKeaSetting := strings.HasPrefix(name, "KEA_") && name != "KEA_IMAGE"
		isMakeSetting := slices.Contains([]string{"MAKEFLAGS", "MAKELEVEL", "MFLAGS", "IMG", "ARGS", "KUBECTL"}, name)
		return isKeaSetting || isMakeSetting
	})
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", line)
	cmd.Dir = testenv.Root()
	cmd.Env = slices.Concat(inherited, s)
	testenv.DieWithParent(cmd)
	return cmd
}

// succeeds runs a command line that must succeed and print each of the texts. It returns the output.
func (s shell) succeeds(t *testing.T, line string, texts ...string) string {
	t.Helper()
	out, err := s.command(line).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return expectTexts(t, line, string(out), texts)
}

// fails runs a command line that must fail and print each of the texts. It returns the output.
func (s shell) fails(t *testing.T, line string, texts ...string) string {
	t.Helper()
	out, err := s.command(line).CombinedOutput()
	if err == nil {
		t.Fatalf("%s: want a failure, got:\n%s", line, out)
	}
	return expectTexts(t, line, string(out), texts)
}

// eventually repeats a command line until it succeeds.
func (s shell) eventually(t *testing.T, line string) {
	t.Helper()
	testenv.Eventually(t, line, func(context.Context) error {
		if out, err := s.command(line).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// prints runs a command line whose standard output must be exactly the given words.
func (s shell) prints(t *testing.T, line string, want ...string) {
	t.Helper()
	var stderr strings.Builder
	cmd := s.command(line)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, &stderr)
	}
	if got := strings.Fields(string(out)); !slices.Equal(got, want) {
		t.Fatalf("%s: want %q, got %q", line, want, got)
	}
}

func expectTexts(t *testing.T, line, out string, texts []string) string {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Fatalf("%s: want %q in the output, got:\n%s", line, text, out)
		}
	}
	return out
}
