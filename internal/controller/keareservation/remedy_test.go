// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
)

// Neither a lease nor allocate gives an observe-only resource an address.
func TestRemedyForObserveOnly(t *testing.T) {
	t.Parallel()
	got := remedy(Parse(wanted(policies(xpv2.ManagementActionObserve))), decide.AwaitingLease)
	if !strings.Contains(got, "spec.managementPolicies") {
		t.Errorf("remedy(...) = %q, want a remedy that names spec.managementPolicies", got)
	}
}
