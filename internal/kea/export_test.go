// SPDX-License-Identifier: Apache-2.0

package kea

import "slices"

// Reason returns the text for an error of net/http.
func Reason(https bool, err error) string { return (&Client{https: https}).reason(err) }

// TextOptions returns the standard options that Whole treats as one string.
func TextOptions() []OptionDefinition {
	return slices.DeleteFunc(slices.Clone(standardOptions), func(d OptionDefinition) bool { return d.form != textForm })
}

// StandardOptions returns the names of the options whose form Unreadable knows.
func StandardOptions() []string {
	var out []string
	for _, d := range standardOptions {
		if d.form != otherForm {
			out = append(out, d.Name)
		}
	}
	return out
}

// StandardOptions6 returns the options that are built into kea-dhcp6.
func StandardOptions6() []OptionDefinition { return standardOptions6 }

// ParseHost parses a host with the fast parser, which accepts only the form that Kea writes.
func ParseHost(raw []byte) (Host, bool) { return new(hostParser).parse(raw) }
