// SPDX-License-Identifier: Apache-2.0

package ownership

import "time"

// Keys of a Hold in the marker.
const (
	heldSinceKey   = "held-since"
	heldUntilKey   = "held-until"
	expireLeaseKey = "expire-lease"
)

// A Hold keeps the reservation of a deleted resource in Kea for a time. The marker contains all that is
// needed to release the reservation, so any provider configuration for the server treats it alike.
type Hold struct {
	// Since is when the resource was deleted, and Until is when the reservation is released.
	Since, Until time.Time
	// ExpireLease means that the release also ends the device's leases that are not newer than Since.
	ExpireLease bool
}

// HoldOf returns the hold in a user-context, or false if there is none.
func HoldOf(userContext map[string]any) (Hold, bool) {
	fields, _ := userContext[markKey].(map[string]any)
	timeAt := func(key string) (t time.Time) {
		if text, ok := fields[key].(string); ok {
			t, _ = time.Parse(time.RFC3339, text) // An unreadable time is no hold.
		}
		return t
	}
	h := Hold{Since: timeAt(heldSinceKey), Until: timeAt(heldUntilKey), ExpireLease: fields[expireLeaseKey] == true}
	return h, !h.Until.IsZero()
}

// WithHold returns a copy of a marked user-context with a hold. WithMark removes the hold again.
func WithHold(userContext map[string]any, h Hold) map[string]any {
	out, fields := cloneWithMarker(userContext)
	fields[heldSinceKey] = h.Since.UTC().Format(time.RFC3339)
	fields[heldUntilKey] = h.Until.UTC().Format(time.RFC3339)
	if h.ExpireLease {
		fields[expireLeaseKey] = true
	}
	return out
}
