// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

const (
	defaultPoll  = 30 * time.Minute
	defaultLease = 4000 * time.Second
)

func (*fakeKind) Expiry(r lifecycle.Resource) *metav1.Time {
	if lease := r.(*testResource).Status.AtProvider.Lease; lease != nil {
		return lease.Expires
	}
	return nil
}

func (k *fakeKind) RefreshExpiry(context.Context, lifecycle.Resource, *servers.Set, time.Time) {
	k.refreshes++
}

// newRenewingFixture returns a fixture whose machine boots now, and renews a second after half its lease time.
func newRenewingFixture(t *testing.T, lifetime time.Duration) *fixture {
	t.Helper()
	booted := time.Now()
	external := &fakeExternal{ready: xpv2.Available(), observe: func(r *testResource) {
		renewed := booted.Add(time.Since(booted).Truncate(lifetime/2 + time.Second))
		r.Status.AtProvider.Lease = &v1alpha1.Lease{Expires: new(metav1.NewTime(renewed.Add(lifetime)))}
	}}
	return newFixture(t, external, newResource(withFinalizer, seenInKea), config())
}

func TestExpiryWrites(t *testing.T) {
	for name, tc := range map[string]struct{ lifetime, minGap, maxOverdue time.Duration }{
		"DefaultLease": {defaultLease, defaultLease, time.Minute},
		"KeasDefault":  {2 * time.Hour, 2 * time.Hour, time.Minute},
		"ShortLease":   {2 * time.Minute, defaultPoll, defaultPoll * 11 / 10},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newRenewingFixture(t, tc.lifetime)
				time.Sleep(fx.mustReconcile(t).RequeueAfter) // This write publishes the first lease.
				var lastWrite time.Time
				for writes := 0; writes < 4; {
					fx.writes = nil
					next := fx.mustReconcile(t).RequeueAfter
					if slices.Contains(fx.writes, "status") {
						if gap := time.Since(lastWrite); gap < tc.minGap {
							t.Fatalf("two writes are %s apart, want at least %s", gap, tc.minGap)
						}
						lastWrite = time.Now()
						writes++
					}
					time.Sleep(next)
					if overdue := time.Since(fx.get(t).Status.AtProvider.Lease.Expires.Time); overdue > tc.maxOverdue {
						t.Fatalf("the published expiry is %s ago, want at most %s", overdue, tc.maxOverdue)
					}
				}
			})
		})
	}
}

func TestExpiryWithoutPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx := newRenewingFixture(t, time.Minute)
		fx.r.expiries = newExpiryTurns(0)
		fx.mustReconcile(t)
		fx.writes = nil
		time.Sleep(10 * time.Minute)
		fx.mustReconcile(t)
		if len(fx.writes) > 0 {
			t.Errorf("a renewal causes the writes %v", fx.writes)
		}

		fx.r.kind.(*fakeKind).external.ready = xpv2.Unavailable()
		fx.mustReconcile(t)
		if expiry := fx.get(t).Status.AtProvider.Lease.Expires; expiry.Time.Before(time.Now()) {
			t.Errorf("another change of the status keeps the expiry %s", expiry)
		}
	})
}

func TestOnlyAnActiveResourceLooksUpItsLease(t *testing.T) {
	expired := func(r *testResource) { r.Status.AtProvider.Lease = &v1alpha1.Lease{Expires: new(r.CreationTimestamp)} }
	paused := func(r *testResource) {
		r.Annotations = map[string]string{meta.AnnotationKeyReconciliationPaused: "true"}
	}
	for name, tc := range map[string]struct {
		change func(*testResource)
		want   int
	}{
		"Active": {func(*testResource) {}, 1},
		"Paused": {paused, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t, &fakeExternal{ready: xpv2.Available()}, newResource(withFinalizer, seenInKea, expired, tc.change), config())
				fx.mustReconcile(t)
				if got := fx.r.kind.(*fakeKind).refreshes; got != tc.want {
					t.Errorf("the lease is looked up %d times, want %d", got, tc.want)
				}
			})
		})
	}
}

func TestExpiryTurns(t *testing.T) {
	const fleet = 3000
	const evenMinute = fleet / int(defaultPoll/time.Minute)
	for name, tc := range map[string]struct{ first, spread, maxWait time.Duration }{
		"BootedOneByOne":       {spread: defaultLease, maxWait: time.Minute},
		"BootedTogether":       {maxWait: defaultPoll + time.Minute},
		"AfterAProviderOutage": {first: -2 * defaultLease, spread: defaultLease, maxWait: defaultPoll},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				turns := newExpiryTurns(defaultPoll)
				for range fleet {
					turns.add()
				}
				start := time.Now()
				written := make([]time.Duration, fleet)
				waited := make([]time.Duration, fleet)
				var machines sync.WaitGroup
				for i := range fleet {
					machines.Go(func() {
						expiry := tc.first + tc.spread*time.Duration(i)/fleet
						uid := types.UID(strconv.Itoa(i))
						for !turns.take(uid, start.Add(expiry)) {
							time.Sleep(min(turns.until(uid, start.Add(expiry)), 10*time.Minute)) // Polls and events also cause reconciles.
						}
						written[i] = time.Since(start)
						waited[i] = written[i] - max(expiry, 0)
					})
				}
				machines.Wait()

				slices.Sort(written)
				for i := evenMinute; i < fleet; i++ {
					if written[i]-written[i-evenMinute] < time.Minute {
						t.Fatalf("the minute before %s has more than %d writes", written[i], evenMinute)
					}
				}
				if longest := slices.Max(waited); longest > tc.maxWait {
					t.Errorf("a write waits for %s, want at most %s", longest, tc.maxWait)
				}
			})
		})
	}
}

// TestWatchEventsSpaceTheTurns checks that the time between two turns follows the size of the fleet.
func TestWatchEventsSpaceTheTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const created, removed = 3 * minTurnsPerPoll, minTurnsPerPoll
		h := &eventHandler{kindController: newFixture(t, &fakeExternal{}, config()).r.kindController}
		q := queueOf(t)
		for range created {
			h.Create(t.Context(), event.CreateEvent{Object: newResource(), IsInInitialList: true}, q)
		}
		for range removed {
			h.Delete(t.Context(), event.DeleteEvent{Object: newResource()}, q)
		}

		expired := time.Now().Add(-time.Hour)
		h.expiries.take("first", expired)
		h.expiries.take("second", expired)
		want := defaultPoll / (created - removed)
		if got := h.expiries.until("second", expired); got != want {
			t.Errorf("the second turn is in %s, want %s", got, want)
		}
	})
}
