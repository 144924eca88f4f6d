// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

// readPackets reads the packet counters after a snapshot. After an error, the status keeps the previous values.
func (s *Server) readPackets(ctx context.Context) {
	instance := s.identity.currentInstance()
	if instance == "" {
		return // Kea does not provide statistics.
	}
	counters, err := s.Client().PacketCounters(ctx)
	if err != nil || counters == nil {
		return
	}
	packets := findings.Packets{
		Offers:        counters.Offers,
		Requests:      counters.Requests,
		ACKs:          counters.ACKs,
		NAKs:          counters.NAKs,
		RefusedOffers: counters.RefusedOffers,
	}
	if s.set.family == kea.DHCPv6 {
		replies := &s.loop.snapshots.replies
		if replies.instance != instance {
			*replies = newReplyTracker(instance, s.loop.lastStatus.Uptime, time.Now())
		}
		packets = replies.update(*counters, s.Result().LeaseActivity)
	}
	before := s.currentStatus().Packets
	s.setStatus(func(st *ServerStatus) { st.Packets = &packets })
	if packets.KeepsRefusing() != before.KeepsRefusing() {
		s.updateProblems()
	}
}

// A replyTracker divides the replies of one kea-dhcp6 process into ACKs and NAKs, because Kea does not count
// whether a Reply grants a lease. The replies between two snapshots are ACKs if Kea has stored any lease
// in that time. Otherwise, each reply to a Request is a NAK, unless it came from the lease cache.
type replyTracker struct {
	instance string
	// counters is the previous reading, and packets is the previous result.
	counters kea.PacketCounters
	packets  findings.Packets
	// lastStored is the time of the newest lease so far, or of Kea's start.
	lastStored time.Time
	// leasesMayBeGone means that Kea may have deleted the leases that it granted before the first reading.
	leasesMayBeGone bool
}

func newReplyTracker(instance string, uptime time.Duration, now time.Time) replyTracker {
	const holdReclaimedTime = time.Hour // Kea's default
	const rounding = 2 * time.Second    // Kea truncates both the uptime and a lease's time to seconds.
	return replyTracker{instance: instance, lastStored: now.Add(-uptime - rounding), leasesMayBeGone: uptime > holdReclaimedTime}
}

// update adds the replies since the previous reading.
func (t *replyTracker) update(now kea.PacketCounters, leases snapshot.LeaseActivity) findings.Packets {
	stored := leases.LastStored.After(t.lastStored)
	if stored {
		t.lastStored = leases.LastStored
	}
	leasesUnknown := leases.Loaded.IsZero() || t.leasesMayBeGone

	// statistic-reset lowers a counter.
	offers := max(0, now.Offers-t.counters.Offers)
	requests := max(0, now.Requests-t.counters.Requests)
	replies := max(0, now.Replies-t.counters.Replies)
	cached := max(0, now.CachedReplies-t.counters.CachedReplies)
	acks := min(replies, cached)
	if stored || leasesUnknown {
		acks = replies
	}
	naks := min(requests, replies) - min(requests, acks)

	t.counters = now
	t.leasesMayBeGone = false
	t.packets.Offers += offers
	t.packets.Requests += requests
	t.packets.ACKs += acks
	t.packets.NAKs += naks
	t.packets.RefusedOffers += min(offers, naks)
	if stored || acks > 0 {
		t.packets.RefusedOffers = 0
	}
	return t.packets
}
