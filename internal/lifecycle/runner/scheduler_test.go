// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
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

// pausingKind is a kind whose Pause calls a function.
type pausingKind struct {
	lifecycle.ControllerKind

	pause func()
}

func (k pausingKind) Pause(lifecycle.Resource, *servers.Set) { k.pause() }

// TestPauseComesBeforeStatus checks that the background work for a resource has stopped when its status reports
// ReconcilePaused. A user who sees that reason may change Kea at once.
func TestPauseComesBeforeStatus(t *testing.T) {
	annotated := func(r *testResource) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	}
	resumed := func(r *testResource) { r.SetConditions(xpv2.ReconcilePaused()) }
	cases := map[string]struct {
		change func(*testResource)
		want   []string
	}{
		"PausedByAnnotation": {change: annotated, want: []string{"pause", "status"}},
		"PausedByPolicies":   {change: withPolicies(), want: []string{"pause", "status"}},
		"Resumed":            {change: resumed, want: []string{"status"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				external := &fakeExternal{ready: xpv2.Available()}
				f := newFixture(t, external, newResource(withFinalizer, seenInKea, tc.change), config())
				recordPause := func() { f.writes = append(f.writes, "pause") }
				f.r.kind = pausingKind{ControllerKind: f.r.kind, pause: recordPause}

				f.mustReconcile(t)
				if diff := cmp.Diff(tc.want, f.writes); diff != "" {
					t.Errorf("the steps of the reconcile: -want, +got:\n%s", diff)
				}
			})
		})
	}
}
