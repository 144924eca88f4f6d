// SPDX-License-Identifier: Apache-2.0

package ownership_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestHandMadeForms(t *testing.T) {
	t.Parallel()
	owner := ownership.Owner{Cluster: "c1", Resource: "ns/web"}
	marked := ownership.WithMark(nil, owner, []string{"hostname"})
	encoded := func(form string) func() []byte { return func() []byte { return []byte(form) } }
	adopted := ownership.HandMadeForms(nil).Observing("kea1", nil, encoded("file")).Observing("kea2", nil, encoded("file"))
	removed := adopted.Changing([]string{"hostname", "next-server"}, []string{"hostname"})
	edited := removed.Observing("kea1", nil, encoded("edited file"))
	for name, tc := range map[string]struct {
		forms       ownership.HandMadeForms
		server      string
		userContext map[string]any
		want        []string
	}{
		"NothingRemoved":  {forms: adopted, server: "kea1"},
		"Reloaded":        {forms: removed.Observing("kea1", nil, encoded("file")), server: "kea1", want: []string{"next-server"}},
		"Marked":          {forms: removed, server: "kea1", userContext: marked, want: []string{"hostname"}},
		"MarkedIsNoEdit":  {forms: removed.Observing("kea1", marked, encoded("spec")), server: "kea1", want: []string{"next-server"}},
		"Edited":          {forms: edited, server: "kea1"},
		"EditedElsewhere": {forms: edited, server: "kea2", want: []string{"next-server"}},
		"EditReloaded":    {forms: edited.Observing("kea1", nil, encoded("edited file")), server: "kea1"},
		"ManagedAgain":    {forms: removed.Changing(nil, []string{"next-server"}), server: "kea1"},
		"UnknownFile":     {forms: removed.Observing("kea3", nil, encoded("file")), server: "kea3"},
	} {
		got := ownership.ManagedIn(tc.forms.Recalling(tc.server, tc.userContext, owner))
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: the fields in the marker (-want +got):\n%s", name, diff)
		}
	}
}
