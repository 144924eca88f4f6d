// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"encoding/json"
	"errors"
)

// PacketCounters contains the statistics that show whether clients get leases. Kea counts from its start.
type PacketCounters struct {
	// Offers counts DHCPOFFER or Advertise messages, and Requests counts DHCPREQUEST or Request messages.
	Offers, Requests int64

	// ACKs and NAKs exist only in DHCPv4.
	ACKs, NAKs int64
	// RefusedOffers is the number of offers or of NAKs since the last ACK, whichever is lower. It cannot
	// exceed the number of samples that Kea keeps of each statistic, by default 20.
	RefusedOffers int64

	// Replies and CachedReplies exist only in DHCPv6, where a Reply either grants or refuses a lease.
	// CachedReplies counts the leases that Kea granted without storing them again (cache-threshold).
	Replies, CachedReplies int64
}

// Since returns the packets that were counted after an earlier reading. statistic-reset can lower a counter.
func (now PacketCounters) Since(before PacketCounters) PacketCounters {
	return PacketCounters{
		Offers:        max(0, now.Offers-before.Offers),
		Requests:      max(0, now.Requests-before.Requests),
		ACKs:          max(0, now.ACKs-before.ACKs),
		NAKs:          max(0, now.NAKs-before.NAKs),
		Replies:       max(0, now.Replies-before.Replies),
		CachedReplies: max(0, now.CachedReplies-before.CachedReplies),
	}
}

// PacketCounters reads four statistics, each with one statistic-get. It returns nil and no error if a
// statistic is unavailable. statistic-get-all would also return 20 samples of every subnet's statistics.
func (c *Client) PacketCounters(ctx context.Context) (*PacketCounters, error) {
	if c.family == DHCPv6 {
		all, err := c.counters(ctx, "pkt6-advertise-sent", "pkt6-request-received", "pkt6-reply-sent", "v6-ia-na-lease-reuses")
		if all == nil {
			return nil, err
		}
		return &PacketCounters{Offers: all[0].total, Requests: all[1].total, Replies: all[2].total, CachedReplies: all[3].total}, nil
	}
	// The ACKs are read last, so that an exchange that succeeds meanwhile does not look refused.
	all, err := c.counters(ctx, "pkt4-offer-sent", "pkt4-request-received", "pkt4-nak-sent", "pkt4-ack-sent")
	if all == nil {
		return nil, err
	}
	offers := all[0]
	naks := all[2]
	acks := all[3]
	return &PacketCounters{
		Offers:        offers.total,
		Requests:      all[1].total,
		ACKs:          acks.total,
		NAKs:          naks.total,
		RefusedOffers: min(offers.eventsSince(acks), naks.eventsSince(acks)),
	}, nil
}

// A counter is a statistic that Kea increments.
type counter struct {
	total int64
	// times contains the timestamps of the latest increments, newest first. Kea writes them in its local
	// time and without a zone, so they can be compared only with each other.
	times []string
}

// eventsSince returns how often the counter was incremented after the last increment of another counter.
func (c counter) eventsSince(other counter) (n int64) {
	for _, t := range c.times {
		if len(other.times) == 0 || t > other.times[0] {
			n++
		}
	}
	return n
}

// counters reads statistics in order. It returns nil if any of them is unavailable.
func (c *Client) counters(ctx context.Context, names ...string) ([]counter, error) {
	var out []counter
	for _, name := range names {
		samples, err := c.statistic(ctx, name)
		if err != nil || len(samples) == 0 {
			return nil, err
		}
		one, err := counterOf(samples)
		if err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}

func counterOf(samples []sample) (out counter, _ error) {
	for i, s := range samples {
		t, err := s.time()
		if err != nil {
			return out, err
		}
		number, _ := s[0].(json.Number)
		value, err := number.Int64()
		if err != nil || value < 0 {
			return out, shapeError(commandStatisticGet, errors.New("a counter is not a natural number"))
		}
		if i == 0 {
			out.total = value
		}
		if value > 0 { // The sample 0 records Kea's start.
			out.times = append(out.times, t)
		}
	}
	return out, nil
}
