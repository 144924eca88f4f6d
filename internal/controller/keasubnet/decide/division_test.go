// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// dividedSubnet returns an unmarked subnet with pools such as "100-109 a; 110-119 b", where a stands for
// the class HA_a.
func dividedSubnet(t *testing.T, text string) *kea.SubnetConfig {
	t.Helper()
	config := has(id, nil)
	for pool := range strings.SplitSeq(text, "; ") {
		config.Pools = append(config.Pools, poolList(t, strings.Replace(pool, " ", " classes=HA_", 1))...)
	}
	return config
}

// ownDividedSubnet is dividedSubnet with the resource's ownership marker.
func ownDividedSubnet(t *testing.T, text string) *kea.SubnetConfig {
	t.Helper()
	config := dividedSubnet(t, text)
	config.UserContext = ownership.WithMark(nil, me, []string{"pools"})
	return config
}

// divisionOf is the inverse of dividedSubnet.
func divisionOf(config kea.SubnetConfig) string {
	var out []string
	for _, p := range config.AsKept().Pools {
		classes := strings.ReplaceAll(strings.Join(p.ClientClasses, ","), "HA_", "")
		out = append(out, strings.TrimSpace(fmt.Sprintf("%d-%d %s", p.Range.First.As4()[3], p.Range.Last.As4()[3], classes)))
	}
	return strings.Join(out, "; ")
}

func balancedPair(a, b *kea.SubnetConfig) []decide.View {
	return []decide.View{peers(on("kea1", a), "a", "b"), peers(on("kea2", b), "b", "a")}
}

// converged returns the subnet that a plan gives to both peers, and checks that a second plan changes nothing.
func converged(t *testing.T, views []decide.View, desired decide.Desired) kea.SubnetConfig {
	t.Helper()
	p := decide.Decide(views, desired, me)
	a := p.Servers[0].Want.AsKept()
	b := p.Servers[1].Want.AsKept()
	if divisionOf(a) != divisionOf(b) {
		t.Fatalf("kea1 gets %s, but kea2 gets %s", divisionOf(a), divisionOf(b))
	}
	if again := decide.Decide(balancedPair(&a, &b), desired, me); again.State != decide.Served {
		t.Fatalf("the next plan for %s is %s: %s%s", divisionOf(a), again.State, again.Message, again.Difference())
	}
	return a
}

func TestDivision(t *testing.T) {
	t.Parallel()
	const halves, grown = "100-109 a; 110-119 b", "100-109 a; 110-129 b; 130-139 a"
	for name, tc := range map[string]struct{ observed, spec, want string }{
		"New":                {"", "100-119", halves},
		"Unchanged":          {halves, "100-119", halves},
		"GrownAtEnd":         {halves, "100-139", grown},
		"GrownAtStart":       {halves, "80-119", "80-89 b; 90-109 a; 110-119 b"},
		"GrownAtBothEnds":    {halves, "90-129", "90-94 b; 95-109 a; 110-124 b; 125-129 a"},
		"GrownAgain":         {grown, "100-159", "100-109 a; 110-129 b; 130-149 a; 150-159 b"},
		"GrownAfterShrink":   {"100-109 a; 110-111 b", "100-119", halves},
		"Shrunk":             {grown, "105-124", "105-109 a; 110-124 b"},
		"ShrunkToOnePeer":    {halves, "100-109", "100-104 a; 105-109 b"},
		"ShrunkToOneAddress": {halves, "115-115", "115-115 b"},
		"Shifted":            {halves, "110-129", "110-119 b; 120-129 a"},
		"Moved":              {grown, "10-19", "10-14 a; 15-19 b"},
		"Split":              {halves, "100-104; 105-119", "100-104 a; 105-109 a; 110-119 b"},
		"SplitAtBoundary":    {halves, "100-109; 110-119", halves},
		"PoolAdded":          {halves, "100-119; 10-19", "10-14 a; 15-19 b; " + halves},
		"Merged":             {halves + "; 130-134 a; 135-139 b", "100-139", "100-109 a; 110-124 b; 125-134 a; 135-139 b"},
		"OnePeerByHand":      {"100-119 b", "100-119", "100-119 b"},
		"OnePeerEmptied":     {"100-119 b", "100-119 classes=", halves},
		"OnePeerInSpec":      {halves, "100-109; 110-119 classes=HA_b", halves},
		"OnePeerRenamed":     {"100-109 z; 110-129 b; 130-139 z", "100-139", grown},
		"BothPeersRenamed":   {"100-109 x; 110-129 y; 130-139 x", "100-139", grown},
		"OtherHAClasses":     {"100-109 a_gold; 110-119 b_gold", "100-109; 110-119", "100-109 a_gold; 110-119 b_gold"},
	} {
		t.Run(name, func(t *testing.T) {
			config := ownDividedSubnet(t, tc.observed)
			if got := divisionOf(converged(t, balancedPair(config, config), withPools(t, tc.spec))); got != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
			setsClasses := strings.Contains(tc.spec, "=") // The marker then changes.
			if tc.want != tc.observed || setsClasses {
				return
			}
			if p := decide.Decide(balancedPair(config, config), withPools(t, tc.spec), me); len(p.Steps) > 0 {
				t.Errorf("want no write, got %s", p.Difference())
			}
		})
	}
}

// TestDivisionAfterRevert checks that hand-made pools return with their division when pools leaves the spec.
func TestDivisionAfterRevert(t *testing.T) {
	t.Parallel()
	const handMade = "100-104 b; 105-119 a"
	for _, spec := range []string{"100-139", "10-19", "110-119"} {
		adopted := dividedSubnet(t, handMade)
		adopted.UserContext = ownership.WithMark(nil, me, nil)
		edit := withPools(t, spec)
		edit.Past.Managed = true
		edited := converged(t, balancedPair(adopted, adopted), edit)
		if divisionOf(edited) == handMade {
			t.Fatalf("the pools %s have changed nothing", spec)
		}
		revert := newDesired(func(d *decide.Desired) { d.Past.Managed = true })
		if got := divisionOf(converged(t, balancedPair(&edited, &edited), revert)); got != handMade {
			t.Errorf("after a revert of the pools %s: got %s, want %s", spec, got, handMade)
		}
	}
}

// TestDivisionAfterRestart checks which copy of the subnet determines the division.
func TestDivisionAfterRestart(t *testing.T) {
	t.Parallel()
	const current = "100-109 a; 110-129 b; 130-149 a; 150-159 b"
	own := ownDividedSubnet(t, current)
	older := ownDividedSubnet(t, "100-109 a; 110-119 b")
	conflicting := ownDividedSubnet(t, "100-129 a; 130-159 b")
	handWritten := dividedSubnet(t, "100-129 b; 130-159 a")
	for name, views := range map[string][]decide.View{
		"FirstLost":        balancedPair(nil, own),
		"BothLost":         balancedPair(nil, nil),
		"FirstOlder":       balancedPair(older, own),
		"BothOlder":        balancedPair(older, older),
		"OlderAndLost":     balancedPair(older, nil),
		"FirstConflicts":   balancedPair(conflicting, own),
		"SecondConflicts":  balancedPair(own, conflicting),
		"BothHandWritten":  balancedPair(handWritten, handWritten),
		"FirstUndivided":   balancedPair(dividedSubnet(t, "100-159"), own),
		"PartnerUnreached": {peers(on("kea1", older), "a", "b"), unavailable(peers(on("kea2", nil), "b", "a"))},
	} {
		t.Run(name, func(t *testing.T) {
			desired := withPools(t, "100-159")
			desired.Past = decide.PastForPlan{
				Managed: true,
				Marked:  true,
				Subnet:  kea.Subnet{ID: id, Prefix: prefix},
				Config:  *dividedSubnet(t, current),
			}
			if got := divisionOf(converged(t, views, desired)); got != current {
				t.Errorf("got %s, want %s", got, current)
			}
		})
	}
}

// TestRandomDivisions checks that an address changes its peer only if a peer would otherwise have no address.
func TestRandomDivisions(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	config := *has(id, nil)
	for range 500 {
		bounds := random.Perm(60)[:2+2*random.IntN(3)]
		slices.Sort(bounds)
		var pools []string
		for r := range slices.Chunk(bounds, 2) {
			pools = append(pools, fmt.Sprintf("%d-%d", 100+r[0], 100+r[1]))
		}
		desired := withPools(t, strings.Join(pools, ";"))
		next := converged(t, balancedPair(&config, &config), desired)
		keptBy := map[string]bool{}
		var moved, added bool
		for a := prefix.Addr(); prefix.Contains(a); a = a.Next() {
			before := classesAt(config, a)
			now := classesAt(next, a)
			if inSpec := slices.ContainsFunc(desired.Want.Pools, func(p kea.PoolConfig) bool { return p.Range.Contains(a) }); inSpec != (now != "") {
				t.Fatalf("%s has the wrong pool for %s with the spec %s", divisionOf(next), a, pools)
			}
			added = added || (before == "" && now != "")
			if before != "" && now != "" {
				keptBy[before] = true
				moved = moved || before != now
			}
		}
		servesBoth := strings.Contains(divisionOf(next), "a") && strings.Contains(divisionOf(next), "b")
		mayMove := !added && len(keptBy) == 1
		if !servesBoth || (moved && !mayMove) {
			t.Fatalf("%s became %s", divisionOf(config), divisionOf(next))
		}
		config = next
	}
}

func classesAt(config kea.SubnetConfig, a netip.Addr) (classes string) {
	for _, p := range config.Pools {
		if p.Range.Contains(a) {
			classes += strings.Join(p.ClientClasses, ",")
		}
	}
	return classes
}

func TestDivisionIPv6(t *testing.T) {
	t.Parallel()
	desired := decide.Desired{Prefix: netip.MustParsePrefix("2001:db8::/64"), Resource: me.Resource, Manages: []string{"pools"}}
	var config *kea.SubnetConfig
	for _, pool := range []string{"2001:db8:0:0:8000::/66", "2001:db8:0:0:8000::/65"} {
		desired.Want.Pools = make([]kea.PoolConfig, 1)
		if err := desired.Want.Pools[0].Range.UnmarshalText([]byte(pool)); err != nil {
			t.Fatal(err)
		}
		config = &decide.Decide(balancedPair(config, config), desired, me).Servers[0].Want
	}
	var got []string
	for _, p := range config.Pools {
		got = append(got, fmt.Sprint(p.Range.First, p.ClientClasses))
	}
	if want := []string{"2001:db8:0:0:8000:: [HA_a]", "2001:db8:0:0:a000:: [HA_b]", "2001:db8:0:0:e000:: [HA_a]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDivisionOfWidenedSubnet(t *testing.T) {
	t.Parallel()
	config := ownDividedSubnet(t, "4-65 a; 66-126 b")
	config.Prefix = netip.MustParsePrefix("10.64.3.0/25")
	desired := withPools(t, "4-254")
	desired.Past.Subnet = kea.Subnet{ID: id, Prefix: config.Prefix}
	const want = "4-65 a; 66-190 b; 191-254 a"
	if got := divisionOf(converged(t, balancedPair(config, config), desired)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestDivisionEndsWithLoadBalancing(t *testing.T) {
	t.Parallel()
	config := ownDividedSubnet(t, "10-19 b; 100-109 a; 110-129 b; 130-139 a")
	p := decide.Decide([]decide.View{on("kea1", config)}, withPools(t, "10-19; 100-139"), me)
	const want = "10-19; 100-139"
	if got := divisionOf(p.Servers[0].Want); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestReassignedAddresses checks that the peer that gives up addresses is written first, and which
// addresses a plan reports.
func TestReassignedAddresses(t *testing.T) {
	t.Parallel()
	const halves = "100-103 a; 104-107 b"
	for name, tc := range map[string]struct {
		observed, spec, first string
		reassigned            []byte
	}{
		"Grown":        {halves, "100-119", "kea2", nil},
		"FromFirst":    {halves, "100-103", "kea1", []byte{102, 103}},
		"FromSecond":   {halves, "104-107", "kea2", []byte{104, 105}},
		"FirstDivided": {"100-101", "100-101", "kea2", []byte{100, 101}},
		"Renamed":      {"100-103 x; 104-107 y", "100-107", "kea2", nil},
	} {
		config := ownDividedSubnet(t, tc.observed)
		step := decide.Decide(balancedPair(config, config), withPools(t, tc.spec), me).Steps[0]
		var got []byte
		for a := prefix.Addr(); prefix.Contains(a); a = a.Next() {
			if step.Reassigns(a) {
				got = append(got, a.As4()[3])
			}
		}
		if step.Server != tc.first || !slices.Equal(got, tc.reassigned) {
			t.Errorf("%s: %s is written first and %v are reassigned, want %s and %v", name, step.Server, got, tc.first, tc.reassigned)
		}
	}
}

func TestImbalanceWarning(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ observed, spec, want string }{
		"Quarter":       {"100-114 a; 115-119 b", "100-119", ""},
		"Less":          {"100-115 a; 116-119 b", "100-119", "server b serves half of the clients, but has only 4 of 20 pool addresses"},
		"OtherPool":     {"10-19 b; 100-115 a; 116-119 b", "10-19; 100-119", ""},
		"DividedByHand": {"100-115 a; 116-119 b", "100-115; 116-119", ""},
	} {
		config := ownDividedSubnet(t, tc.observed)
		warnings := decide.Decide(balancedPair(config, config), withPools(t, tc.spec), me).Warnings
		if (len(warnings) == 0) != (tc.want == "") || !strings.Contains(fmt.Sprint(warnings), tc.want) {
			t.Errorf("%s: got %v, want %q", name, warnings, tc.want)
		}
	}
}
