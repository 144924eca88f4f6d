// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// readPackets reads the packet counters after a snapshot. After an error, the status keeps the previous values.
func (s *Server) readPackets(ctx context.Context) {
	instance := s.identity.currentInstance().started
	if instance == "" {
		return // Kea does not provide statistics.
	}
	counters, err := s.Client().PacketCounters(ctx)
	if err != nil || counters == nil {
		return
	}
	tracker := &s.loop.snapshots.packets
	if tracker.instance != instance {
		*tracker = newPacketTracker(s.set.family, instance, s.loop.lastStatus.Uptime, time.Now())
	}
	packets := tracker.update(*counters, s.Result().LeaseActivity, s.HA())
	before := s.currentStatus().Packets
	s.setStatus(func(st *ServerStatus) { st.Packets = &packets })
	if packets.KeepsRefusing() != before.KeepsRefusing() {
		s.updateProblems()
	}
}

// A packetTracker compares the packet counters of one Kea process with its leases, from snapshot to snapshot.
// The counters alone do not show whether Kea can store leases, because its lease cache still produces ACKs.
type packetTracker struct {
	family   kea.Family
	instance string
	// counters is the previous reading, or nil. packets is the previous result.
	counters *kea.PacketCounters
	packets  findings.Packets
	// lastStored is the time of the newest lease so far, or of Kea's start.
	lastStored time.Time
	// startedLongAgo means that Kea may have deleted the leases that it granted before the first reading.
	startedLongAgo bool
}

func newPacketTracker(family kea.Family, instance string, uptime time.Duration, now time.Time) packetTracker {
	const holdReclaimedTime = time.Hour // Kea's default
	const rounding = 2 * time.Second    // Kea truncates both the uptime and a lease's time to seconds.
	return packetTracker{
		family:         family,
		instance:       instance,
		lastStored:     now.Add(-uptime - rounding),
		startedLongAgo: uptime > holdReclaimedTime,
	}
}

// update adds the packets since the previous reading.
func (t *packetTracker) update(now kea.PacketCounters, leases snapshot.LeaseActivity, ha []kea.HAStatus) findings.Packets {
	isFirst := t.counters == nil
	added := now
	if !isFirst {
		added = now.Since(*t.counters)
	}
	t.counters = &now

	stored := leases.LastStored.After(t.lastStored)
	if stored {
		t.lastStored = leases.LastStored
	}
	leasesMayBeGone := isFirst && t.startedLongAgo
	leasesUnknown := !leases.Known || leasesMayBeGone
	if t.family == kea.DHCPv6 {
		// kea-dhcp6 does not count whether a Reply grants a lease.
		added.ACKs = min(added.Replies, added.CachedReplies)
		if stored || leasesUnknown {
			added.ACKs = added.Replies
		}
		added.NAKs = min(added.Requests, added.Replies) - min(added.Requests, added.ACKs)
	}
	t.packets.Offers += added.Offers
	t.packets.Requests += added.Requests
	t.packets.ACKs += added.ACKs
	t.packets.NAKs += added.NAKs

	switch {
	case isFirst && t.family == kea.DHCPv4:
		// The totals may span years, so only the latest samples count.
	case stored && added.ACKs == 0 && servesHotStandby(ha):
		// Kea drops its answer if its partner cannot store the lease too.
		t.packets.RefusedOffers += min(added.Offers, added.Requests)
	case stored, leasesUnknown && added.ACKs > 0:
		t.packets.RefusedOffers = 0
	default:
		t.packets.RefusedOffers += min(max(0, added.Offers-added.ACKs), added.NAKs)
	}
	// The samples also show the refusals that followed a stored lease in the same interval.
	t.packets.RefusedOffers = max(t.packets.RefusedOffers, now.RefusedOffers)
	return t.packets
}

// servesHotStandby reports whether a server is the one server that answers clients in all its relationships.
// Only then is each lease that it stores its own.
func servesHotStandby(ha []kea.HAStatus) bool {
	sharesClients := func(r kea.HAStatus) bool { return r.Mode != "hot-standby" || len(r.Scopes) == 0 }
	return len(ha) > 0 && !slices.ContainsFunc(ha, sharesClients)
}
