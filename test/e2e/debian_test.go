// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// A debianHost runs a daemon from Debian's package with the package's configuration file. Its directory
// stands in for /etc/kea, /run/kea and /var/lib/kea.
type debianHost struct {
	t                 *testing.T
	root, dir, daemon string
}

func newDebianHost(t *testing.T, version, daemon string) *debianHost {
	t.Helper()
	unpack := exec.Command(filepath.Join(testenv.Root(), "hack", "kea"), "debian", version)
	unpack.Stderr = os.Stderr
	root, err := unpack.Output()
	h := &debianHost{t: t, root: strings.TrimSpace(string(root)), dir: t.TempDir(), daemon: daemon}
	_, buildErr := testenv.BuildProvider(h.dir)
	if err := errors.Join(err, buildErr); err != nil {
		t.Fatal(err)
	}
	h.run(`chmod 750 . && cp "$ROOT/etc/kea/$DAEMON.conf" .`)
	return h
}

func (h *debianHost) command(script string) *exec.Cmd {
	cmd := exec.Command("bash", "-ec", `export KEA_{PIDFILE,LOCKFILE,DHCP_DATA,CONTROL_SOCKET}_DIR=$PWD KEA_HOOKS_PATH=$(echo "$ROOT"/usr/lib/*/kea/hooks)
		export KEA_LFC_EXECUTABLE=$ROOT/usr/sbin/kea-lfc
		`+script)
	cmd.Dir = h.dir
	cmd.Env = append(testenv.ProviderEnviron(), "ROOT="+h.root, "DAEMON="+h.daemon)
	testenv.DieWithParent(cmd)
	return cmd
}

// run runs a script that must succeed and print each of the texts, and returns the output.
func (h *debianHost) run(script string, texts ...string) string {
	h.t.Helper()
	out, err := h.command(script).CombinedOutput()
	for _, text := range append(texts, "") { // The empty text ensures that err is checked even without texts.
		if err != nil || !strings.Contains(string(out), text) {
			h.t.Fatalf("%s: want %q, got %v:\n%s", script, text, err, out)
		}
	}
	return string(out)
}

func (h *debianHost) start() (stop func()) {
	h.t.Helper()
	h.run(": >log")
	cmd := h.command(`exec "$ROOT/usr/sbin/$DAEMON" -c "$DAEMON.conf" >log 2>&1`)
	if err := cmd.Start(); err != nil {
		h.t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
	})
	h.t.Cleanup(stop)
	testenv.Eventually(h.t, "Kea to start", func(context.Context) error {
		if log := h.run("cat log"); !regexp.MustCompile(`DHCP[46]_STARTED`).MatchString(log) {
			return errors.New(log)
		}
		return nil
	})
	return stop
}

// TestDebianInstallation follows "Prepare Kea" in the installation guide while the daemon is running.
func TestDebianInstallation(t *testing.T) {
	t.Parallel()
	for _, digit := range []string{"4", "6"} {
		t.Run("DHCPv"+digit, func(t *testing.T) {
			h := newDebianHost(t, "3.0", "kea-dhcp"+digit)
			address, err := testenv.FreeAddress()
			if err != nil {
				t.Fatal(err)
			}
			_, port, _ := net.SplitHostPort(address)
			block := func(info string) string {
				_, rest, _ := strings.Cut(file(t, "docs", "install.md"), "```"+info+"\n")
				code, _, _ := strings.Cut(rest, "```")
				return strings.NewReplacer(
					"sudo -u _kea ", "",
					"; sleep 3", "",
					"sudo ", "",
					"/etc/kea", h.dir,
					"/usr/sbin", h.root+"/usr/sbin",
					"kea-dhcp4", h.daemon,
					"kea4", "kea"+digit,
					"0.0.0.0", "127.0.0.1",
					"8000", port,
				).Replace(code)
			}
			stop := h.start()
			// The shell keeps the variable of the first block. systemctl only prints its arguments.
			shell := h.run(block("sh login")+"declare -p copy") + `systemctl() { echo "$@"; [ "$1" != "${FAILS:-}" ]; }` + "\n"
			original := h.run(`cat "$DAEMON.conf"`)
			replaceSocket := func(with string) {
				edited := regexp.MustCompile(`"control-socket": \{[^}]*\},`).ReplaceAllString(original, with)
				if err := os.WriteFile(filepath.Join(h.dir, h.daemon+".conf"), []byte(edited), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			restart := "restart " + h.daemon + "-server"
			replaceSocket("$0" + block("json"))
			if out := h.run(shell+block("sh restart")+"true", "duplicate control-socket"); strings.Contains(out, restart) {
				t.Errorf("the guide restarts Kea with an invalid file:\n%s", out)
			}
			replaceSocket(block("json"))
			h.run("FAILS=is-active\n"+shell+block("sh restart")+`cmp "$DAEMON.conf" "$ROOT/etc/kea/$DAEMON.conf"`, "Restoring the copy")
			replaceSocket(block("json"))
			h.run(shell+block("sh restart"), restart)
			hasSocket := "test -S kea" + digit + "-ctrl-socket"
			h.run(hasSocket)
			stop()
			h.start()
			h.run(hasSocket)
			h.run(`curl -fsS --noproxy '*' -u "crossplane:$(cat crossplane-password)" -H 'Content-Type: application/json' -d '{"command": "list-commands"}' `+address,
				"reservation-add", "subnet"+digit+"-add", "lease"+digit+"-get-page")
		})
	}
}

// TestDebianUnsupportedKea runs the commands on the Kea that Debian ships without backports.
func TestDebianUnsupportedKea(t *testing.T) {
	t.Parallel()
	h := newDebianHost(t, "2.6", "kea-dhcp4")
	h.start()
	const url, upgrade = ` --kea-url "unix://$PWD/kea4-ctrl-socket"`, "upgrade to Kea 3.0 or newer"
	if out := h.run("./provider doctor -o json"+url+" || [ $? = 1 ]", upgrade); strings.Contains(out, `"paste"`) {
		t.Errorf("doctor prints something to paste:\n%s", out)
	}
	h.run("./provider explain 1a:1b:1c:1d:1e:1f"+url, "client-class", upgrade)
	h.run("./provider import"+url, "client-class", upgrade)
}
