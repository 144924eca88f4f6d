// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// DieWithParent makes the kernel kill cmd's process when this process exits for any reason.
func DieWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}

// mortalAssets fills dir with wrapper scripts that give envtest's programs the same parent-death
// signal. DieWithParent cannot be used because envtest starts the programs itself. Without setpriv,
// it returns bin.
func mortalAssets(bin, dir string) (string, error) {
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
