// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Lost returns the options whose content a write of all would erase. Kea returned these entries
// without content (see kea.OptionData.Opaque), and the desired options do not set it.
func Lost(all, want []kea.OptionData) []kea.OptionData {
	var out []kea.OptionData
	for _, o := range all {
		if o.Opaque() && !Wanted(o, want) {
			out = append(out, o)
		}
	}
	return out
}

// WithoutLost returns all options except those that Lost returns. The result is nil if none remain.
func WithoutLost(all, want []kea.OptionData) []kea.OptionData {
	var out []kea.OptionData
	for _, o := range all {
		if !o.Opaque() || Wanted(o, want) {
			out = append(out, o.Clone())
		}
	}
	return out
}

// PutBack returns the options of old. It replaces each entry whose content Kea does not return with
// the matching entry of want, if there is one.
func PutBack(old, want []kea.OptionData) []kea.OptionData {
	out := slices.Clone(old)
	for i, o := range out {
		out[i] = o.Clone()
		for _, w := range want {
			if o.Opaque() && !w.Opaque() && sameEntry(o, w) {
				out[i] = w.Clone()
			}
		}
	}
	return out
}
