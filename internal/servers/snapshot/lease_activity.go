// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// LeaseActivity summarizes when the leases of a snapshot were stored and are due for renewal.
type LeaseActivity struct {
	// Loaded is when Kea last loaded its configuration. It is zero if the leases were not read.
	Loaded time.Time
	// LastStored is when Kea last stored a lease, or zero if it has none.
	LastStored time.Time
	// MissedRenewal means that the renewal of an active lease fell due after Loaded, and is overdue.
	MissedRenewal bool
}

// newLeaseActivity returns the activity of a server without leases. uptime is the time since Kea loaded
// its configuration.
func newLeaseActivity(now time.Time, uptime time.Duration) LeaseActivity {
	return LeaseActivity{Loaded: StartOf(uptime, now)}
}

// StartOf returns the start of an uptime, early enough to precede every lease that Kea has stored since then.
func StartOf(uptime time.Duration, now time.Time) time.Time {
	const rounding = 2 * time.Second // Kea truncates both the uptime and a lease's time to seconds.
	return now.Add(-uptime - rounding)
}

// IsIdle reports whether Kea is known to have stored no lease since it loaded its configuration.
func (a LeaseActivity) IsIdle() bool { return a.LastStored.Before(a.Loaded) }

func (a *LeaseActivity) add(page kea.LeasePage, now time.Time) {
	if page.LastStored.After(a.LastStored) {
		a.LastStored = page.LastStored
	}
	for i := range page.Leases {
		l := &page.Leases[i]
		due := l.CLTT.Add(l.ValidLifetime / 2) // This is the default of RFC 2131, section 4.4.5.
		overdue := due.Add(l.ValidLifetime / 16)
		if l.Active(now) && due.After(a.Loaded) && now.After(overdue) {
			a.MissedRenewal = true
		}
	}
}
