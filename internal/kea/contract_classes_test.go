// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// class-add defines a class without a reload, and does not change the marker of the subnets. Only class-list shows the change.
func contractClassCommands(t *testing.T, st stand) {
	s := st.start(t, setup{custom: customization{
		fake: func(o *keatest.Options) { o.ClassCommands = true },
		real: func(o *testenv.KeaOptions) { o.Hooks = append(o.Hooks, testenv.HookClassCmds) },
	}})
	if capabilities, err := s.Probe(t.Context()); err != nil || !capabilities.ClassCommands {
		t.Errorf("Probe: got %+v, %v, want ClassCommands", capabilities, err)
	}
	if names, err := s.ClassNames(t.Context()); err != nil || len(names) > 0 {
		t.Errorf("without classes: got %q, %v", names, err)
	}
	_, err := s.Class(t.Context(), "gold")
	wantClass(t, "class-get for an unknown class", err, "not found")
	before, err := s.SubnetsChanged(t.Context(), subnetA)
	wantClass(t, "SubnetsChanged", err, "ok")

	if s.fake != nil {
		s.fake.AddClass("gold")
	} else {
		wantResult(t, "class-add", s.raw(t, "class-add", `{"client-classes": [{"name": "gold"}]}`), 0)
	}
	if names, err := s.ClassNames(t.Context()); err != nil || !slices.Equal(names, []string{"gold"}) {
		t.Errorf("after class-add: got %q, %v", names, err)
	}
	_, err = s.Class(t.Context(), "gold")
	wantClass(t, "class-get after class-add", err, "ok")
	if after, err := s.SubnetsChanged(t.Context(), subnetA); err != nil || after != before {
		t.Errorf("SubnetsChanged after class-add: got %q, %v, want %q", after, err, before)
	}
}
