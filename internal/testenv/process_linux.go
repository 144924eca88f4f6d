// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// DieWithParent makes the kernel kill cmd's process when this process exits for any reason.
func DieWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}

// A child inherits the ignored signal, so limitFileSize fails its writes instead of killing it.
func init() { signal.Ignore(syscall.SIGXFSZ) }

// limitFileSize sets the soft limit for the files that a process writes.
func limitFileSize(pid int, bytes uint64) error {
	if err := unix.Prlimit(pid, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil); err != nil {
		return fmt.Errorf("cannot limit the file size of process %d: %w", pid, err)
	}
	return nil
}

// wrapWithDeathSignal fills dir with wrapper scripts that give envtest's programs a parent-death
// signal, and returns dir. DieWithParent cannot be used because envtest starts the programs itself.
// If setpriv is not installed, the function returns bin.
func wrapWithDeathSignal(bin, dir string) (string, error) {
	setpriv, err := exec.LookPath("setpriv")
	if err != nil {
		return bin, nil // Tests still work, but a killed test leaves its servers running.
	}
	for _, name := range []string{"etcd", "kube-apiserver", "kubectl"} {
		script := fmt.Sprintf("#!/bin/sh\nexec %q --pdeathsig KILL %q \"$@\"\n", setpriv, filepath.Join(bin, name))
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700); err != nil {
			return "", fmt.Errorf("cannot write a script for %s: %w", name, err)
		}
	}
	return dir, nil
}
