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
//
// go build would link the program on every call. go run keeps the program in Go's build cache, and
// -exec copies the program instead of running it.
func BuildProvider(dir string, race bool) (string, error) {
	program := filepath.Join(dir, "provider")
	mode, cgo := "-trimpath", "CGO_ENABLED=0"
	if race {
		mode, cgo = "-race", "CGO_ENABLED=1"
	}
	cmd := exec.Command("go", "run", mode, "-buildvcs=false", "-exec", "cp", "./cmd/provider", program)
	cmd.Dir, cmd.Env = Root(), append(os.Environ(), cgo)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the provider: %w\n%s", err, out)
	}
	return program, nil
}
