// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// TestReportedLosses checks that the lost options can be read back from the Warning condition.
func TestReportedLosses(t *testing.T) {
	t.Parallel()
	for _, lost := range [][]string{nil, {"option 43 (vendor-encapsulated-options)", "option 222 of a pool"}} {
		mg := &v1alpha1.KeaSubnet{}
		other := []subnet.Warning{{Reason: string(v1alpha1.ReasonRouterAddress), Message: "the router and the pool overlap"}}
		setStatus(mg, subnet.Plan{State: subnet.Served, LostOptions: lost, Warnings: other}, false)
		if got := reportedLosses(mg); !slices.Equal(got, lost) {
			t.Errorf("reportedLosses(...) = %q, want %q", got, lost)
		}
	}
}
