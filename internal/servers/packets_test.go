// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// TestReplyTracker checks how the replies of kea-dhcp6 are divided into ACKs and NAKs.
func TestReplyTracker(t *testing.T) {
	now := time.Now()
	loaded := now.Add(-time.Minute)
	nothingStored := snapshot.LeaseActivity{Loaded: loaded, LastStored: loaded.Add(-time.Hour)}
	stored := snapshot.LeaseActivity{Loaded: loaded, LastStored: now}
	exchanges := kea.PacketCounters{Offers: 20, Requests: 20, Replies: 20}
	granted := findings.Packets{Offers: 20, Requests: 20, ACKs: 20}
	for name, tc := range map[string]struct {
		uptime   time.Duration
		counters kea.PacketCounters
		leases   snapshot.LeaseActivity
		want     findings.Packets
	}{
		"Granted":       {time.Minute, exchanges, stored, granted},
		"Refused":       {time.Minute, exchanges, nothingStored, findings.Packets{Offers: 20, Requests: 20, NAKs: 20, RefusedOffers: 20}},
		"Cached":        {time.Minute, kea.PacketCounters{Offers: 20, Requests: 20, Replies: 20, CachedReplies: 20}, nothingStored, granted},
		"OtherServer":   {time.Minute, kea.PacketCounters{Offers: 20, Requests: 20}, nothingStored, findings.Packets{Offers: 20, Requests: 20}},
		"Stateless":     {time.Minute, kea.PacketCounters{Replies: 20}, nothingStored, findings.Packets{}},
		"LeasesUnknown": {time.Minute, exchanges, snapshot.LeaseActivity{}, granted},
		"LeasesFlushed": {24 * time.Hour, exchanges, snapshot.LeaseActivity{Loaded: loaded}, granted},
	} {
		tracker := newReplyTracker("instance", tc.uptime, now)
		if got := tracker.update(tc.counters, tc.leases); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}

	tracker := newReplyTracker("instance", time.Minute, now)
	tracker.update(exchanges, nothingStored)
	if got := tracker.update(exchanges, stored); got.KeepsRefusing() {
		t.Errorf("after Kea has stored a lease, the result is %+v, want no refused offers", got)
	}
}
