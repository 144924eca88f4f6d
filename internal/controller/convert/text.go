// SPDX-License-Identifier: Apache-2.0

package convert

import "strings"

// Replacement marks bytes that are not valid UTF-8.
const Replacement = "\uFFFD"

// Printable returns a string from Kea, which can contain any bytes, as valid UTF-8 for the
// Kubernetes API.
func Printable(s string) string { return strings.ToValidUTF8(s, Replacement) }

// AllPrintable applies Printable to each string. It returns nil for an empty list.
func AllPrintable(in []string) []string { return each(in, Printable) }

// each converts the elements of a list. It returns nil for an empty list.
func each[From, To any](in []From, convert func(From) To) []To {
	var out []To
	for _, v := range in {
		out = append(out, convert(v))
	}
	return out
}
