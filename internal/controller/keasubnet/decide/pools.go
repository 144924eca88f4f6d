// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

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
func mergedPools(observed, want []kea.PoolConfig, before []string, d *division) (pools []kea.PoolConfig, marks []string) {
	observed = withoutManagedClasses(observed, want, before, d)
	parts := d.parts(withKeptClasses(observed, want))
	for i, w := range want {
		sources := predecessors(w.Range, observed, want)
		var managed []string
		if len(w.ClientClasses) > 0 {
			managed = append(managed, fieldClientClasses)
		}
		if len(w.AdditionalClasses) > 0 {
			managed = append(managed, fieldAdditionalClasses)
		}
		for _, part := range parts[i] {
			from := overlapping(sources, part.Range)
			if len(from) == 0 {
				from = sources
			}
			pool := combined(from)
			pool.Range = part.Range
			pool.ClientClasses = part.ClientClasses
			if w.AdditionalClasses != nil {
				pool.AdditionalClasses = w.AdditionalClasses
			}
			pool.OptionData = option.Merge(pool.OptionData, w.OptionData, managedInPools(before, from...))
			managed = union(managed, optionMarks(pool.OptionData, w.OptionData))
			pools = append(pools, pool)
		}
		for _, name := range managed {
			marks = append(marks, poolField(w.Range, name))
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

// poolField returns the marker's entry for a setting of a pool.
func poolField(r kea.Pool, setting string) string {
	return fmt.Sprintf("%s/%s-%s/%s", fieldPools, r.First, r.Last, setting)
}

// managedInPools returns the settings of the pools that the marker lists. Its entries have the range from the spec.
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

// withoutManagedClasses returns the observed pools without the classes that the provider sets,
// either from the spec or when it divides a pool.
func withoutManagedClasses(observed, want []kea.PoolConfig, before []string, d *division) []kea.PoolConfig {
	out := slices.Clone(observed)
	dividing := dividingClasses(observed, want)
	for i, p := range observed {
		managed := managedInPools(before, p)
		isPart := d.isPeer(serverClass(p)) || slices.Contains(dividing, serverClass(p))
		if slices.Contains(managed, fieldClientClasses) || isPart {
			out[i].ClientClasses = nil
		}
		if slices.Contains(managed, fieldAdditionalClasses) {
			out[i].AdditionalClasses = nil
		}
	}
	return out
}

// withKeptClasses returns the desired pools. A pool whose spec omits the client classes gets the classes
// of its predecessors.
func withKeptClasses(observed, want []kea.PoolConfig) []kea.PoolConfig {
	out := slices.Clone(want)
	for i, w := range want {
		if w.ClientClasses == nil {
			out[i].ClientClasses = keptClasses(predecessors(w.Range, observed, want))
		}
	}
	return out
}

// predecessors returns the observed pools whose settings a desired range keeps. A range without any
// observed address has predecessors only if as many pools are removed as are added. Those pools have
// moved, and are matched in address order. The parts of a divided pool count as one pool.
func predecessors(r kea.Pool, observed, want []kea.PoolConfig) []kea.PoolConfig {
	if sources := overlapping(observed, r); len(sources) > 0 {
		return sources
	}
	added := disjoint(want, observed)
	removed := disjoint(observed, want)
	slices.SortFunc(added, compareAddresses)
	slices.SortFunc(removed, compareAddresses)
	// The halves of adjacent pools are adjacent too, so the narrower rule comes first.
	for _, isNextPart := range []func(group []kea.PoolConfig, next kea.PoolConfig) bool{isSecondHalf, continuesPool} {
		var moved [][]kea.PoolConfig
		for _, p := range removed {
			last := len(moved) - 1
			if len(removed) > len(added) && last >= 0 && isNextPart(moved[last], p) {
				moved[last] = append(moved[last], p)
			} else {
				moved = append(moved, []kea.PoolConfig{p})
			}
		}
		if len(moved) == len(added) {
			return moved[indexOfRange(added, r)]
		}
	}
	return nil
}

// isSecondHalf reports whether the only pool of a group and the next pool are the halves of one range.
func isSecondHalf(group []kea.PoolConfig, next kea.PoolConfig) bool {
	first := group[0].Range
	whole := kea.Pool{First: first.First, Last: next.Range.Last}
	middle := kea.Offset(whole.First, new(big.Int).Rsh(whole.Span(), 1))
	return len(group) == 1 && first.Last == middle && middle.Next() == next.Range.First
}

// continuesPool reports whether the next pool is adjacent to a group and has the same settings, apart from
// the class of its server.
func continuesPool(group []kea.PoolConfig, next kea.PoolConfig) bool {
	settings := func(p kea.PoolConfig) string {
		p.Range = next.Range
		if serverClass(p) != "" {
			p.ClientClasses = nil
		}
		return p.Members().String()
	}
	last := group[len(group)-1]
	return last.Range.Last.Next() == next.Range.First && settings(last) == settings(next)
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
	others := slices.DeleteFunc(slices.Clone(out), isHAClass)
	haClassCount := len(out) - len(others)
	if len(sources) > 1 && haClassCount > 1 {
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
		out.UserContext = overlay(p.UserContext, out.UserContext)
		out.Extra = overlay(p.Extra, out.Extra)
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
	for _, p := range pools {
		if _, overlaps := p.Range.Intersect(r); overlaps {
			out = append(out, p)
		}
	}
	shared := func(p kea.PoolConfig) *big.Int {
		both, _ := p.Range.Intersect(r)
		return both.Span()
	}
	slices.SortStableFunc(out, func(a, b kea.PoolConfig) int { return shared(b).Cmp(shared(a)) })
	return out
}

// disjoint returns the pools that share no address with any of the others.
func disjoint(pools, others []kea.PoolConfig) []kea.PoolConfig {
	return slices.DeleteFunc(slices.Clone(pools), func(p kea.PoolConfig) bool { return len(overlapping(others, p.Range)) > 0 })
}

func compareAddresses(a, b kea.PoolConfig) int { return a.Range.First.Compare(b.Range.First) }

func indexOfRange(pools []kea.PoolConfig, r kea.Pool) int {
	return slices.IndexFunc(pools, func(p kea.PoolConfig) bool { return p.Range == r })
}
