// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"bytes"
	"maps"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// maxOtherSettings is the limit in bytes for the otherSettings of a subnet and its pools together.
// A user-context can have any size, and the API server rejects a status that is too large.
const maxOtherSettings = 64 << 10

// otherSettings returns [convert.BoundedJSON] of the members of all that differ from typed.
func otherSettings(all, typed kea.Members, room *int) string {
	out := kea.Members{}
	for name, value := range all {
		// Kea returns the DHCPv4-over-DHCPv6 settings as empty strings if they are not set.
		isUnset := strings.HasPrefix(name, "4o6-") && string(value) == `""`
		if !isUnset && !bytes.Equal(value, typed[name]) {
			out[name] = value
		}
	}
	return convert.BoundedJSON(out, room)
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
