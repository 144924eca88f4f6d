// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"os/exec"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestControlPlaneWithoutDefaultRoute is in this module because a network namespace requires root.
func TestControlPlaneWithoutDefaultRoute(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "bash", "-euc", "trap 'hack/kubernetes down' EXIT; ip link set lo up; hack/kubernetes up")
	cmd.Dir = testenv.Root()
	cmd.Env = append(os.Environ(), "STATE_DIR="+t.TempDir())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("hack/kubernetes up: %v\n%s", err, out)
	}
}
