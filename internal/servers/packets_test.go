// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// leaseActivities returns the leases of a Kea that started a minute ago: without and with a new lease.
func leaseActivities(now time.Time) (nothingStored, stored snapshot.LeaseActivity) {
	loaded := now.Add(-time.Minute)
	return snapshot.LeaseActivity{Known: true, LastStored: loaded.Add(-time.Hour)}, snapshot.LeaseActivity{Known: true, LastStored: now}
}

// TestRefusedOffers checks how the packets between two snapshots change a count of 5 refused offers.
func TestRefusedOffers(t *testing.T) {
	type counters = kea.PacketCounters
	now := time.Now()
	nothingStored, stored := leaseActivities(now)
	primary := []kea.HAStatus{{Mode: "hot-standby", Scopes: []string{"a"}}}
	standby := []kea.HAStatus{{Mode: "hot-standby"}}
	balancing := []kea.HAStatus{{Mode: "load-balancing", Scopes: []string{"a"}}}
	for name, tc := range map[string]struct {
		counters counters
		leases   snapshot.LeaseActivity
		ha       []kea.HAStatus
		want     int64
	}{
		"Idle":                  {counters{}, nothingStored, nil, 5},
		"DiskFull":              {counters{Offers: 20, Requests: 20, NAKs: 20}, nothingStored, nil, 25},
		"DiskFullWithCachedACK": {counters{Offers: 20, Requests: 20, ACKs: 9, NAKs: 11}, nothingStored, nil, 16},
		"LeaseStored":           {counters{Offers: 20, Requests: 20, ACKs: 1, NAKs: 19}, stored, nil, 0},
		"RefusedAfterLease":     {counters{Offers: 20, Requests: 20, ACKs: 1, NAKs: 19, RefusedOffers: 19}, stored, nil, 19},
		"ACKWithUnknownLeases":  {counters{Offers: 20, Requests: 20, ACKs: 1, NAKs: 19}, snapshot.LeaseActivity{}, nil, 0},
		"StrayRenewal":          {counters{Requests: 20, NAKs: 20}, nothingStored, nil, 5},
		"StrayBesideReboots":    {counters{Offers: 20, Requests: 40, ACKs: 20, NAKs: 20}, nothingStored, nil, 5},
		"OtherServerPreferred":  {counters{Offers: 20, Requests: 20}, nothingStored, primary, 5},
		"DiskOfStandbyFull":     {counters{Offers: 20, Requests: 20}, stored, primary, 25},
		"LeaseOfPrimary":        {counters{}, stored, standby, 0},
		"LeaseOfPartner":        {counters{Offers: 20, Requests: 20}, stored, balancing, 0},
	} {
		tracker := newPacketTracker(kea.DHCPv4, "instance", time.Minute, now)
		tracker.update(counters{RefusedOffers: 5}, nothingStored, tc.ha)
		if got := tracker.update(tc.counters, tc.leases, tc.ha).RefusedOffers; got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}

// TestDHCPv6Replies checks how the replies of kea-dhcp6 are divided into ACKs and NAKs.
func TestDHCPv6Replies(t *testing.T) {
	now := time.Now()
	nothingStored, stored := leaseActivities(now)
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
		"LeasesFlushed": {24 * time.Hour, exchanges, nothingStored, granted},
	} {
		tracker := newPacketTracker(kea.DHCPv6, "instance", tc.uptime, now)
		if got := tracker.update(tc.counters, tc.leases, nil); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
