// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestIndexFindsOnlyOverlappingClaims(t *testing.T) {
	prefixes := convert.Each([]string{
		"0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/23", "10.1.0.0/24", "10.1.1.0/24", "10.1.1.7/32", "10.1.2.0/24",
		"2001:db8::/32", "2001:db8::/64", "2001:db8:0:1::/64",
	}, netip.MustParsePrefix)
	for _, claimed := range prefixes {
		isIndexed := func(topic mirror.Topic) bool { return slices.Contains(topicsOfClaim(claimed), topic) }
		for _, wanted := range prefixes {
			if found := slices.ContainsFunc(topicsOfOverlaps(wanted), isIndexed); found != claimed.Overlaps(wanted) {
				t.Errorf("the lookup of %s finds the claim for %s: %t", wanted, claimed, found)
			}
		}
	}
}
