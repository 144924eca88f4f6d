// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/mirror"
)

// EnqueueOnReturn notifies the topics once the server is usable and has been read.
func (s *Server) EnqueueOnReturn(topics ...mirror.Topic) {
	s.notifyOnReturn(mirror.TopicsChanged(topics...))
}

// EnqueueWhenUsable enqueues resources during a snapshot. If the server is returning, they wait for
// the end of the snapshot, because a reconcile would still get the error of the outage.
func (s *Server) EnqueueWhenUsable(topics ...mirror.Topic) {
	if s.CheckUsable() != nil {
		s.EnqueueOnReturn(topics...)
		return
	}
	s.Notify(mirror.TopicsChanged(topics...))
}

// notifyOnReturn is EnqueueOnReturn for any changes.
func (s *Server) notifyOnReturn(c mirror.Changes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onReturn.Merge(c)
}

// takeOnReturn returns and clears the changes that notifyOnReturn has collected.
func (s *Server) takeOnReturn() mirror.Changes {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.onReturn
	s.onReturn = mirror.Changes{}
	return c
}

// TrackUnavailable arranges for topics to be notified when a server that is now unavailable has been
// read. It reports whether any server is unavailable, and whether all are. A caller can rely on being
// enqueued by those servers: a server that returned before the topics were on its list is not counted.
func (set *Set) TrackUnavailable(topics ...mirror.Topic) (some, all bool) {
	all = true
	for _, s := range set.All() {
		if s.CheckAnswers() == nil {
			all = false
			continue
		}
		s.EnqueueOnReturn(topics...)
		// The server may have returned, or left the configuration, since the first check.
		removed := !slices.Contains(set.All(), s)
		some = some || s.CheckAnswers() != nil && !removed
		all = all && s.CheckUsable() != nil && !removed
	}
	return some, all
}

// catchUpBeat is the minimum time between two batches of devices, and the interval at which catchUp
// checks whether the next batch is due.
const catchUpBeat = 100 * time.Millisecond

// afterSnapshot notifies the changes that a snapshot found and the changes that waited for the
// server. If the server has returned while another server kept serving, its devices are enqueued
// gradually.
func (s *Server) afterSnapshot(ctx context.Context, returned bool, c mirror.Changes) {
	c.Merge(s.takeOnReturn())
	if !returned || !s.set.servesWithout(s) {
		s.Notify(c)
		return
	}
	var devices []mirror.Topic
	concernsOwned := c.Everything
	for topic := range c.Topics {
		if topic.IsDevice() {
			devices = append(devices, topic)
		}
		concernsOwned = concernsOwned || topic.IsSubnet()
	}
	slices.Sort(devices)
	if concernsOwned {
		// The mapping from subnets to their resources is not known here. Enqueue all owned devices
		// gradually, because notifying the subnet would enqueue its resources all at once.
		for _, topic := range s.mirror.OwnedDevices() {
			if _, first := c.Topics[topic]; !first {
				devices = append(devices, topic)
			}
		}
	}
	s.Notify(mirror.Changes{Servers: c.Servers})
	// Resources that wait for an address are enqueued last, because most already have that address.
	c.Servers = false
	maps.DeleteFunc(c.Topics, func(t mirror.Topic, _ string) bool { return t.IsDevice() })
	ctx, cancel := context.WithCancel(ctx)
	if s.endCatchUp != nil {
		s.endCatchUp() // The previous catch-up was interrupted; its remainder is notified now.
	}
	s.endCatchUp = cancel
	s.background.Go(func() {
		defer cancel()
		s.catchUp(ctx, devices, c)
	})
}

// servesWithout reports whether a server other than the given server is usable.
func (set *Set) servesWithout(one *Server) bool {
	return slices.ContainsFunc(set.All(), func(s *Server) bool { return s != one && s.CheckUsable() == nil })
}

// catchUp enqueues devices in batches and then notifies the last changes. Batches leave Kea at
// least half of its time for DHCP, and keep users' own changes from waiting in a long queue.
//
// If the context ends, because the server was removed or has returned again, all remaining devices
// are enqueued at once. If the server becomes unusable, they are enqueued when it returns.
func (s *Server) catchUp(ctx context.Context, devices []mirror.Topic, last mirror.Changes) {
	began, before := time.Now(), s.busy.Load()
	for n := 4; len(devices) > 0; {
		portion, start := devices[:min(n, len(devices))], s.busy.Load()
		s.Notify(mirror.TopicsChanged(portion...))
		if devices = devices[len(portion):]; len(devices) == 0 {
			break
		}
		// Wait at least one beat, and until the elapsed time is twice the time that Kea was busy.
		for again := true; again; again = time.Since(began) < 2*time.Duration(s.busy.Load()-before) {
			if !sleep(ctx, catchUpBeat) {
				last.Merge(mirror.TopicsChanged(devices...))
				s.Notify(last)
				return
			}
			if s.CheckUsable() != nil {
				addresses := mirror.Changes{Topics: maps.Clone(last.Topics)} // Other servers may hold these addresses.
				maps.DeleteFunc(addresses.Topics, func(t mirror.Topic, _ string) bool { return t.IsSubnet() })
				maps.DeleteFunc(last.Topics, func(t mirror.Topic, _ string) bool { return !t.IsSubnet() })
				last.Merge(mirror.TopicsChanged(devices...))
				s.notifyOnReturn(last)
				s.Notify(addresses)
				return
			}
		}
		// Size the next batch to keep Kea busy for half a beat, based on this batch.
		fit := time.Duration(n) * catchUpBeat / 2 / time.Duration(max(1, s.busy.Load()-start))
		n = max(1, min(2*n, pageSize, int(fit)))
	}
	s.Notify(last)
}
