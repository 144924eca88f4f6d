// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestEventLimits checks that updates and adoptions have separate limits for each tenant, and
// that warnings have none.
func TestEventLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &fixture{}
		r := newResource()
		recorder := newQuietRecorder(p)
		for _, e := range []event.Event{
			event.Normal("UpdatedExternalResource", ""),
			lifecycle.Adopted(r, "subnet", "10.0.0.0/24"),
			event.Warning("Failed", errors.New("boom")),
		} {
			for range 100 {
				recorder.WithAnnotations().Event(r, e)
			}
		}
		recorder.Event(r, lifecycle.Adopted(r, "subnet", "10.0.0.0/24", kea.Difference{Field: "pool", Observed: "10.0.0.0/25"})) // This event is a warning.
		r.SetProviderConfigReference(&xpv2.ProviderConfigReference{Name: "another"})
		recorder.Event(r, lifecycle.Adopted(r, "subnet", "10.0.0.0/24"))
		got := map[event.Reason]int{}
		for _, reason := range p.events {
			got[reason]++
		}
		want := map[event.Reason]int{"UpdatedExternalResource": eventBurst, lifecycle.ReasonAdopted: eventBurst + 2, "Failed": 100}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("events: -want, +got:\n%s", diff)
		}
	})
}
