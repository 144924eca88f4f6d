// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// LeaseActivity summarizes when the leases of a snapshot were stored.
type LeaseActivity struct {
	// Known is false if the leases were not read.
	Known bool
	// LastStored is when Kea last stored a lease, or zero if it has none.
	LastStored time.Time
}

func (a *LeaseActivity) add(page kea.LeasePage) {
	if page.LastStored.After(a.LastStored) {
		a.LastStored = page.LastStored
	}
}
