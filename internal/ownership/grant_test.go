// SPDX-License-Identifier: Apache-2.0

package ownership_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/ownership"
)

func inside(take ownership.Takeover, prefixes ...string) ownership.Rule {
	r := ownership.Rule{Takeover: take}
	for _, p := range prefixes {
		r.Prefixes = append(r.Prefixes, netip.MustParsePrefix(p))
	}
	return r
}

func TestGrantAllows(t *testing.T) {
	t.Parallel()
	limited := func(rules ...ownership.Rule) ownership.Grant {
		return ownership.Grant{Limited: true, Rules: rules}
	}
	cases := map[string]struct {
		reason  string
		grant   ownership.Grant
		subnet  string
		take    ownership.Takeover
		allowed bool
	}{
		"Zero":    {reason: "Without limits everything is allowed.", subnet: "10.64.0.0/24", take: ownership.TakeAny, allowed: true},
		"NoRules": {reason: "A limited grant without rules allows no subnet.", grant: limited(), subnet: "10.64.0.0/24"},
		"AnySubnet": {
			reason:  "A rule without prefixes allows every subnet.",
			grant:   limited(inside(ownership.TakeUnmarked)),
			subnet:  "10.64.0.0/24",
			take:    ownership.TakeUnmarked,
			allowed: true,
		},
		"Same": {
			reason:  "A subnet equal to a rule's prefix is allowed.",
			grant:   limited(inside(ownership.TakeNothing, "10.64.0.0/24")),
			subnet:  "10.64.0.0/24",
			allowed: true,
		},
		"Inside": {
			reason:  "A subnet inside a rule's prefix is allowed.",
			grant:   limited(inside(ownership.TakeNothing, "10.64.0.0/16")),
			subnet:  "10.64.255.0/24",
			allowed: true,
		},
		"Larger": {
			reason: "A subnet wider than a rule's prefix is not allowed.",
			grant:  limited(inside(ownership.TakeAny, "10.64.0.0/24")),
			subnet: "10.64.0.0/16",
		},
		"Beside": {
			reason: "A subnet outside a rule's prefix is not allowed.",
			grant:  limited(inside(ownership.TakeAny, "10.64.0.0/24")),
			subnet: "10.64.1.0/24",
		},
		"MostCounts": {
			reason:  "The most permissive matching rule applies.",
			grant:   limited(inside(ownership.TakeNothing), inside(ownership.TakeAny, "10.64.0.0/16"), inside(ownership.TakeUnmarked)),
			subnet:  "10.64.0.0/24",
			take:    ownership.TakeAny,
			allowed: true,
		},
		"OfOthers": {
			reason:  "The takeover level of a rule for another subnet does not apply.",
			grant:   limited(inside(ownership.TakeNothing), inside(ownership.TakeAny, "10.65.0.0/16")),
			subnet:  "10.64.0.0/24",
			allowed: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			take, allowed := tc.grant.Allows(netip.MustParsePrefix(tc.subnet))
			if take != tc.take || allowed != tc.allowed {
				t.Errorf("%s\nAllows(%s): %v, %t, want %v, %t", tc.reason, tc.subnet, take, allowed, tc.take, tc.allowed)
			}
		})
	}
}
