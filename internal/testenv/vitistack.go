// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
)

// VitiStackCRDs returns the directory of the CRDs in the module github.com/vitistack/crds. It
// downloads the module if necessary.
func VitiStackCRDs() (string, error) {
	cmd := exec.Command("go", "mod", "download", "-json", "github.com/vitistack/crds")
	cmd.Dir = Root()
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("cannot get the module github.com/vitistack/crds: run go mod download: %w", err)
	}
	var m struct {
		Dir string `json:"Dir"`
	}
	if err := json.Unmarshal(out, &m); err != nil {
		return "", fmt.Errorf("cannot parse the output of go mod download for github.com/vitistack/crds: %w", err)
	}
	return filepath.Join(m.Dir, "crds"), nil
}
