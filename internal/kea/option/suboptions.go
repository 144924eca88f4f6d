// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// WithoutSuboptions returns a reservation's options without the data that Kea appends by itself. At
// a device's first DHCP exchange, Kea copies the sub-options of a host in memory into the data of
// their parent option. On Kea 3.0.3, data written as 05 is then read as 05010107. The appended data
// is not drift.
func WithoutSuboptions(observed, want []kea.OptionData) []kea.OptionData {
	isSuboption := func(o kea.OptionData) bool { return !isTopLevel(o) }
	if !slices.ContainsFunc(observed, isSuboption) || !slices.ContainsFunc(want, inBytes) {
		return observed
	}
	out := slices.Clone(observed)
	for i, h := range observed {
		for _, w := range want {
			if !inBytes(h) || !inBytes(w) || !Same(h, w) {
				continue
			}
			own := normalData(w)
			appended, startsWithOwn := strings.CutPrefix(normalData(h), own)
			if !startsWithOwn || appended == "" {
				continue
			}
			if areSuboptions(h, appended, observed) {
				out[i].Data = own
			}
		}
	}
	return out
}

// areSuboptions reports whether hexadecimal data of an option consists only of sub-options that the
// reservation has.
func areSuboptions(parent kea.OptionData, data string, all []kea.OptionData) bool {
	raw, err := kea.DecodeOptionBytes(data)
	if err != nil {
		return false
	}
	for len(raw) > 0 {
		code, rest, ok := firstSuboption(parent, raw)
		if !ok || !slices.ContainsFunc(all, func(o kea.OptionData) bool { return !isTopLevel(o) && o.Code == code }) {
			return false
		}
		raw = rest
	}
	return true
}
