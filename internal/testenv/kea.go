// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// A Kea is a real kea-dhcp4 or kea-dhcp6.
type Kea struct {
	URL    string // of its API
	Port   int    // of its API
	Dir    string // contains its configuration, state and log
	Config string // its configuration file, in Dir

	options KeaOptions
	process *process
	hung    bool
}

// StartKea starts a Kea that is stopped when the test ends.
func StartKea(tb testing.TB, o KeaOptions) *Kea {
	tb.Helper()
	NeedsServer(tb)
	k, stop, err := NewKea(tb.TempDir(), o)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(stop)
	return k
}

// NewKea starts a Kea that keeps its files in dir, and returns it with the
// function that stops it.
func NewKea(dir string, o KeaOptions) (*Kea, func(), error) {
	if _, err := hackBin("kea"); err != nil { // Install first, outside the start timeout.
		return nil, nil, err
	}
	usesDefaultInterface := o.Interfaces == nil && o.Extra["interfaces-config"] == nil
	if usesDefaultInterface && o.DHCPPort == 0 {
		var err error
		if o.DHCPPort, err = freeDHCPPort(); err != nil {
			return nil, nil, err
		}
	}
	k := &Kea{Port: o.Port, Dir: dir, Config: filepath.Join(dir, "kea-dhcp"+o.version()+".json"), options: o}
	if k.Port == 0 {
		port, err := freePort()
		if err != nil {
			return nil, nil, err
		}
		k.Port = port
	}
	k.URL = "http://" + k.hostport()
	if o.TLS != nil {
		k.URL = "https://" + k.hostport()
	}
	if o.SocketOnly {
		k.URL = "unix://" + filepath.Join(dir, socketFile)
		if err := os.Chmod(dir, 0o750); err != nil { //nolint:gosec // Kea requires this mode.
			return nil, nil, fmt.Errorf("cannot prepare the directory of Kea's socket: %w", err)
		}
	}
	if err := writeKeaConfig(k.Config, o, k.Port); err != nil {
		return nil, nil, err
	}
	if err := k.start(); err != nil {
		return nil, nil, err
	}
	return k, k.Stop, nil
}

// Start restarts a stopped or killed Kea on the same port, with the current configuration file.
func (k *Kea) Start(tb testing.TB) {
	tb.Helper()
	if err := k.start(); err != nil {
		tb.Fatal(err)
	}
}

// EditConfig changes the options in Kea's configuration file. It does not reload Kea.
func (k *Kea) EditConfig(tb testing.TB, change func(*KeaOptions)) {
	tb.Helper()
	change(&k.options)
	if err := writeKeaConfig(k.Config, k.options, k.Port); err != nil {
		tb.Fatal(err)
	}
}

// DHCPPort returns the UDP port on which Kea receives requests, or 0 for the standard port.
func (k *Kea) DHCPPort() int { return k.options.DHCPPort }

// Authenticate adds Kea's credentials to a request, if Kea has any.
func (k *Kea) Authenticate(req *http.Request) {
	if k.options.Username != "" {
		req.SetBasicAuth(k.options.Username, k.options.Password)
	}
}

// TryStart is like Start but returns the error.
func (k *Kea) TryStart() error { return k.start() }

// Ended reports whether Kea's process has exited.
func (k *Kea) Ended() bool { return k.process.ended() }

// Stop shuts Kea down gracefully, even if it is hanging.
func (k *Kea) Stop() {
	if k.hung {
		_ = k.process.cmd.Process.Signal(syscall.SIGCONT) // The process may have exited already.
		k.hung = false
	}
	k.process.stop()
}

// Kill terminates Kea immediately, like a crash.
func (k *Kea) Kill() {
	k.process.kill()
	k.hung = false
}

// Hang suspends Kea. Its sockets still accept connections, but nothing responds.
func (k *Kea) Hang(tb testing.TB) {
	tb.Helper()
	k.signal(tb, syscall.SIGSTOP)
	k.hung = true
}

// Resume continues a suspended Kea with its memory intact.
func (k *Kea) Resume(tb testing.TB) {
	tb.Helper()
	k.signal(tb, syscall.SIGCONT)
	k.hung = false
}

func (k *Kea) signal(tb testing.TB, s syscall.Signal) {
	tb.Helper()
	if err := k.process.cmd.Process.Signal(s); err != nil {
		tb.Fatalf("cannot send Kea %s: %v", s, err)
	}
}

// Restart kills Kea and starts it again. Kea loses the hosts in memory, and keeps its leases.
func (k *Kea) Restart(tb testing.TB) {
	tb.Helper()
	k.Kill()
	k.Start(tb)
}

// RestartWithoutLeases is like Restart but also deletes the lease file. Afterwards, only a
// reservation can give a machine its former address.
func (k *Kea) RestartWithoutLeases(tb testing.TB) {
	tb.Helper()
	k.Kill()
	k.DeleteLeaseFile(tb)
	k.Start(tb)
}

// DeleteLeaseFile makes Kea lose its leases at the next start, config-reload or config-set.
func (k *Kea) DeleteLeaseFile(tb testing.TB) {
	tb.Helper()
	// The hourly lease file cleanup moves leases to files with a suffix.
	files, _ := filepath.Glob(filepath.Join(k.Dir, "kea-leases?.csv*")) // the pattern is valid
	for _, file := range files {
		if err := os.Remove(file); err != nil {
			tb.Fatal(err)
		}
	}
}

// FillDisk makes every further write of Kea to a file fail, as on a full disk, until Kea restarts.
func (k *Kea) FillDisk(tb testing.TB) {
	tb.Helper()
	if err := limitFileSize(k.PID(), 0); err != nil {
		tb.Fatal(err)
	}
}

// FreeDisk reverts FillDisk.
func (k *Kea) FreeDisk(tb testing.TB) {
	tb.Helper()
	if err := limitFileSize(k.PID(), math.MaxUint64); err != nil {
		tb.Fatal(err)
	}
}

// PID returns Kea's process ID, which is also the one that status-get reports.
func (k *Kea) PID() int { return k.process.cmd.Process.Pid }

// Log returns Kea's output so far, across restarts.
func (k *Kea) Log() string { return readLog(k.logFile()) }

func (k *Kea) logFile() string { return filepath.Join(k.Dir, "kea.log") }

func (k *Kea) hostport() string {
	return net.JoinHostPort(k.options.address(), strconv.Itoa(k.Port))
}

func (k *Kea) start() error {
	// A killed Kea leaves its PID file behind, and would refuse to start if the PID has been
	// reused.
	stale, _ := filepath.Glob(filepath.Join(k.Dir, "*.pid")) // the pattern is valid
	for _, file := range stale {
		_ = os.Remove(file) // If the file remains and blocks the start, Kea reports an error.
	}
	command := append([]string{hack("kea"), "run", k.Config}, k.options.arguments()...)
	if limit := k.options.MaxFiles; limit > 0 {
		command = append([]string{"bash", "-c", `ulimit -n "$0" && exec "$@"`, strconv.Itoa(limit)}, command...)
	}
	p, err := startProcess(k.logFile(), nil, command[0], command[1:]...)
	if err != nil {
		return err
	}
	if err := p.awaitReady(k.checkAPI); err != nil {
		return fmt.Errorf("cannot start Kea: %w\nIf Kea itself is at fault, run hack/kea up to see the cause", err)
	}
	k.process = p
	return nil
}

// checkAPI checks that the API responds. With TLS it only completes a handshake, because a request
// may need a client certificate that only the test has.
func (k *Kea) checkAPI(ctx context.Context) error {
	if k.options.SocketOnly {
		conn, err := new(net.Dialer).DialContext(ctx, "unix", filepath.Join(k.Dir, socketFile))
		if err != nil {
			return fmt.Errorf("its socket does not answer: %w", err)
		}
		defer func() { _ = conn.Close() }()
		// Kea opens the socket before its DHCP sockets, but answers only afterwards.
		if _, err = io.WriteString(conn, `{"command": "version-get"}`); err == nil {
			_, err = io.Copy(io.Discard, conn)
		}
		return err
	}
	if k.options.TLS != nil {
		d := &tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}
		conn, err := d.DialContext(ctx, "tcp", k.hostport())
		if err != nil {
			return fmt.Errorf("its API does not answer: %w", err)
		}
		return conn.Close()
	}
	_, err := k.post(ctx, "version-get")
	return err
}

// unverifiedClient accepts the certificate of any Kea that a test has started.
var unverifiedClient = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

// post sends a command without arguments or a client certificate, and returns the body of the response.
func (k *Kea) post(ctx context.Context, command string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, k.URL, strings.NewReader(`{"command": "`+command+`"}`))
	if err != nil {
		return nil, fmt.Errorf("cannot create a request: %w", err)
	}
	req.Header.Set("Content-Type", "application/json")
	k.Authenticate(req)
	req.Close = true // an idle connection would keep Kea busy when it stops
	resp, err := unverifiedClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("its API does not answer: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	return io.ReadAll(resp.Body)
}
