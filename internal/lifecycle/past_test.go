// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/ownership"
)

type testResource = v1alpha1.KeaReservation

// newResource returns a resource that was created an hour ago.
func newResource(changes ...func(*testResource)) *testResource {
	r := &testResource{}
	r.CreationTimestamp.Time = time.Now().Add(-time.Hour).Truncate(time.Second)
	for _, change := range changes {
		change(r)
	}
	return r
}

func TestHistoryOf(t *testing.T) {
	createPending := func(r *testResource) { meta.SetExternalCreatePending(r, time.Now()) }
	restored := func(r *testResource) { meta.SetExternalCreatePending(r, r.CreationTimestamp.Add(-time.Second)) }
	retains := func(r *testResource) { SetRetained(r, []string{"hostname", "pools"}) }
	fields := []string{"hostname", "pools"}
	for name, tc := range map[string]struct {
		reason   string
		resource *testResource
		past     CommonPast
		want     ownership.History
	}{
		"New":       {"The resource has written nothing.", newResource(), CommonPast{}, ownership.History{New: true}},
		"Blocked":   {"A resource whose creation has not started is still new, even if it has retained fields.", newResource(retains), CommonPast{}, ownership.History{New: true, Retained: fields}},
		"Started":   {"The marker can be the resource's own although the status was not saved.", newResource(createPending, retains), CommonPast{WriteStarted: true}, ownership.History{Retained: fields}},
		"Restored":  {"A resource from a backup has not written the marker.", newResource(restored), CommonPast{WriteStarted: true}, ownership.History{New: true}},
		"Reclaimed": {"A resource from a backup has observed its object.", newResource(restored), CommonPast{Existed: true}, ownership.History{}},
		"Assumed":   {"A plan without a cluster treats the marker as the resource's own.", newResource(func(r *testResource) { AssumeOwnMarker(r) }), CommonPast{}, ownership.History{}},
	} {
		if diff := cmp.Diff(tc.want, HistoryOf(tc.resource, tc.past)); diff != "" {
			t.Errorf("%s: %s\n-want, +got:\n%s", name, tc.reason, diff)
		}
	}
}
