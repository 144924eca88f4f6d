// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestOverlapping compares the index with a search through the list, while subnets are added, changed and removed.
func TestOverlapping(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	prefix := func() netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, byte(random.IntN(16)), 0}), 20+random.IntN(5)).Masked()
	}
	m := &Mirror{servers: map[string]*server{"kea1": {index: indexOf(nil)}}}
	for range 2000 {
		sub := kea.Subnet{ID: 1 + random.Uint32N(20), Prefix: prefix()}
		if random.IntN(3) == 0 {
			m.RemoveSubnet("kea1", sub, "")
		} else {
			m.PutSubnet("kea1", sub, "")
		}
		p := prefix()
		want := slices.DeleteFunc(slices.Clone(m.Subnets("kea1")), func(s kea.Subnet) bool { return !s.Prefix.Overlaps(p) })
		if got := m.Overlapping("kea1", p); !slices.Equal(got, want) {
			t.Fatalf("Overlapping(%s) = %v, want %v", p, got, want)
		}
	}
}
