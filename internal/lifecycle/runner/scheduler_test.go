// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// TestRateLimitRefund checks which reconciles count against --max-reconcile-rate.
func TestRateLimitRefund(t *testing.T) {
	cases := map[string]struct {
		change func(*fakeExternal)
		counts bool
	}{
		"NoWrite":      {change: func(*fakeExternal) {}},
		"StatusWrite":  {change: func(e *fakeExternal) { e.ready = xpv2.Unavailable() }, counts: true},
		"SpecWrite":    {change: func(e *fakeExternal) { e.lateInit = true }, counts: true},
		"CreateInKea":  {change: func(e *fakeExternal) { e.missing = true }, counts: true},
		"UpdateInKea":  {change: func(e *fakeExternal) { e.differs = true }, counts: true},
		"ObserveFails": {change: func(e *fakeExternal) { e.observeErr = errors.New("cannot reach Kea") }, counts: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				external := &fakeExternal{ready: xpv2.Available()}
				f := newFixture(t, external, newResource(withFinalizer, seenInKea), config())
				f.mustReconcile(t)
				tc.change(external)

				f.r.limit = newReconcileLimit(1)
				f.r.limit.AllowN(time.Now(), burst)
				f.mustReconcile(t)
				if counts := !f.r.limit.Allow(); counts != tc.counts {
					t.Errorf("the reconcile counts: %t, want %t", counts, tc.counts)
				}
				if f.r.limit.Allow() {
					t.Error("the reconcile returned more than one token")
				}
			})
		})
	}
}
