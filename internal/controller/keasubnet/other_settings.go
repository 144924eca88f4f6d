// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// maxOtherSettings is the limit in bytes for the otherSettings of a subnet and its pools together.
// A user-context can have any size, and the API server rejects a status that is too large.
const maxOtherSettings = 64 << 10

// otherSettings returns the members of all that differ from typed, as a JSON object; "" if there
// are none. It skips members that do not fit into room, and subtracts the bytes that it uses.
func otherSettings(all, typed kea.Members, room *int) string {
	out := kea.Members{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		value := all[name]
		// Kea returns the DHCPv4-over-DHCPv6 settings as empty strings if they are not set.
		isUnset := strings.HasPrefix(name, "4o6-") && string(value) == `""`
		if isUnset || bytes.Equal(value, typed[name]) {
			continue
		}
		if size := len(kea.Members{name: value}.String()); size <= *room {
			out[name] = value
			*room -= size
		}
	}
	if len(out) == 0 {
		return ""
	}
	return convert.Printable(out.String())
}

// withOtherSettings decodes the typed members together with otherSettings, which take precedence.
// If otherSettings is invalid, it decodes the typed members alone.
func withOtherSettings[T any](typed kea.Members, otherSettings string, decode func(kea.Members) (T, error)) T {
	if others, err := kea.ParseMembers([]byte(otherSettings)); err == nil {
		all := maps.Clone(typed)
		maps.Copy(all, others)
		if out, err := decode(all); err == nil {
			return out
		}
	}
	out, _ := decode(typed) // The provider wrote the status from a configuration that it had decoded.
	return out
}
