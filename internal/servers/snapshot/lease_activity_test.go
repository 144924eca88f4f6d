// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestLeaseActivity(t *testing.T) {
	now := time.Now()
	const uptime = 20 * time.Minute
	for name, tc := range map[string]struct {
		age          time.Duration // of a lease that lasts for an hour
		idle, missed bool
	}{
		"StoredSinceStart": {10 * time.Minute, false, false},
		"NotDueYet":        {25 * time.Minute, true, false},
		"JustDue":          {31 * time.Minute, true, false},
		"Overdue":          {40 * time.Minute, true, true},
		"DueBeforeStart":   {55 * time.Minute, true, false},
	} {
		lease := kea.Lease{CLTT: now.Add(-tc.age), ValidLifetime: time.Hour}
		a := newLeaseActivity(now, uptime)
		a.add(kea.LeasePage{Leases: []kea.Lease{lease}, LastStored: lease.CLTT}, now)
		if a.IsIdle() != tc.idle || a.MissedRenewal != tc.missed {
			t.Errorf("%s: idle %t, missed renewal %t; want %t, %t", name, a.IsIdle(), a.MissedRenewal, tc.idle, tc.missed)
		}
	}
	if (LeaseActivity{}).IsIdle() {
		t.Error("a server with unknown leases counts as idle")
	}
}
