// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// WithAcceptedSpelling returns merged options with each wanted one as Kea has it, where Kea has it as it once answered to
// the same wanted options (accepted). Such an option has not drifted, though it is spelled in another way than in the
// spec.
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

// acceptedOption returns Kea's entry for the option o, if it is among those that were accepted.
func acceptedOption(o kea.OptionData, observed, accepted []kea.OptionData) *kea.OptionData {
	var found *kea.OptionData
	for i, h := range observed {
		if !Same(h, o) || !Wanted(h, accepted) {
			continue
		}
		if satisfies(h, o) {
			return &observed[i]
		}
		if found == nil && sameClasses(h, o) && h.Whole().Data == h.Data { // Else a device does not get all of it.
			found = &observed[i]
		}
	}
	return found
}

// NotKept names a wanted option that Kea did not keep, though it accepted the write; "" if it kept all, be it in another
// spelling. PostgreSQL and MySQL do not keep an option's client classes, for example.
func NotKept(want, got []kea.OptionData) string {
	left := slices.Clone(got)
	for _, w := range want {
		i := slices.IndexFunc(left, func(g kea.OptionData) bool { return Same(g, w) && sameFlags(g, w) })
		if i < 0 {
			i = slices.IndexFunc(left, func(g kea.OptionData) bool { return Same(g, w) })
			if i < 0 {
				return kea.OptionName(w)
			}
			return "the flags and client classes of " + kea.OptionName(left[i])
		}
		left = slices.Delete(left, i, i+1)
	}
	return ""
}
