// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
)

// annotated sets an annotation.
func annotated(key, value string) func(*thing) {
	return func(r *thing) { meta.AddAnnotations(r, map[string]string{key: value}) }
}

// TestUntilPoll: a resource that is as wanted is reconciled again after crossplane.io/poll-interval, or the provider's own.
func TestUntilPoll(t *testing.T) {
	cases := map[string]struct {
		reason, interval string
		want             time.Duration
	}{
		"None":     {reason: "The provider's own.", want: 10 * time.Minute},
		"Shorter":  {reason: "A resource may ask for a shorter one.", interval: "1m", want: time.Minute},
		"Longer":   {reason: "It may ask for a longer one.", interval: "24h", want: 24 * time.Hour},
		"Shortest": {reason: "What is polled all the time keeps others waiting.", interval: "1s", want: 10 * time.Second},
		"Zero":     {reason: "What is no interval asks for nothing.", interval: "0s", want: 10 * time.Minute},
		"Negative": {reason: "Nor is this one.", interval: "-1m", want: 10 * time.Minute},
		"Rubbish":  {reason: "Nor is what cannot be read.", interval: "often", want: 10 * time.Minute},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			it := newThing()
			if tc.interval != "" {
				annotated(meta.AnnotationKeyPollInterval, tc.interval)(it)
			}
			p := &pass{reconciler: &reconciler{poll: 10 * time.Minute}, it: it}
			// Spread, for those that were made together.
			if got := p.untilPoll().RequeueAfter; got < tc.want || got > tc.want*11/10 {
				t.Errorf("%s\nuntilPoll(): %s, want %s and a tenth more at most", tc.reason, got, tc.want)
			}
		})
	}
}

// TestReconcileRequest: the status says which crossplane.io/reconcile-requested-at was handled, and an event does so once.
func TestReconcileRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace(t, &labor{ready: xpv2.Available()}, newThing(protected, existed, annotated(meta.AnnotationKeyReconcileRequestedAt, "first")), config())
		for range 2 {
			if _, err := p.reconcile(t); err != nil {
				t.Fatal(err)
			}
			if got := p.get(t).Status.LastHandledReconcileAt; got != "first" {
				t.Errorf("status.lastHandledReconcileAt is %q", got)
			}
		}
		if diff := cmp.Diff([]event.Reason{reasonRequestHandled}, p.events); diff != "" {
			t.Errorf("events: -want, +got:\n%s", diff)
		}
	})
}
