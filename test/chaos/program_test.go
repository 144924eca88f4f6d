// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// program is a process that restarts whenever it exits, as under a kubelet.
type program struct {
	args, env []string
	log       string
	metrics   string // the address of the metrics endpoint, if any

	mu      sync.Mutex // guards the fields below
	down    bool
	process *os.Process
	running sync.WaitGroup
}

// restartDelay simulates the kubelet's delay between an exit and the restart.
const restartDelay = 500 * time.Millisecond

func (p *program) kill() {
	p.mu.Lock()
	p.down = true
	process := p.process
	p.mu.Unlock()
	if process != nil {
		_ = process.Kill() // The process may have exited already.
	}
	p.running.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.process = nil
}

func (p *program) start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.down {
		return nil // The process is running, or is about to restart.
	}
	p.down = false
	cmd, err := p.run()
	if err != nil {
		return err
	}
	p.running.Go(func() { p.watch(cmd) })
	return nil
}

// run starts the process, and appends its output to the log.
func (p *program) run() (*exec.Cmd, error) {
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot open the log of %s: %w", p.args[0], err)
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command(p.args[0], p.args[1:]...)
	cmd.Env = append(testenv.ProviderEnviron(), p.env...)
	cmd.Stdout = log
	cmd.Stderr = log
	testenv.DieWithParent(cmd)
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", p.args[0], err)
	}
	p.process = cmd.Process
	return cmd, nil
}

// watch restarts the program when it exits, unless it was killed.
func (p *program) watch(cmd *exec.Cmd) {
	for {
		_ = cmd.Wait()
		p.mu.Lock()
		p.process = nil
		down := p.down
		p.mu.Unlock()
		if down {
			return
		}
		time.Sleep(restartDelay)
		p.mu.Lock()
		if p.down {
			p.mu.Unlock()
			return
		}
		next, err := p.run()
		p.mu.Unlock()
		if err != nil {
			return
		}
		cmd = next
	}
}

func (p *program) freeze() { p.signal(syscall.SIGSTOP) }
func (p *program) thaw()   { p.signal(syscall.SIGCONT) }

func (p *program) signal(s syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.process != nil {
		_ = p.process.Signal(s) // The process may have exited already.
	}
}

// newReplica starts a provider replica that connects to the API server at an address.
func newReplica(t testing.TB, name, binary, address string, kubeconfig []byte) *program {
	t.Helper()
	config, err := clientcmd.Load(kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range config.Clusters {
		c.Server = "https://" + address
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "kubeconfig")
	if err := clientcmd.WriteToFile(*config, file); err != nil {
		t.Fatal(err)
	}
	metrics, err := testenv.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	p := &program{
		down:    true,
		metrics: metrics,
		args: append([]string{
			binary, "--debug", "--allowed-kea-hosts=*,127.0.0.1",
			"--metrics-bind-address=" + metrics, "--health-probe-bind-address=0",
		}, testenv.ShippedFlags()...),
		env: []string{"KUBECONFIG=" + file},
		log: filepath.Join(t.ArtifactDir(), name+".log"),
	}
	if err := p.start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.kill)
	return p
}

// findRaceOrPanic returns the first data race or panic in the replica's log.
func (p *program) findRaceOrPanic() string {
	b, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	for _, bad := range []string{"WARNING: DATA RACE", "\npanic: ", "\nfatal error: ", "Observed a panic", "[recovered]"} {
		if _, after, found := strings.Cut(string(b), bad); found {
			return bad + after[:min(len(after), 8000)]
		}
	}
	return ""
}

// newAPIServer takes over the process of a control plane's API server.
func newAPIServer(t testing.TB, plane *testenv.ControlPlane) *program {
	t.Helper()
	api, err := url.Parse(plane.Config.Host)
	if err != nil {
		t.Fatal(err)
	}
	p := &program{log: filepath.Join(t.ArtifactDir(), "kube-apiserver.log")}
	pid, args, err := findChildProcess("kube-apiserver", "--secure-port="+api.Port())
	if err != nil {
		t.Fatal(err)
	}
	p.args = args
	first, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	p.process = first
	t.Cleanup(p.kill)
	return p
}

// findChildProcess finds a child process of this test by its name and one argument, and returns its
// command line.
func findChildProcess(name, argument string) (pid int, args []string, err error) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		line, err := os.ReadFile(file)
		if err != nil {
			continue // The process has exited.
		}
		args := strings.Split(strings.TrimRight(string(line), "\x00"), "\x00")
		stat, err := os.ReadFile(filepath.Join(filepath.Dir(file), "stat"))
		if err != nil || filepath.Base(args[0]) != name || !slices.Contains(args, argument) {
			continue
		}
		// The fields after the name in parentheses are the state and the parent.
		_, rest, _ := strings.Cut(string(stat), ") ")
		f := strings.Fields(rest)
		if len(f) > 1 && f[1] == strconv.Itoa(os.Getpid()) {
			pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			return pid, args, err
		}
	}
	return 0, nil, fmt.Errorf("cannot find the process of %s %s", name, argument)
}
