// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestRestoreSize checks that a subnet in the status is restored above the size limit, but only up to the
// second limit.
func TestRestoreSize(t *testing.T) {
	t.Parallel()
	for kib, wantSteps := range map[int]int{200: 1, 1025: 0} {
		desired := newDesired(func(d *decide.Desired) {
			d.Past.Subnet = kea.Subnet{ID: 7, Prefix: d.Prefix}
			d.Past.Config.UserContext = map[string]any{"comment": strings.Repeat("x", kib<<10)}
		})
		p := decide.Decide([]decide.View{on("kea1", nil)}, desired, me)
		if p.State != decide.Refused || len(p.Steps) != wantSteps {
			t.Errorf("a status of %d KiB: got %s (%s) and %d steps, want Refused and %d", kib, p.State, p.Message, len(p.Steps), wantSteps)
		}
	}
}
