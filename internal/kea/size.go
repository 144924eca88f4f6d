// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"strings"
)

// optionFrame is the number of bytes that Kea adds to an option: its name, its code and its flags.
const optionFrame = 150

// Size estimates the bytes of the reservation in Kea's responses (TestSizeEstimate). It omits the members
// that Kea adds to every host.
func (r Reservation) Size() int {
	options := r.OptionData
	r.OptionData = nil
	return escapedSize(r.MarshalJSON()) + optionsSize(options)
}

// Size estimates the bytes of the subnet in Kea's responses (TestSizeEstimate). It omits the members that
// Kea adds to every subnet.
func (s SubnetConfig) Size() int {
	s = s.Clone()
	n := optionsSize(s.OptionData)
	s.OptionData = nil
	for i := range s.Pools {
		n += optionsSize(s.Pools[i].OptionData)
		s.Pools[i].OptionData = nil
	}
	return n + escapedSize(s.MarshalJSON())
}

// optionsSize returns the same size for an option as it is written and as Kea returns it.
func optionsSize(options []OptionData) int {
	n := 0
	for _, o := range options {
		content := OptionData{
			Space:         cmp.Or(o.Space, DefaultSpace),
			Data:          o.returnedData(),
			ClientClasses: o.ClientClasses,
			Extra:         o.Extra,
		}
		n += optionFrame + escapedSize(content.MarshalJSON())
	}
	return n
}

// returnedData returns a text as long as the data that Kea returns. Kea returns quoted text as
// hexadecimal digits.
func (o OptionData) returnedData() string {
	text, quoted := strings.CutPrefix(strings.TrimSpace(o.Data), "'")
	if !quoted || !o.inBytes() {
		return o.Data
	}
	return strings.Repeat("00", len(strings.TrimSuffix(text, "'")))
}

// escapedSize returns the size of JSON with Kea's escapes; see json.go. A value that cannot be encoded has the
// size 0, because it cannot be sent either.
func escapedSize(raw []byte, _ error) int {
	n := len(raw)
	for _, b := range raw {
		if b >= 0x7f {
			n += len(`\u00ff`) - 1
		}
	}
	return n
}
