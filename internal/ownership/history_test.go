// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestHistory(t *testing.T) {
	me := Owner{Cluster: "c1", Resource: "web/a"}
	inMarker := []string{"hostname", "pools"}
	cases := map[string]struct {
		reason  string
		history History
		marked  Owner
		// inSpec lists the fields that the spec sets now.
		inSpec                    []string
		wantManaged, wantRetained []string
	}{
		"OwnMarker": {reason: "A resource that wrote the marker manages all its fields.", marked: me, wantManaged: inMarker},
		"Recreated": {
			reason:       "A new resource retains the fields of its predecessor that its spec omits.",
			history:      History{New: true},
			marked:       me,
			inSpec:       []string{"hostname"},
			wantRetained: []string{"pools"},
		},
		"Rebuilt": {
			reason:       "A new resource retains the fields of a predecessor with the same name in a former cluster.",
			history:      History{New: true},
			marked:       Owner{Cluster: "c0", Resource: "web/a"},
			wantRetained: inMarker,
		},
		"MarkerReturns": {
			reason:       "A retained field is not reset on a server that still has the predecessor's marker.",
			history:      History{Retained: []string{"pools"}},
			marked:       me,
			wantManaged:  []string{"hostname"},
			wantRetained: []string{"pools"},
		},
		"SpecSetsIt": {
			reason:      "A field is no longer retained once the spec has set it.",
			history:     History{Retained: []string{"pools"}},
			marked:      me,
			inSpec:      []string{"pools"},
			wantManaged: []string{"hostname"},
		},
		"OtherName": {
			reason:  "The fields of another resource are never reset, and need no record.",
			history: History{New: true},
			marked:  Owner{Cluster: "c1", Resource: "web/b"},
		},
		"TakenOver": {
			reason: "An existing resource neither manages nor retains the fields in another resource's marker.",
			marked: Owner{Cluster: "c1", Resource: "web/b"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			userContext := WithMark(nil, tc.marked, inMarker)
			if diff := cmp.Diff(tc.wantManaged, tc.history.Managed(userContext, me), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\nManaged(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.wantRetained, tc.history.Observing(userContext, me).RetainedBeside(tc.inSpec)); diff != "" {
				t.Errorf("%s\nRetainedBeside(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
