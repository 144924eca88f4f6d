// SPDX-License-Identifier: Apache-2.0

package option

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// WithoutSuboptions returns the options of a reservation without the data that Kea adds itself:
// with the first DHCP exchange of a device, a Kea with the host in memory puts sub-options into the
// data of the option that they belong to, beside those that are there (seen on 3.0.3: written 05,
// read 05010107). That data does not count as a difference from the desired state.
func WithoutSuboptions(observed, want []kea.OptionData) []kea.OptionData {
	isSuboption := func(o kea.OptionData) bool { return space(o) != kea.DefaultSpace }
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
			if added, ok := strings.CutPrefix(normalData(h), own); ok && added != "" && areSuboptions(added, observed) {
				out[i].Data = own
			}
		}
	}
	return out
}

// areSuboptions reports whether data, in hexadecimal, consist of options of another space that a reservation has: each
// has a byte for its code and one for its length in front (RFC 2132).
func areSuboptions(data string, all []kea.OptionData) bool {
	const header = 2
	raw, err := hex.DecodeString(data)
	for err == nil && len(raw) >= header {
		code, end := uint16(raw[0]), header+int(raw[1])
		known := slices.ContainsFunc(all, func(o kea.OptionData) bool { return space(o) != kea.DefaultSpace && o.Code == code })
		if !known || end > len(raw) {
			return false
		}
		raw = raw[end:]
	}
	return err == nil && len(raw) == 0
}
