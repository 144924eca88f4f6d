// SPDX-License-Identifier: Apache-2.0

package ownership_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestDecide(t *testing.T) {
	t.Parallel()
	type claimant = ownership.Claimant
	marker := func(cluster, resource string) map[string]any {
		return ownership.WithMark(nil, ownership.Owner{Cluster: cluster, Resource: resource}, nil)
	}
	sibling := marker("c1", "web/b")
	other := marker("c1", "db/a")
	cases := map[string]struct {
		claimant claimant
		context  map[string]any
		want     ownership.Verdict
		allowed  bool
	}{
		"Own":           {claimant{}, marker("c1", "web/a"), ownership.Own, true},
		"FormerCluster": {claimant{Grant: ownership.Grant{FormerClusters: []string{"c0"}}}, marker("c0", "web/a"), ownership.Own, true},
		"Inherited":     {claimant{Grant: ownership.Grant{Inherits: []string{"web/b"}}}, sibling, ownership.Own, true},
		"InheritedInRebuild": {claimant{Grant: ownership.Grant{
			FormerClusters: []string{"c0"},
			Inherits:       []string{"web/b"},
		}}, marker("c0", "web/b"), ownership.Own, true},
		"FormerSibling": {claimant{Grant: ownership.Grant{FormerClusters: []string{"c0"}}}, marker("c0", "web/b"), ownership.OwnedBySibling, false},
		"UnlistedCluster": {claimant{
			Takeover: ownership.TakeAny,
			Grant:    ownership.Grant{Inherits: []string{"web/b"}},
		}, marker("c0", "web/b"), ownership.OwnedByAnother, false},
		"Unowned":              {claimant{Takeover: ownership.TakeUnmarked}, nil, ownership.Unowned, true},
		"UnownedDenied":        {claimant{Adopt: true}, nil, ownership.AdoptionDenied, false},
		"MarkerLost":           {claimant{Managed: true}, nil, ownership.Unowned, true},
		"NotAskedFor":          {claimant{CreateOnly: true, Takeover: ownership.TakeAny}, nil, ownership.AlreadyExists, false},
		"NotAskedForAndDenied": {claimant{CreateOnly: true}, nil, ownership.AdoptionDenied, false},
		"MarkerAndNameLost":    {claimant{CreateOnly: true, Managed: true}, nil, ownership.Unowned, true},
		"OwnWithoutName":       {claimant{CreateOnly: true}, marker("c1", "web/a"), ownership.Own, true},
		"HeldButTaken":         {claimant{Managed: true, Takeover: ownership.TakeAny}, other, ownership.OwnedByAnother, false},
		"Sibling":              {claimant{}, sibling, ownership.OwnedBySibling, false},
		"OtherCluster":         {claimant{Takeover: ownership.TakeAny}, marker("c2", "web/a"), ownership.OwnedByAnother, false},
		"UnreadableMarker":     {claimant{Takeover: ownership.TakeAny}, map[string]any{"crossplane": 1}, ownership.OwnedByAnother, false},
		"TakenOver":            {claimant{Adopt: true, Takeover: ownership.TakeAny}, other, ownership.TakenOver, true},
		"Protected": {claimant{
			Adopt:     true,
			Takeover:  ownership.TakeAny,
			Protected: []string{"db/a"},
		}, other, ownership.OwnedByAnother, false},
		"ProtectedElsewhere": {claimant{
			Adopt:     true,
			Takeover:  ownership.TakeAny,
			Protected: []string{"db/a"},
		}, marker("c2", "db/a"), ownership.TakenOver, true},
		"TakeoverDenied": {claimant{Adopt: true, Takeover: ownership.TakeUnmarked}, other, ownership.TakeoverDenied, false},
		"AdoptionDenied": {claimant{Adopt: true}, other, ownership.AdoptionDenied, false},
	}
	for name, tc := range cases {
		tc.claimant.Owner = ownership.Owner{Cluster: "c1", Resource: "web/a"}
		if got := tc.claimant.Decide(tc.context); got != tc.want || got.Allowed() != tc.allowed {
			t.Errorf("%s: Decide(...) = %d (allowed: %t), want %d (allowed: %t)", name, got, got.Allowed(), tc.want, tc.allowed)
		}
	}
}
