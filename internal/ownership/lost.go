// SPDX-License-Identifier: Apache-2.0

package ownership

import "slices"

// lostKey is the list in the marker that names the options that a restore had to omit, because Kea
// does not return their content. The write that omits the options therefore also records them, even
// if its response never arrives.
const lostKey = "lost"

// LostIn returns the sorted options that a marker or the caller lists as lost, except for the options
// that are present in the object again.
func LostIn(userContext map[string]any, isPresent func(name string) bool, more ...string) []string {
	names := slices.DeleteFunc(slices.Concat(ListIn(userContext, lostKey), more), isPresent)
	slices.Sort(names)
	return slices.Compact(names)
}

// WithLost returns a user-context whose marker lists exactly the given options as lost.
func WithLost(userContext map[string]any, names []string) map[string]any {
	if slices.Equal(names, ListIn(userContext, lostKey)) {
		return userContext
	}
	return WithList(userContext, lostKey, names)
}
