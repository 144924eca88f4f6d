// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// makeRun is make run for the program in $DIR. In that directory, the provider does not read the developer's .env file.
const makeRun = `exec make -f "$PWD/Makefile" -C "$DIR" --old-file=build run OUTPUT=. ARGS='--metrics-bind-address=0 --health-probe-bind-address=0'`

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

// start runs a command line until the test ends or stop is called. The line must end with exec, so that its
// program gets the signal.
func (s shell) start(t *testing.T, line string) (stop func()) {
	t.Helper()
	var log strings.Builder
	cmd := s.command(line)
	cmd.Stdout = &log
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s:\n%s", line, &log)
		}
	})
	t.Cleanup(stop)
	return stop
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

func freePort(t *testing.T) string {
	t.Helper()
	address, err := testenv.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(address)
	return port
}
