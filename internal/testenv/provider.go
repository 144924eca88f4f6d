// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// BuildProvider builds the provider into dir and returns the binary's path. It uses the release
// flags, or the race detector, which needs a C compiler. The version is always dev, so that a new
// commit does not force a relink.
func BuildProvider(dir string, race bool) (string, error) {
	program := filepath.Join(dir, "provider")
	cmd := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-o", program, "./cmd/provider")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if race {
		cmd = exec.Command("go", "build", "-race", "-buildvcs=false", "-o", program, "./cmd/provider")
		cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
	}
	cmd.Dir = Root()
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the provider: %w\n%s", err, out)
	}
	return program, nil
}
