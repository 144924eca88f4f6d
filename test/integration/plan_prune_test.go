// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/json"
	"slices"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A pruneCase replaces the manifest of a resource that has adopted its object.
type pruneCase struct {
	// unmarked gives the object an option that prevents an ownership marker.
	unmarked bool
	// renamed means that the new manifest names the same object.
	renamed bool
	// changeOld and changeNew apply to the pruned resource and to the new manifest.
	changeOld, changeNew []resourceChange
	deletes              bool
}

// testPruneThenApply checks for every kind that the provider deletes exactly the objects that plan --prune names.
func testPruneThenApply(t *testing.T) {
	t.Parallel()
	cases := map[string]pruneCase{
		"Deleted":              {deletes: true},
		"DeletedWithoutMarker": {unmarked: true, deletes: true},
		"WithoutDelete":        {changeOld: []resourceChange{withPolicies(xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate)}},
		"Renamed":              {renamed: true},
		"RenamedWithoutMarker": {unmarked: true, renamed: true},
		"PausedSuccessor":      {renamed: true, changeNew: []resourceChange{withPaused("true")}, deletes: true},
	}
	for _, kind := range lifecycleKinds {
		for name, tc := range cases {
			t.Run(kind.name+kind.variant+"/"+name, func(t *testing.T) {
				kind.skipRepetition(t)
				t.Parallel()
				tc.run(t, newLifecycleFixture(t, &shared.environment, kind))
			})
		}
	}
}

func (tc pruneCase) run(t *testing.T, s *lifecycleFixture) {
	object := newHandMadeObject(firstFile)
	if tc.unmarked {
		object.options = []kea.OptionData{s.opaqueOption}
	}
	s.setKeaObject(object)
	s.awaitSnapshots(2)
	old := s.createReadyResource("old", append(tc.changeOld, withExternalName)...)

	next := s.kind.newUnrelatedResource(s.fixture, "next")
	if tc.renamed {
		next = s.kind.newResource(s.fixture, "next")
	}
	for _, change := range tc.changeNew {
		change(s, next)
	}
	next.GetObjectKind().SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind(s.kind.name))
	manifest, err := json.Marshal(next)
	if err != nil {
		t.Fatal(err)
	}
	config := "--provider-config=ClusterProviderConfig/" + s.namespace
	entries := runPlan(t, 1, string(manifest), newKubeconfigFlag(t, shared.plane), config, "--prune", "-f", "-").Entries
	pruned := entries[slices.IndexFunc(entries, func(e *plan.Entry) bool { return e.Name == old.GetName() })]
	expectEqual(t, "the planned action", pruned.Action, plan.Delete)
	expectEqual(t, "the planned deletion", len(pruned.Servers) > 0, tc.deletes)
	expectEqual(t, "the planned rename", pruned.RenamedTo != nil, tc.renamed && !tc.deletes)
	for _, e := range entries {
		if e.Action == plan.Blocked {
			t.Errorf("%s is blocked: %s", e.Name, e.Message)
		}
	}

	s.createObject(next)
	s.deleteObjectAndWait(old)
	if tc.deletes {
		s.expectKeaState(keaState{})
	} else {
		s.awaitConditions(next, isReady, isSynced)
		expectEqual(t, "the hand-made setting", s.getKeaObject().nextServer, handMadeServer)
	}
}
