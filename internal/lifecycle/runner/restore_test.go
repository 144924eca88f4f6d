// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// newRestoreFixture returns a fixture whose kind calls restore to restore a resource.
func newRestoreFixture(t *testing.T, r *testResource, e *fakeExternal, restore func()) *fixture {
	t.Helper()
	fx := newFixture(t, e, r, config())
	fx.r.lister = listerOf(t, r)
	fx.r.kind.(*fakeKind).restore = func(lifecycle.Resource) (bool, error) {
		restore()
		return true, nil
	}
	return fx
}

func (p *fixture) notifyKeaRestart(t *testing.T) {
	t.Helper()
	c := mirror.TopicsChanged(externalKeyOf(newResource()))
	c.Restarted = true
	restores := newRestoreLoop(p.r.kindController, Options{ManagementPolicies: true}, lifecycle.Env{})
	p.r.restoreLoop.Store(restores)
	restores.notify(t.Context(), connection.DefaultRef, c)
	synctest.Wait()
}

func (p *fixture) isEnqueued() bool {
	p.r.enqueuer.mu.Lock()
	defer p.r.enqueuer.mu.Unlock()
	return len(p.r.enqueuer.pending) > 0
}

// TestRestoreLoop checks which resources are restored ahead of the queue. All of them are enqueued.
func TestRestoreLoop(t *testing.T) {
	const (
		observe = xpv2.ManagementActionObserve
		create  = xpv2.ManagementActionCreate
		update  = xpv2.ManagementActionUpdate
	)
	for name, tc := range map[string]struct {
		change func(*testResource)
		want   bool
	}{
		"Managed":             {want: true},
		"WithoutDelete":       {change: withPolicies(observe, create, update), want: true},
		"ObserveOnly":         {change: withPolicies(observe)},
		"WithoutCreate":       {change: withPolicies(observe, update)},
		"WithoutUpdate":       {change: withPolicies(observe, create)},
		"UnsupportedPolicies": {change: withPolicies(create, update)},
		"PausedByPolicies":    {change: withPolicies()},
		"Paused": {change: func(r *testResource) {
			meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
		}},
		"Deleted":          {change: deleted},
		"WithoutFinalizer": {change: func(r *testResource) { r.Finalizers = nil }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newResource(withFinalizer, seenInKea)
				if tc.change != nil {
					tc.change(r)
				}
				var restored atomic.Bool
				fx := newRestoreFixture(t, r, &fakeExternal{}, func() { restored.Store(true) })
				fx.notifyKeaRestart(t)
				if restored.Load() != tc.want || !fx.isEnqueued() {
					t.Errorf("restored: %t, enqueued: %t; want %t and true", restored.Load(), fx.isEnqueued(), tc.want)
				}
			})
		})
	}
}

// TestDeletionWaitsForRestore checks that a deletion cannot finish while the object is being restored.
func TestDeletionWaitsForRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newResource(withFinalizer, seenInKea)
		answer := make(chan struct{})
		fx := newRestoreFixture(t, r, &fakeExternal{missing: true}, func() { <-answer })
		fx.notifyKeaRestart(t)
		if err := fx.kube.Delete(t.Context(), r.DeepCopy()); err != nil {
			t.Fatal(err)
		}
		go func() {
			if _, err := fx.reconcile(t); err != nil {
				t.Error(err)
			}
		}()
		synctest.Wait()
		if fx.get(t) == nil || fx.isEnqueued() {
			t.Errorf("during the restore: deleted: %t, enqueued: %t; want neither", fx.get(t) == nil, fx.isEnqueued())
		}
		close(answer)
		synctest.Wait()
		if fx.get(t) != nil || !fx.isEnqueued() {
			t.Errorf("after the restore: deleted: %t, enqueued: %t; want both", fx.get(t) == nil, fx.isEnqueued())
		}
	})
}

// TestRestoreWaitsForFirstSnapshots checks that nothing is restored while a server may still object.
func TestRestoreWaitsForFirstSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var restored atomic.Bool
		fx := newRestoreFixture(t, newResource(withFinalizer, seenInKea), &fakeExternal{}, func() { restored.Store(true) })
		slow := keatest.NewOffline(t, keatest.Options{})
		slow.Fail(keatest.Fault{Kind: keatest.Hang})
		cfg := servers.Config{
			Interval: time.Minute,
			Servers:  []servers.ServerConfig{{Name: "kea1", Kea: fx.kea.ClientConfig()}, {Name: "kea2", Kea: slow.ClientConfig()}},
		}
		if _, _, err := fx.sets.Open(t.Context(), connection.DefaultRef, cfg, "2"); err != nil {
			t.Fatal(err)
		}
		fx.notifyKeaRestart(t)
		if restored.Load() {
			t.Error("the object was restored before the second server was read")
		}
		time.Sleep(time.Minute)
		if !restored.Load() {
			t.Error("the object was not restored after the second server had failed")
		}
	})
}

// TestRestoreComesFirst checks which reconciles wait for the restore of another resource.
func TestRestoreComesFirst(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*testResource)
		waits  bool
	}{
		"Unchanged": {func(*testResource) {}, true},
		"Edited":    {func(r *testResource) { r.Generation++ }, false},
		"NotReady":  {func(r *testResource) { r.SetConditions(xpv2.Unavailable()) }, false},
		"Deleted":   {deleted, false},
		"OtherConfiguration": {func(r *testResource) {
			r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connection.DefaultRef.Kind, Name: "other"}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				answer := make(chan struct{})
				fx := newRestoreFixture(t, newResource(withFinalizer, seenInKea), &fakeExternal{}, func() { <-answer })
				fx.notifyKeaRestart(t)
				r := newResource(withFinalizer, seenInKea)
				r.Spec.ForProvider.HWAddress = "00:02:12:34:56:79"
				r.SetConditions(xpv2.Available().WithObservedGeneration(r.Generation))
				tc.change(r)
				waits := fx.r.postpones(r)
				close(answer)
				synctest.Wait()
				_, enqueued := fx.r.enqueuer.take()[batchKey{ref: connection.DefaultRef}].Topics[externalKeyOf(r)]
				if waits != tc.waits || enqueued != tc.waits || fx.r.postpones(r) {
					t.Errorf("waits: %t, enqueued afterwards: %t, want %t; still waits: %t", waits, enqueued, tc.waits, fx.r.postpones(r))
				}
			})
		})
	}
}
