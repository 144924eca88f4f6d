// SPDX-License-Identifier: Apache-2.0

package ownership_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestOwnerOf(t *testing.T) {
	t.Parallel()
	with := func(userContext map[string]any) *kea.Reservation { return &kea.Reservation{UserContext: userContext} }
	cases := map[string]struct {
		reason string
		host   *kea.Reservation
		want   ownership.Owner
		marked bool
	}{
		"NoHost": {reason: "A nil reservation has no marker."},
		"None":   {reason: "A reservation without user-context has no marker.", host: with(nil)},
		"Others": {reason: "Other keys in user-context are not a marker.", host: with(map[string]any{"note": "x"})},
		"Ours": {
			reason: "A marker names a cluster and a resource.",
			host: with(map[string]any{"crossplane": map[string]any{
				"cluster":  "c1",
				"resource": "ns/vm01",
				"manages":  []any{"hostname"},
			}}),
			want:   ownership.Owner{Cluster: "c1", Resource: "ns/vm01"},
			marked: true,
		},
		"NoObject": {
			reason: "A marker that is not an object has an unknown owner.",
			host:   with(map[string]any{"crossplane": "?"}),
			marked: true,
		},
		"Null": {reason: "A null marker has an unknown owner.", host: with(map[string]any{"crossplane": nil}), marked: true},
		"OtherTypes": {
			reason: "A marker whose cluster and resource are not strings has an unknown owner.",
			host:   with(map[string]any{"crossplane": map[string]any{"cluster": 1, "resource": 2}}),
			marked: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, ok := ownership.OwnerOf(tc.host)
			if diff := cmp.Diff(tc.want, got); diff != "" || ok != tc.marked {
				t.Errorf("%s\nOwnerOf(...): %t, want %t; -want, +got:\n%s", tc.reason, ok, tc.marked, diff)
			}
		})
	}
}
