// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestShellQuote(t *testing.T) {
	const text = `it's "a" $HOME \ path`
	if out, err := exec.Command("sh", "-c", "printf %s "+kea.ShellQuote(text)).Output(); err != nil || string(out) != text {
		t.Errorf("the shell read %q, %v", out, err)
	}
}

// TestManualCommand checks the arguments that a shell passes to curl.
func TestManualCommand(t *testing.T) {
	run := func(command string, variables ...string) (string, error) {
		shell := exec.Command("sh", "-c", `curl() { printf '%s\n' "$@"; }; `+command)
		shell.Env = append(variables, "PATH="+os.Getenv("PATH"))
		out, err := shell.CombinedOutput()
		return strings.TrimSpace(string(out)), err
	}
	command := kea.ManualCommand{Family: kea.DHCPv6, Name: "subnet4-del", Arguments: `{"id": 5}`}.Shell()
	out, err := run(command, "KEA_URL=http://kea:8000", "KEA_DHCP6_URL=http://kea:8006", "KEA_BASIC_AUTH_USERNAME=the admin")
	if err != nil {
		t.Fatal(err, out)
	}
	want := []string{
		"--user", "the admin", "-H", "Content-Type: application/json", "-d",
		`{"command": "subnet6-del", "service": ["dhcp6"], "arguments": {"id": 5}}`,
		"http://kea:8006",
	}
	if diff := cmp.Diff(want, strings.Split(out, "\n")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if out, err := run(command); err == nil || !strings.Contains(out, "KEA_DHCP6_URL") {
		t.Errorf("without the URL: got %q, %v, want an error that names the variable", out, err)
	}
}
