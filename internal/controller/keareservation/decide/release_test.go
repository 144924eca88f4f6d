// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestRemains(t *testing.T) {
	t.Parallel()
	at := func(name string, r *kea.Reservation) decide.Copy {
		return decide.Copy{Store: store(name), Host: *r}
	}
	all := []decide.Copy{
		at("memory@kea1", host(ip(50))),
		at("database@kea1", host(ip(50), ownedBy(me))),
		at("memory@kea2", host(ip(50), ownedBy(vm02))),
		at("memory@kea3", host(ip(50), ownedBy(ownership.Owner{Cluster: "c0", Resource: me.Resource}))),
		at("database@kea2", host(ip(50), func(r *kea.Reservation) { r.UserContext = map[string]any{"crossplane": "?"} })),
	}
	cases := map[string]struct {
		reason      string
		grant       ownership.Grant
		wasReserved bool
		want        []string
	}{
		"Marked": {reason: "Only copies with the owner's marker remain to be removed.", want: []string{"database@kea1"}},
		"WasReserved": {
			reason:      "Unmarked copies also remain to be removed if the owner previously had the reservation.",
			wasReserved: true,
			want:        []string{"memory@kea1", "database@kea1"},
		},
		"Formerly": {
			reason: "Copies marked with a former UID of the cluster also remain to be removed.",
			grant:  ownership.Grant{FormerClusters: []string{"c0"}},
			want:   []string{"database@kea1", "memory@kea3"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, c := range decide.Remains(all, me, tc.grant, tc.wasReserved) {
				got = append(got, c.Store.String())
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nRemains(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
