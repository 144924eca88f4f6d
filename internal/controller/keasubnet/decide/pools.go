// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"maps"
	"math/big"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// haClassPrefix starts the class that Kea's high-availability hook assigns to the clients of a
// server. The server's name follows.
const haClassPrefix = "HA_"

// checkPools rejects desired pools that Kea would reject. The API server cannot compare pools that
// are written in Kea's notation.
func checkPools(s *situation) *finding {
	pools := s.desired.Want.Pools
	for i, p := range pools {
		var problem string
		switch others := overlapping(pools[:i], p.Range); {
		case p.Range.Last.Less(p.Range.First):
			problem = "ends before it starts"
		case !s.desired.Prefix.Contains(p.Range.First) || !s.desired.Prefix.Contains(p.Range.Last):
			problem = "is not inside subnet " + s.desired.Prefix.String()
		case len(others) > 0:
			problem = "overlaps pool " + others[0].Range.String()
		default:
			continue
		}
		return &finding{Refused, fmt.Sprintf("pool %s %s: correct spec.forProvider.pools[%d]", p.Range, problem, i)}
	}
	return nil
}

// mergedPools returns the desired pools, divided between the load-balancing peers, and the marker's
// entries for their managed settings. before has the previous entries.
//
// Kea's pools have no identity other than their range. A pool therefore keeps the unmanaged
// settings of its predecessors: the observed pools that it shares addresses with.
func mergedPools(observed, want []kea.PoolConfig, before, peers []string) (pools []kea.PoolConfig, marks []string) {
	observed = withoutManagedClasses(observed, want, before)
	for _, w := range want {
		sources := predecessors(w.Range, observed, want)
		whole := w
		if whole.ClientClasses == nil {
			whole.ClientClasses = keptClasses(sources)
		}
		var managed []string
		if len(w.ClientClasses) > 0 {
			managed = append(managed, fieldClientClasses)
		}
		if len(w.AdditionalClasses) > 0 {
			managed = append(managed, fieldAdditionalClasses)
		}
		for _, part := range divided([]kea.PoolConfig{whole}, peers) {
			from := overlapping(sources, part.Range)
			if len(from) == 0 {
				from = sources
			}
			pool := combined(from)
			pool.Range, pool.ClientClasses = part.Range, part.ClientClasses
			if w.AdditionalClasses != nil {
				pool.AdditionalClasses = w.AdditionalClasses
			}
			pool.OptionData = option.Merge(pool.OptionData, w.OptionData, managedInPools(before, from...))
			managed = union(managed, optionMarks(pool.OptionData, w.OptionData))
			pools = append(pools, pool)
		}
		for _, name := range managed {
			marks = append(marks, fmt.Sprintf("%s/%s-%s/%s", fieldPools, w.Range.First, w.Range.Last, name))
		}
	}
	return pools, marks
}

// poolOptions returns the options of the desired pool that a range belongs to.
func (desired Desired) poolOptions(r kea.Pool) []kea.OptionData {
	if pools := overlapping(desired.Want.Pools, r); len(pools) > 0 {
		return pools[0].OptionData
	}
	return nil
}

// managedInPools returns the settings of the pools that the marker lists. Its entries have the form
// pools/FIRST-LAST/SETTING, with the range from the spec.
func managedInPools(marks []string, pools ...kea.PoolConfig) (out []string) {
	for _, mark := range marks {
		rest, ok := strings.CutPrefix(mark, fieldPools+"/")
		text, setting, _ := strings.Cut(rest, "/")
		var r kea.Pool
		if ok && r.UnmarshalText([]byte(text)) == nil && len(overlapping(pools, r)) > 0 {
			out = append(out, setting)
		}
	}
	return out
}

// withoutManagedClasses returns the observed pools without the classes that the provider set,
// either from the spec or when it divided a pool.
func withoutManagedClasses(observed, want []kea.PoolConfig, before []string) []kea.PoolConfig {
	out := slices.Clone(observed)
	for i, p := range observed {
		managed := managedInPools(before, p)
		if slices.Contains(managed, fieldClientClasses) || isDivided(p, observed, want) {
			out[i].ClientClasses = nil
		}
		if slices.Contains(managed, fieldAdditionalClasses) {
			out[i].AdditionalClasses = nil
		}
	}
	return out
}

// isDivided reports whether an observed pool is a result of divided. Two halves that the spec lists
// as separate pools were divided by an administrator.
func isDivided(p kea.PoolConfig, observed, want []kea.PoolConfig) bool {
	if p.Range.First == p.Range.Last {
		return hasOnlyHAClass(p)
	}
	return slices.ContainsFunc(observed, func(q kea.PoolConfig) bool {
		return areHalves(p, q) && hasOnlyHAClass(p) && hasOnlyHAClass(q) &&
			(indexOfRange(want, p.Range) < 0 || indexOfRange(want, q.Range) < 0)
	})
}

func isHAClass(name string) bool { return strings.HasPrefix(name, haClassPrefix) }

func hasOnlyHAClass(p kea.PoolConfig) bool {
	return len(p.ClientClasses) == 1 && isHAClass(p.ClientClasses[0])
}

// areHalves reports whether two pools, in either order, are the halves of one range.
func areHalves(a, b kea.PoolConfig) bool {
	if b.Range.First.Less(a.Range.First) {
		a, b = b, a
	}
	return a.Range.Last.Next() == b.Range.First && halves(kea.Pool{First: a.Range.First, Last: b.Range.Last})[0] == a.Range
}

// predecessors returns the observed pools whose settings a desired range keeps. A range without any
// observed address has predecessors only if as many pools are removed as are added. Those pools have
// moved, and are matched in address order. The halves of a divided pool count as one pool.
func predecessors(r kea.Pool, observed, want []kea.PoolConfig) []kea.PoolConfig {
	if sources := overlapping(observed, r); len(sources) > 0 {
		return sources
	}
	added, removed := disjoint(want, observed), disjoint(observed, want)
	byAddress := func(a, b kea.PoolConfig) int { return a.Range.First.Compare(b.Range.First) }
	slices.SortFunc(added, byAddress)
	slices.SortFunc(removed, byAddress)
	var moved [][]kea.PoolConfig
	for rest := removed; len(rest) > 0; {
		n := 1
		if len(removed) > len(added) && len(rest) > 1 && areHalves(rest[0], rest[1]) {
			n = 2
		}
		moved, rest = append(moved, rest[:n]), rest[n:]
	}
	if len(moved) != len(added) {
		return nil
	}
	return moved[indexOfRange(added, r)]
}

// keptClasses returns the client classes of a pool whose spec omits them. The pool is unrestricted
// if its main predecessor was. Otherwise it serves the clients of all its predecessors.
func keptClasses(sources []kea.PoolConfig) (out []string) {
	if len(sources) == 0 || len(sources[0].ClientClasses) == 0 {
		return nil
	}
	for _, p := range sources {
		out = union(out, p.ClientClasses)
	}
	// Pools of different servers were joined. Both servers would lease from the result, so it has to
	// be divided again.
	if others := slices.DeleteFunc(slices.Clone(out), isHAClass); len(sources) > 1 && len(out)-len(others) > 1 {
		return union(nil, others)
	}
	return out
}

// combined returns the settings of all the pools, except for the range and the client classes. If
// they conflict, the earlier pool wins.
func combined(pools []kea.PoolConfig) (out kea.PoolConfig) {
	for _, p := range pools {
		earlier := out.OptionData
		for _, o := range p.OptionData {
			if !slices.ContainsFunc(earlier, func(e kea.OptionData) bool { return option.Same(e, o) }) {
				out.OptionData = append(out.OptionData, o)
			}
		}
		out.AdditionalClasses = union(out.AdditionalClasses, p.AdditionalClasses)
		out.UserContext, out.Extra = overlay(p.UserContext, out.UserContext), overlay(p.Extra, out.Extra)
	}
	return out
}

// overlay returns a copy of base with the entries of top; nil if both are empty.
func overlay[V any](base, top map[string]V) map[string]V {
	if len(base) == 0 {
		return top
	}
	out := maps.Clone(base)
	maps.Copy(out, top)
	return out
}

// union appends the names that list does not contain yet.
func union(list, names []string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

// overlapping returns the pools that share addresses with a range, the largest share first.
func overlapping(pools []kea.PoolConfig, r kea.Pool) (out []kea.PoolConfig) {
	shared := func(p kea.PoolConfig) kea.Pool {
		return kea.Pool{
			First: slices.MaxFunc([]netip.Addr{p.Range.First, r.First}, netip.Addr.Compare),
			Last:  slices.MinFunc([]netip.Addr{p.Range.Last, r.Last}, netip.Addr.Compare),
		}
	}
	for _, p := range pools {
		if both := shared(p); !both.Last.Less(both.First) {
			out = append(out, p)
		}
	}
	slices.SortStableFunc(out, func(a, b kea.PoolConfig) int { return shared(b).Span().Cmp(shared(a).Span()) })
	return out
}

// disjoint returns the pools that share no address with any of the others.
func disjoint(pools, others []kea.PoolConfig) []kea.PoolConfig {
	return slices.DeleteFunc(slices.Clone(pools), func(p kea.PoolConfig) bool { return len(overlapping(others, p.Range)) > 0 })
}

func indexOfRange(pools []kea.PoolConfig, r kea.Pool) int {
	return slices.IndexFunc(pools, func(p kea.PoolConfig) bool { return p.Range == r })
}

// divided splits each pool that has no classes between the load-balancing peers, if there are any,
// and returns the resulting pools. Each server leases the addresses of one half. If both servers
// used one pool, some addresses would go to two clients.
func divided(pools []kea.PoolConfig, peers []string) []kea.PoolConfig {
	var out []kea.PoolConfig
	for _, p := range pools {
		if len(peers) == 0 || len(p.ClientClasses) > 0 {
			out = append(out, p)
			continue
		}
		for i, r := range halves(p.Range) {
			half := p
			half.Range, half.ClientClasses = r, []string{haClassPrefix + peers[i]}
			out = append(out, half)
		}
	}
	return out
}

// halves returns the two halves of a range, or the range itself if it cannot be divided.
func halves(p kea.Pool) []kea.Pool {
	if !p.First.Less(p.Last) {
		return []kea.Pool{p}
	}
	end := kea.Offset(p.First, new(big.Int).Rsh(p.Span(), 1))
	return []kea.Pool{{First: p.First, Last: end}, {First: end.Next(), Last: p.Last}}
}
