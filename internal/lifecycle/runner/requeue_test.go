// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// annotated sets an annotation.
func annotated(key, value string) func(*testResource) {
	return func(r *testResource) { meta.AddAnnotations(r, map[string]string{key: value}) }
}

// TestPollInterval checks that an up-to-date resource is requeued after crossplane.io/poll-interval, or after the
// provider's poll interval.
func TestPollInterval(t *testing.T) {
	cases := map[string]struct {
		reason, interval string
		want             time.Duration
	}{
		"None":     {reason: "Without the annotation, the provider's poll interval applies.", want: 30 * time.Minute},
		"Shorter":  {reason: "The annotation can shorten the poll interval.", interval: "1m", want: time.Minute},
		"Longer":   {reason: "The annotation can lengthen the poll interval.", interval: "24h", want: 24 * time.Hour},
		"Shortest": {reason: "A poll interval below 10s is raised to 10s.", interval: "1s", want: 10 * time.Second},
		"Zero":     {reason: "A poll interval of zero is ignored.", interval: "0s", want: 30 * time.Minute},
		"Negative": {reason: "A negative poll interval is ignored.", interval: "-1m", want: 30 * time.Minute},
		"Rubbish":  {reason: "A poll interval that cannot be parsed is ignored.", interval: "often", want: 30 * time.Minute},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			mg := newResource()
			if tc.interval != "" {
				annotated(meta.AnnotationKeyPollInterval, tc.interval)(mg)
			}
			synctest.Test(t, func(t *testing.T) {
				p := newFixture(t, &fakeExternal{ready: xpv2.Available()}, mg, config())
				if got := p.mustReconcile(t).RequeueAfter; got < tc.want || got > tc.want*11/10 {
					t.Errorf("%s\nRequeueAfter is %s, want %s plus at most 10%% of jitter", tc.reason, got, tc.want)
				}
			})
		})
	}
}

// TestReconcileRequest checks that the status records the handled crossplane.io/reconcile-requested-at, and that
// only one event reports it.
func TestReconcileRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newFixture(t, &fakeExternal{ready: xpv2.Available()}, newResource(withFinalizer, seenInKea, annotated(meta.AnnotationKeyReconcileRequestedAt, "first")), config())
		for range 2 {
			if _, err := p.reconcile(t); err != nil {
				t.Fatal(err)
			}
			if got := p.get(t).Status.LastHandledReconcileAt; got != "first" {
				t.Errorf("status.lastHandledReconcileAt is %q", got)
			}
		}
		if diff := cmp.Diff([]event.Reason{"ReconcileRequestHandled"}, p.events); diff != "" {
			t.Errorf("events: -want, +got:\n%s", diff)
		}
	})
}

// TestOutage checks that a failed resource waits for Kea only after its status reports the failure.
func TestOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newFixture(t, &fakeExternal{differs: true, observeErr: errors.New("cannot reach Kea")}, newResource(withFinalizer, seenInKea), config())
		p.kea.Fail(keatest.Fault{Kind: keatest.Refuse})
		time.Sleep(time.Minute)

		p.statusErr = kerrors.NewConflict(v1alpha1.KeaReservationGroupResource, "a", errors.New("changed"))
		if got := nextReconcile(p.mustReconcile(t)); got != "soon" {
			t.Errorf("after a failed status write, the next reconcile is %q, want soon", got)
		}
		p.statusErr = nil
		if got := nextReconcile(p.mustReconcile(t)); got != "polled" {
			t.Errorf("after the status write, the next reconcile is %q, want polled", got)
		}
	})
}

// TestSlowStart checks that a new pod reports no error while its provider configurations wait for their
// first reconcile, unless that reconcile never comes.
func TestSlowStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newFixture(t, &fakeExternal{ready: xpv2.Available()}, newResource(withFinalizer, seenInKea), config())
		p.sets.Close(connection.DefaultRef)

		time.Sleep(10 * time.Second)
		if got := p.mustReconcile(t).RequeueAfter; got != startWait-10*time.Second || len(p.writes) > 0 {
			t.Errorf("10s after the start: RequeueAfter is %s and the writes are %v, want the rest of startWait and no write", got, p.writes)
		}
		time.Sleep(startWait)
		p.mustReconcile(t)
		if got := p.get(t).GetCondition(xpv2.TypeSynced).Message; !strings.Contains(got, "gave up waiting") {
			t.Errorf("after startWait, Synced has the message %q", got)
		}
	})
}
