// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
)

// TestEnded checks that a stopped set sends no command to Kea. A caller can still hold such a set after its
// provider configuration has moved to another process.
func TestEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t)
		fx.start()
		fx.step("want a 02:00:00:00:00:01 10.64.0.10")
		fx.tick(time.Second)
		desired := fx.desired("a", "02:00:00:00:00:01")
		ended := fx.set
		fx.stop()
		fx.kea.ResetCommands()
		if err := apply.Delete(t.Context(), ended, desired, apply.Deletion{}); err == nil {
			t.Error("Delete: want an error")
		}
		desired.Texts = map[string]*string{"hostname": new("other")}
		if _, err := apply.Apply(t.Context(), ended, desired); err == nil {
			t.Error("Apply: want an error")
		}
		if got := fx.kea.Commands(); len(got) > 0 {
			t.Errorf("Kea was sent %v, want nothing", got)
		}
	})
}
