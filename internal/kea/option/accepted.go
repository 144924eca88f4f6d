// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// WithAcceptedSpelling replaces each desired option in merged with Kea's entry, if that entry still
// equals what Kea once returned for the same desired options (accepted). Such an option has not
// drifted, although its spelling differs from the spec.
func WithAcceptedSpelling(merged, want, observed, accepted []kea.OptionData) []kea.OptionData {
	out := slices.Clone(merged)
	for i, o := range out {
		if !Wanted(o, want) {
			continue
		}
		if h := acceptedOption(o, observed, accepted); h != nil {
			out[i] = *h
		}
	}
	return out
}

// acceptedOption returns Kea's entry for the option o if the entry is among the accepted options.
func acceptedOption(o kea.OptionData, observed, accepted []kea.OptionData) *kea.OptionData {
	var found *kea.OptionData
	for i, h := range observed {
		if !Same(h, o) || !Wanted(h, accepted) {
			continue
		}
		if satisfies(h, o) {
			return &observed[i]
		}
		if found == nil && sameClasses(h, o) && isSentWhole(h) { // An entry that Kea would cut must be rewritten.
			found = &observed[i]
		}
	}
	return found
}

// isSentWhole reports whether Kea sends all of an entry's data as it is written.
func isSentWhole(o kea.OptionData) bool { return o.Whole().Data == o.Data }

// NotKept names a desired option that Kea did not store although it accepted the write. It returns
// "" if Kea stored all options, in any spelling. For example, the databases of Kea 3.0 do not store the
// client classes of an option.
func NotKept(want, got []kea.OptionData) string {
	left := slices.Clone(got)
	for _, w := range want {
		i := slices.IndexFunc(left, func(g kea.OptionData) bool { return Same(g, w) && sameFlags(g, w) })
		if i < 0 {
			i = slices.IndexFunc(left, func(g kea.OptionData) bool { return Same(g, w) })
			if i < 0 {
				return kea.OptionName(w)
			}
			if len(left[i].ClientClasses) < len(w.ClientClasses) {
				return "the client classes of " + kea.OptionName(left[i]) + ", which a hosts-database stores only with Kea 3.1 or newer"
			}
			return "the flags of " + kea.OptionName(left[i])
		}
		left = slices.Delete(left, i, i+1)
	}
	return ""
}
