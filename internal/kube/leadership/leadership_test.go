// SPDX-License-Identifier: Apache-2.0

package leadership

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// answers is a transport that responds to every request with a fixed status.
type answers struct{ status int }

func (a answers) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: a.status, Body: http.NoBody}, nil
}

// lease is a fake lock whose writes return a fixed result after a delay.
type lease struct {
	resourcelock.Interface

	err    error
	takes  time.Duration
	writes int
}

func (l *lease) Create(context.Context, resourcelock.LeaderElectionRecord) error { return l.write() }
func (l *lease) Update(context.Context, resourcelock.LeaderElectionRecord) error { return l.write() }

func (l *lease) write() error {
	time.Sleep(l.takes) // fake clock
	l.writes++
	return l.err
}

// TestLeadership checks that a leader writes only while it is certain to hold the Lease, and never
// releases another replica's Lease.
func TestLeadership(t *testing.T) {
	t.Parallel()
	conflict := kerrors.NewConflict(schema.GroupResource{Resource: "leases"}, "provider", errors.New("another one has it"))
	const gives = true
	cases := map[string]struct {
		reason string
		lease  lease
		after  time.Duration
		gives  bool
		// ending is how long the last writes take during shutdown.
		ending time.Duration
		want   error
		writes int
	}{
		"Renewed": {reason: "A process may write just after it has renewed the Lease.", after: time.Second, writes: 1},
		"Frozen": {
			reason: "A process that was paused for longer than RenewDeadline must not write.",
			after:  time.Minute,
			want:   errNotLeader,
			writes: 1,
		},
		"Slow": {
			reason: "RenewDeadline starts when the renewal is sent, not when the response arrives.",
			lease:  lease{takes: 8 * time.Second},
			after:  3 * time.Second,
			want:   errNotLeader,
			writes: 1,
		},
		"Refused": {
			reason: "A process must not write if another replica holds the Lease.",
			lease:  lease{err: conflict},
			want:   errNotLeader,
			writes: 1,
		},
		"LongSince": {
			reason: "A process must not write once RenewDeadline has passed without a renewal.",
			after:  RenewDeadline + 1,
			want:   errNotLeader,
			writes: 1,
		},
		"GivenBack": {
			reason: "A process must not write after it has released the Lease.",
			after:  time.Second,
			gives:  gives,
			want:   errNotLeader,
			writes: 2,
		},
		"StillSaving": {
			reason: "A process may still write while it saves Kea's configuration during shutdown.",
			ending: 5 * time.Second,
			gives:  gives,
			want:   errNotLeader,
			writes: 2,
		},
		"Hangs": {
			reason: "The Lease is released even if the last writes to Kea hang.",
			ending: time.Hour,
			gives:  gives,
			want:   errNotLeader,
			writes: 2,
		},
		"GivesLate": {
			reason: "A process does not release the Lease after RenewDeadline, because another replica may hold it.",
			after:  RenewDeadline + 1,
			gives:  gives,
			want:   errNotLeader,
			writes: 1,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				l := &Leader{now: time.Now}
				l.Ending = func() {
					time.Sleep(tc.ending) // fake clock
					if got := l.MayWrite(); tc.ending < endLimit && got != nil {
						t.Errorf("%s\nmayWrite() while the process ends: %v", tc.reason, got)
					}
				}
				of := &lock{Interface: &tc.lease, of: l}
				if err := of.Update(t.Context(), resourcelock.LeaderElectionRecord{HolderIdentity: "this"}); !errors.Is(err, tc.lease.err) {
					t.Fatal(err)
				}
				defer time.Sleep(tc.ending) // fake clock
				time.Sleep(tc.after)
				if tc.gives {
					if err := of.Update(t.Context(), resourcelock.LeaderElectionRecord{}); err != nil {
						t.Fatal(err)
					}
				}
				if got := l.MayWrite(); !errors.Is(got, tc.want) || tc.lease.writes != tc.writes {
					t.Errorf("%s\nmayWrite(): %v, want %v; the lease was written %d times, want %d",
						tc.reason, got, tc.want, tc.lease.writes, tc.writes)
				}
			})
		})
	}
}

// TestGuard checks that a process that may have lost leadership cannot write objects that the new
// leader manages.
func TestGuard(t *testing.T) {
	t.Parallel()
	const (
		reservation = "/apis/kea.crossplane.io/v1alpha1/namespaces/ns/keareservations/vm01"
		machine     = "/apis/vitistack.io/v1alpha1/namespaces/ns/networkconfigurations/vm01/status"
		sent        = true
	)
	cases := map[string]struct {
		reason       string
		method, path string
		frozen       bool
		want         bool
	}{
		"Leads":       {"The leader's writes are sent.", http.MethodPut, reservation, false, sent},
		"Finalizer":   {"A stale leader's update is blocked, because it could remove a finalizer.", http.MethodPut, reservation, true, !sent},
		"Status":      {"A stale leader's status patch is blocked, because the status may be outdated.", http.MethodPatch, machine, true, !sent},
		"Behind":      {"A stale leader's write is blocked even if a proxy adds a path prefix.", http.MethodPut, "/k8s/clusters/c" + reservation, true, !sent},
		"Create":      {"A stale leader's create request is blocked, because it could recreate a deleted object.", http.MethodPost, reservation, true, !sent},
		"Delete":      {"A stale leader's delete request is blocked, because the object may be needed again.", http.MethodDelete, reservation, true, !sent},
		"Read":        {"A stale leader may read objects.", http.MethodGet, reservation, true, sent},
		"Permissions": {"A stale leader may check its permissions with a SelfSubjectAccessReview.", http.MethodPost, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", true, sent},
		"Event":       {"A stale leader may create events.", http.MethodPost, "/apis/events.k8s.io/v1/namespaces/ns/events", true, sent},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				l := &Leader{now: time.Now}
				l.renewed = time.Now()
				if tc.frozen {
					time.Sleep(time.Minute) // fake clock
				}
				g := l.Guard(&rest.Config{}, "kea.crossplane.io", "vitistack.io").WrapTransport(answers{status: http.StatusOK})
				req, err := http.NewRequestWithContext(t.Context(), tc.method, "https://api.example.com"+tc.path, http.NoBody)
				if err != nil {
					t.Fatal(err)
				}
				resp, err := g.RoundTrip(req)
				if err == nil {
					_ = resp.Body.Close()
				}
				sent := err == nil
				wrongError := !sent && !errors.Is(err, errNotLeader)
				if sent != tc.want || wrongError {
					t.Errorf("%s\nRoundTrip(%s %s): %v, want it sent: %t", tc.reason, tc.method, tc.path, err, tc.want)
				}
			})
		})
	}
}

// TestLockTimeout checks that the short timeout of Lease requests does not apply to other requests,
// such as watches.
func TestLockTimeout(t *testing.T) {
	t.Parallel()
	cfg := &rest.Config{Host: "https://api.example.com"}
	if _, err := New().Lock(cfg, "crossplane-system", "provider"); err != nil {
		t.Fatal(err)
	}
	if cfg.Timeout != 0 || cfg.UserAgent != "" {
		t.Errorf("the lock has changed the configuration of all requests: timeout %s, user agent %q", cfg.Timeout, cfg.UserAgent)
	}
}
