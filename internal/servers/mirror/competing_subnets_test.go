// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"math/rand/v2"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

// newConfigurations returns a configuration before and after a change of some subnets.
func newConfigurations(prefixes []netip.Prefix, selector func() kea.Selector, changes func() bool) (before, now *kea.Configuration) {
	before = &kea.Configuration{}
	now = &kea.Configuration{Subnets: map[uint32]kea.ConfiguredSubnet{}}
	id := uint32(0)
	for _, prefix := range prefixes {
		id++
		sub := kea.ConfiguredSubnet{Prefix: prefix, Selector: selector()}
		if changes() {
			sub.Digest.Hash = 1
		}
		now.Subnets[id] = sub
	}
	return before, now
}

// TestAddCompetingSubnets compares addCompetingSubnets with a comparison of all pairs of subnets, for random configurations.
func TestAddCompetingSubnets(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	selector := func() kea.Selector {
		s := kea.Selector{Interface: pick("", "", "eth0", "eth1"), InterfaceID: pick("", "", "", "eth0")}
		for range random.IntN(3) {
			s.Relays = append(s.Relays, netip.AddrFrom4([4]byte{192, 0, 2, byte(random.IntN(16))}))
		}
		return s
	}
	for range 2000 {
		var prefixes []netip.Prefix
		for range 6 {
			prefixes = append(prefixes, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, byte(random.IntN(32)), 0}), 20+random.IntN(5)).Masked())
		}
		before, now := newConfigurations(prefixes, selector, func() bool { return random.IntN(3) == 0 })

		var want, got Changes
		for otherID, other := range now.Subnets {
			for id, sub := range now.Subnets {
				competes := sub.Prefix.Overlaps(other.Prefix) || sub.Selector.Overlap(other.Selector) != ""
				if id != otherID && other.Digest.Hash != 0 && competes {
					want.add(ConfigTopic(sub.Prefix), "")
				}
			}
		}
		addCompetingSubnets(&got, now, before)
		if diff := cmp.Diff(want.Topics, got.Topics); diff != "" {
			t.Fatalf("subnets %v: -want, +got:\n%s", now.Subnets, diff)
		}
	}
}

// BenchmarkAddCompetingSubnets changes 4,000 subnets that have the same interface.
func BenchmarkAddCompetingSubnets(b *testing.B) {
	var prefixes []netip.Prefix
	for i := range 4000 {
		prefixes = append(prefixes, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i >> 8), byte(i), 0}), 24))
	}
	before, now := newConfigurations(prefixes, func() kea.Selector { return kea.Selector{Interface: "eth0"} }, func() bool { return true })
	for b.Loop() {
		addCompetingSubnets(&Changes{}, now, before)
	}
}
