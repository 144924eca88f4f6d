// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Merge returns the observed options with the desired options applied. It removes the options that
// the marker lists (before, see Marks) and that are no longer desired. A code can appear several
// times, with different data (125 for two vendors) or different client classes; Merge preserves the
// unmanaged entries. The result is nil if no option remains.
func Merge(observed, want []kea.OptionData, before []string) []kea.OptionData {
	paired := pairOptions(observed, want, before)
	out := make([]kea.OptionData, 0, len(observed)+len(want))
	for i, h := range observed {
		switch w := slices.Index(paired, i); {
		case w >= 0:
			out = append(out, mergeOption(h, want[w]))
		case !wasManaged(h, observed, before) || duplicatesPaired(h, observed, paired):
			out = append(out, h.Clone())
		}
	}
	for i, w := range want {
		if paired[i] < 0 {
			out = append(out, w.Clone())
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

// Marked returns the entries that a marker lists.
func Marked(all []kea.OptionData, marks []string) []kea.OptionData {
	return slices.DeleteFunc(slices.Clone(all), func(o kea.OptionData) bool { return !wasManaged(o, all, marks) })
}

// pairOptions returns, for each desired option, the index of the observed entry that it replaces,
// or -1.
func pairOptions(observed, want []kea.OptionData, before []string) []int {
	paired := make([]int, len(want))
	taken := make([]bool, len(observed))
	for i := range paired {
		paired[i] = -1
	}
	isManagedEntry := func(h, w kea.OptionData) bool {
		return sameClasses(h, w) && wasManaged(h, observed, before)
	}
	isOnlyCandidate := func(h, w kea.OptionData) bool {
		return sameClasses(h, w) && alone(h, observed, sameEntry) && alone(w, want, sameEntry)
	}
	// The rules are in order of precedence.
	for _, fits := range []func(h, w kea.OptionData) bool{satisfies, isManagedEntry, isOnlyCandidate} {
		for i, w := range want {
			for j, h := range observed {
				if paired[i] >= 0 || taken[j] {
					continue
				}
				if Same(h, w) && fits(h, w) {
					paired[i] = j
					taken[j] = true
				}
			}
		}
	}
	return paired
}

// duplicatesPaired reports whether an entry duplicates a paired entry. The marker then refers to the
// paired entry, not to the duplicate.
func duplicatesPaired(o kea.OptionData, observed []kea.OptionData, paired []int) bool {
	return slices.ContainsFunc(paired, func(i int) bool {
		return i >= 0 && Same(observed[i], o) && fingerprint(observed[i]) == fingerprint(o)
	})
}

// alone reports whether exactly one entry of the list matches o.
func alone(o kea.OptionData, list []kea.OptionData, same func(a, b kea.OptionData) bool) bool {
	n := 0
	for _, other := range list {
		if same(other, o) {
			n++
		}
	}
	return n == 1
}

// mergeOption returns the entry that replaces an observed option. It keeps Kea's entry if only the
// spelling differs. Otherwise it keeps only Kea's name, code and unknown members such as
// user-context.
func mergeOption(observed, want kea.OptionData) kea.OptionData {
	if satisfies(observed, want) {
		return observed.Clone()
	}
	out := want.Clone()
	out.Name = observed.Name
	out.Code = observed.Code
	out.Extra = observed.Clone().Extra
	return out
}
