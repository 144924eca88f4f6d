// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestRebuiltHarm checks that an external name or a lease brings back a subnet with its problem, and that neither excuses
// an edit that a status shows.
func TestRebuiltHarm(t *testing.T) {
	t.Parallel()
	for name, tc := range harmCases {
		t.Run(name, func(t *testing.T) {
			withLeases := tc.view(nil)
			withLeases.HasLeases = true
			expectRefusal(t, decide.Decide([]decide.View{tc.view(nil)}, tc.desired(), me), "")
			expectRefusal(t, decide.Decide([]decide.View{withLeases}, tc.unnamed(), me), "")

			edited := tc.desired()
			edited.Past.Subnet = other(id, prefix.String())
			edited.Past.Config = *has(id, &me)
			if p := decide.Decide([]decide.View{withLeases}, edited, me); (p.State == decide.Harmful) != (tc.refusal != "") {
				t.Errorf("an edit of a lost subnet is %s %q, want the refusal %q", p.State, p.Message, tc.refusal)
			}
		})
	}
}

// TestRebuiltNestedSubnet checks that only a name and a lease together excuse an overlap, which takes another subnet's clients.
func TestRebuiltNestedSubnet(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		isNamed, hasLeases bool
		outerID            uint32
		want               decide.State
	}{
		"NameAndLease": {isNamed: true, hasLeases: true, outerID: 7, want: decide.Pending},
		"OnlyName":     {isNamed: true, outerID: 7, want: decide.Overlaps},
		"OnlyLease":    {hasLeases: true, outerID: 7, want: decide.Overlaps},
		"SameID":       {isNamed: true, hasLeases: true, outerID: id, want: decide.Overlaps},
	} {
		v := on("kea1", nil, other(tc.outerID, "10.64.0.0/16"))
		v.HasLeases = tc.hasLeases
		desired := newDesired()
		desired.ID = id
		desired.CreateOnly = !tc.isNamed
		p := decide.Decide([]decide.View{v}, desired, me)
		if p.State != tc.want {
			t.Errorf("%s: got %s %q, want %s", name, p.State, p.Message, tc.want)
		}
		wantsRemedy := tc.isNamed && tc.want == decide.Overlaps
		if strings.Contains(p.Message, "add this subnet to Kea by hand") != wantsRemedy {
			t.Errorf("%s: got %q, want the remedy for a rebuild: %t", name, p.Message, wantsRemedy)
		}
	}
}

// TestRebuildInsideDelegatedPrefixes covers a subnet inside the pd-pools of another subnet.
func TestRebuildInsideDelegatedPrefixes(t *testing.T) {
	t.Parallel()
	prefix := netip.MustParsePrefix("2001:db8:8000:1::/64")
	for hasLeases, want := range map[bool]decide.State{true: decide.Pending, false: decide.Overlaps} {
		v := on("kea1", nil, other(7, "2001:db8:1::/64"))
		v.HasLeases = hasLeases
		v.Configuration = &kea.Configuration{
			HasPrefixPools: true,
			Subnets:        map[uint32]kea.ConfiguredSubnet{7: {PrefixPools: []netip.Prefix{netip.MustParsePrefix("2001:db8:8000::/48")}}},
		}
		desired := decide.Desired{Resource: me.Resource, Prefix: prefix, ID: id, Want: kea.SubnetConfig{Prefix: prefix}}
		if p := decide.Decide([]decide.View{v}, desired, me); p.State != want {
			t.Errorf("with leases: %t: got %s %q, want %s", hasLeases, p.State, p.Message, want)
		}
	}
}

// TestRebuildAboveHandMadeRows covers reservations that a hosts database has kept under the subnet's ID.
func TestRebuildAboveHandMadeRows(t *testing.T) {
	t.Parallel()
	adoptsNothing := ownership.Grant{Limited: true, Rules: []ownership.Rule{{Takeover: ownership.TakeNothing}}}
	for name, tc := range map[string]struct {
		isNamed, hasLeases, isForeign bool
		grant                         ownership.Grant
		want                          decide.State
	}{
		"Name":        {isNamed: true, want: decide.Pending},
		"Lease":       {hasLeases: true, want: decide.Pending},
		"NewSubnet":   {want: decide.IDInUse},
		"ForeignRows": {isNamed: true, isForeign: true, want: decide.IDInUse},
		"MayNotAdopt": {isNamed: true, grant: adoptsNothing, want: decide.IDInUse},
	} {
		v := on("kea1", nil)
		v.Left = "2 reservations"
		v.LeftIsHandMade = !tc.isForeign
		v.HasLeases = tc.hasLeases
		desired := newDesired()
		desired.CreateOnly = !tc.isNamed
		desired.Grant = tc.grant
		if p := decide.Decide([]decide.View{v}, desired, me); p.State != tc.want {
			t.Errorf("%s: got %s %q, want %s", name, p.State, p.Message, tc.want)
		}
	}
}
