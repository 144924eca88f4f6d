// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestClaims plans a subnet while another resource has a claim.
func TestClaims(t *testing.T) {
	t.Parallel()
	same := kea.Subnet{ID: id, Prefix: prefix}
	for name, tc := range map[string]struct {
		claim decide.Claim
		inKea *kea.SubnetConfig
		// ownClaim is the subnet in the resource's own status.
		ownClaim kea.Subnet
		want     decide.State
	}{
		"SamePrefix":       {claim: decide.Claim{Subnet: same}, want: decide.OwnedByAnother},
		"Overlap":          {claim: decide.Claim{Subnet: other(7, "10.64.0.0/16")}, want: decide.Overlaps},
		"SameID":           {claim: decide.Claim{Subnet: other(id, "10.65.0.0/24")}, want: decide.IDInUse},
		"Unrelated":        {claim: decide.Claim{Subnet: other(7, "10.65.0.0/24")}, want: decide.Pending},
		"ReturnedFromFile": {claim: decide.Claim{Subnet: same, Marked: true}, inKea: has(id, nil), want: decide.OwnedByAnother},
		"NeverMarked":      {claim: decide.Claim{Subnet: same}, inKea: has(id, nil), want: decide.Pending},
		"OwnMarker":        {claim: decide.Claim{Subnet: same, Marked: true}, inKea: has(id, &me), want: decide.Served},
		"MutualClaims":     {claim: decide.Claim{Subnet: same}, ownClaim: same, want: decide.Pending},
		"WidenedIntoClaim": {claim: decide.Claim{Subnet: other(7, "10.64.3.128/25")}, ownClaim: other(id, "10.64.3.0/25"), want: decide.Overlaps},
	} {
		t.Run(name, func(t *testing.T) {
			tc.claim.Resource = "db/other"
			desired := newDesired()
			desired.ID = id
			desired.Claims = func(kea.Subnet) []decide.Claim { return []decide.Claim{tc.claim} }
			desired.Past.Subnet = tc.ownClaim
			desired.Past.HasClaim = tc.ownClaim.ID != 0
			if p := decide.Decide([]decide.View{on("kea1", tc.inKea)}, desired, me); p.State != tc.want {
				t.Errorf("got %s %q, want %s", p.State, p.Message, tc.want)
			}
		})
	}
}
