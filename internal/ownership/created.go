// SPDX-License-Identifier: Apache-2.0

package ownership

import "maps"

// createdKey is the member of an ownership marker that distinguishes an object that the provider
// added to Kea from one that it adopted.
const createdKey = "created"

// IsCreated reports whether the marker in a user-context records that the provider added the object.
func IsCreated(userContext map[string]any) bool {
	fields, _ := userContext[markKey].(map[string]any)
	return fields[createdKey] == true
}

// AsCreated returns a copy of a marked user-context for which IsCreated is true.
func AsCreated(userContext map[string]any) map[string]any {
	fields, marked := userContext[markKey].(map[string]any)
	if !marked {
		return userContext
	}
	fields = maps.Clone(fields)
	fields[createdKey] = true
	out := maps.Clone(userContext)
	out[markKey] = fields
	return out
}
