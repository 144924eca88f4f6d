// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"slices"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
)

func TestLostOptionsOf(t *testing.T) {
	t.Parallel()
	lost := []string{"option 43 (vendor-encapsulated-options)", "option 222 of a pool"}
	cases := map[string]struct {
		reason     string
		lost, want []string
		message    string
	}{
		"None": {reason: "An unrelated warning yields no lost options.", message: "the router and the pool overlap"},
		"Reworded": {
			reason:  "The lost options in the status do not depend on the wording of the warning.",
			lost:    lost,
			message: "another wording",
			want:    lost,
		},
		"EarlierRelease": {
			reason: "For a status from an earlier release, the lost options are parsed from the warning message.",
			want:   lost,
			message: "the subnet was restored without option 43 (vendor-encapsulated-options) and option 222 of a pool, whose content Kea does not return: " +
				"set the data in spec.forProvider.optionData, or list the option there with neverSend: true if clients do not need it; the router and the pool overlap",
		},
	}
	for name, tc := range cases {
		mg := &v1alpha1.KeaSubnet{}
		setStatus(mg, decide.Plan{State: decide.Served, LostOptions: tc.lost}, false)
		mg.SetConditions(xpv2.Condition{Type: v1alpha1.TypeWarning, Message: tc.message})
		if got := lostOptionsOf(mg); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %s\nlostOptionsOf(...) = %q, want %q", name, tc.reason, got, tc.want)
		}
	}
}
