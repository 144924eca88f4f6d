// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const terminalColumns = 100

// A shell runs command lines in a pseudo-terminal, with job control as in an interactive shell.
type shell struct {
	// dir is the home directory, and contains provider and kubectl-kea. It has no kubeconfig.
	dir string
}

func newShell(t *testing.T) shell {
	t.Helper()
	dir := t.TempDir()
	program, err := testenv.BuildProvider(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(program, filepath.Join(dir, "kubectl-kea")); err != nil {
		t.Fatal(err)
	}
	return shell{dir}
}

// start runs a program in a new terminal, and returns the user's side of the terminal.
func (s shell) start(t *testing.T, cmd *exec.Cmd) *os.File {
	t.Helper()
	cmd.Dir = s.dir
	cmd.Env = []string{"HOME=" + s.dir, "PATH=" + s.dir + ":" + os.Getenv("PATH"), "TERM=xterm"}
	screen, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 40, Cols: terminalColumns})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	return screen
}

// run returns the output and the exit status of a command line.
func (s shell) run(t *testing.T, line string) (output string, status int) {
	t.Helper()
	cmd := exec.Command("bash", "-m", "-c", line+"; exit") // Without exit, bash would replace itself with the command.
	raw, _ := io.ReadAll(s.start(t, cmd))                  // Linux reports the end of the output as an error.
	_ = cmd.Wait()
	t.Logf("%s:\n%s", line, raw)
	return strings.ReplaceAll(string(raw), "\r\n", "\n"), cmd.ProcessState.ExitCode()
}

func TestHelpInTerminal(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	const starts = "cannot find a cluster"
	for name, tc := range map[string]struct {
		line, want string
		status     int
	}{
		"Typed":          {"provider", "Usage: provider <command>", 0},
		"TypedWithPager": {"provider | cat", "Usage: provider <command>", 0},
		"TypedInProject": {"cd $(mktemp -d -p .); echo KEA_URL=http://kea.invalid >.env; provider", "Usage: provider <command>", 0},
		"Start":          {"provider start", starts, 1},
		"Flag":           {"provider --debug", starts, 1},
		"Variable":       {"KEA_URL=http://kea.invalid provider", starts, 1},
		"Pod":            {"KUBERNETES_SERVICE_HOST=cluster.invalid provider", starts, 1},
		"Script":         {"bash -c 'provider; exit'", starts, 1},
		"Make":           {"make --file=/dev/null --eval='run: ; provider'", starts, 2},
		"NoTerminal":     {"provider </dev/null", starts, 1},
		"Plugin":         {"KEA_URL=http://kea.invalid kubectl-kea </dev/null", "Usage: kubectl kea <command>", 0},
		"Help":           {"provider help", "Usage: provider <command>", 0},
		"HelpOfCommand":  {"provider help plan", "\nLogin and TLS:\n  --username", 0},
		"HelpOfUnknown":  {"provider help lsit", `did you mean "list"?`, 80},
		"Misspelled":     {"provider doctr", `did you mean "doctor"?`, 80},
		"Unknown":        {"provider pods", `Run "provider --help"`, 80},
		"UnknownFlag":    {"provider orphans --all", "unknown flag --all", 80},
	} {
		t.Run(name, func(t *testing.T) {
			if output, status := s.run(t, tc.line); status != tc.status || !strings.Contains(output, tc.want) {
				t.Errorf("got the status %d, want %d and %q", status, tc.status, tc.want)
			}
		})
	}
}

// TestSignals stops plan while it waits for manifests from the terminal, before it connects to a server.
func TestSignals(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	for want, stop := range map[int]func(*os.File, *os.Process) error{
		130: func(screen *os.File, _ *os.Process) error {
			_, err := screen.WriteString("\x03") // Ctrl-C
			return err
		},
		143: func(_ *os.File, p *os.Process) error { return p.Signal(syscall.SIGTERM) },
	} {
		cmd := exec.Command(filepath.Join(s.dir, "provider"), "plan", "-f", "-", "--kea-url", "unix://"+s.dir+"/socket")
		screen := s.start(t, cmd)
		output := bufio.NewReader(screen)
		for seen := ""; !strings.HasSuffix(seen, "Reading the manifests"); {
			next, _, err := output.ReadRune()
			if err != nil {
				t.Fatalf("plan exited early: %s", seen)
			}
			seen += string(next)
		}
		if err := stop(screen, cmd.Process); err != nil {
			t.Fatal(err)
		}
		rest, _ := io.ReadAll(output) // Linux reports the end of the output as an error.
		_ = cmd.Wait()
		if status := cmd.ProcessState.ExitCode(); status != want {
			t.Errorf("got the status %d, want %d", status, want)
		}
		if text := strings.Trim(ansi.Strip(string(rest)), "^C\r"); text != "" {
			t.Errorf("want no message, got %q", text)
		}
	}
}

func TestReportsInTerminal(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	subnet := testenv.DefaultSubnet()
	subnet.Reservations = []object{
		{"hw-address": "02:00:00:00:00:01", "ip-address": "10.123.0.5", "hostname": "a-printer-on-the-second-floor.office.example.com"},
		{"hw-address": "02:00:00:00:00:02", "ip-address": "10.123.0.6"},
		{"hw-address": "02:00:00:00:00:03", "ip-address": "10.123.0.7", "hostname": "evil\x1b[2J"},
	}
	server := startServing(t, testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}})
	withoutHooks := startServing(t, testenv.KeaOptions{SocketOnly: true, Hooks: []string{}})
	kea := " --kea-url " + server.URL
	const conflict = `{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation", "metadata": {"name": "vm"},
		"spec": {"forProvider": {"subnet": "10.123.0.0/24", "hwAddress": "02:00:00:00:00:09", "ipAddress": "10.123.0.5"}}}`
	if err := os.WriteFile(filepath.Join(s.dir, "conflict.json"), []byte(conflict), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, status := s.run(t, "provider import --manage >kea.yaml"+kea); status != 0 {
		t.Fatalf("import exited with the status %d", status)
	}
	const red, green = "\x1b[31;1m", "\x1b[32m"
	for name, tc := range map[string]struct{ line, want string }{
		"DoctorPassed":  {"doctor" + kea, green + "  ok       "},
		"DoctorError":   {"doctor --kea-url " + withoutHooks.URL, red + "  ERROR    hooks"},
		"Explain":       {"explain 10.123.0.5" + kea, green + "  Next request: 10.123.0.5"},
		"ExplainEscape": {"explain 10.123.0.7" + kea, "hostname evil [2J"},
		"PlanBlocked":   {"plan -f conflict.json" + kea, red + "! blocked KeaReservation default/vm"},
		"PlanAdoptions": {"plan -f kea.yaml" + kea, "> adopt 3 KeaReservations, 1 KeaSubnet: only the owner changes"},
		"PlanAll":       {"plan -f kea.yaml --show-adoptions" + kea, "owner: (none) -> default/subnet-10-123-0-0-24"},
	} {
		t.Run(name, func(t *testing.T) {
			// The redirection removes the progress line and the notes.
			line := "provider " + tc.line + " 2>/dev/null"
			colored, _ := s.run(t, line)
			if !strings.Contains(colored, tc.want) {
				t.Errorf("want %q", tc.want)
			}
			plain, _ := s.run(t, "NO_COLOR=1 "+line)
			if plain != ansi.Strip(colored) {
				t.Error("NO_COLOR must remove the escape sequences, and nothing else")
			}
			piped, _ := s.run(t, line+" | cat")
			if strings.Contains(piped, "\x1b") {
				t.Error("a pipe received an escape sequence")
			}
			expectWrapped(t, plain, piped)
		})
	}
}

func TestListFitsTerminal(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	hostname := strings.Repeat("long-", 10) + "name"
	subnet := testenv.DefaultSubnet()
	subnet.Reservations = []object{
		{"hw-address": "02:00:00:00:00:01", "ip-address": "10.123.0.5", "hostname": hostname},
		{"client-id": "ff" + strings.Repeat(":01", 20), "ip-address": "10.123.0.6"},
	}
	list := "provider list --kea-url " + startServing(t, testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}}).URL + " 2>/dev/null"
	shown, _ := s.run(t, list)
	for line := range strings.Lines(shown) {
		if ansi.StringWidth(line) > terminalColumns {
			t.Errorf("the line exceeds the terminal's width: %s", line)
		}
	}
	if !strings.Contains(shown, "02:00:00:00:00:01") || !strings.Contains(shown, "…") {
		t.Error("want a whole MAC address, and a shortened cell")
	}
	if piped, _ := s.run(t, list+" | cat"); !strings.Contains(piped, hostname) {
		t.Error("a pipe must get the whole hostname")
	}
}

func TestLeaseMoveInTerminal(t *testing.T) {
	t.Parallel()
	server := testenv.StartKea(t, testenv.KeaOptions{Subnets: oldSubnets()})
	addLease4(t, server, "10.70.1.1", 1)
	replaceSubnet(t, server)
	output, status := newShell(t).run(t, "kubectl-kea "+moveCommand+" --kea-url "+server.URL)
	const clearLine = "\r\x1b[K"
	for _, want := range []string{clearLine + "kea1: moved 10.70.1.1", "1 of 1 clients" + clearLine} {
		if status != 0 || !strings.Contains(output, want) {
			t.Errorf("got %q with the status %d, want %q", output, status, want)
		}
	}
}

// expectWrapped checks that only text to paste exceeds the terminal's width, and that such text stays whole.
func expectWrapped(t *testing.T, inTerminal, piped string) {
	t.Helper()
	isToPaste := func(line string) bool {
		return strings.Contains(line, `": `) || strings.HasPrefix(line, "  // ") // Kea's configuration, or a comment in it
	}
	for line := range strings.Lines(inTerminal) {
		if ansi.StringWidth(line) > terminalColumns && !isToPaste(line) {
			t.Errorf("the line is not wrapped: %s", line)
		}
	}
	for line := range strings.Lines(piped) {
		if start := strings.Index(line, "curl "); start >= 0 {
			line = line[start:] // The message before a command is wrapped.
		}
		if isToPaste(line) && !strings.Contains(inTerminal, line) {
			t.Errorf("the terminal does not show this line unchanged: %s", line)
		}
	}
}
