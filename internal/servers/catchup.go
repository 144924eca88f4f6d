// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/mirror"
)

// EnqueueOnReturn has topics notified once the server can be used and has been read.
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

// takeOnReturn returns the changes that notifyOnReturn has collected, and forgets them.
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
		// Since it was asked, it may have come back, or have been taken out of the configuration.
		removed := !slices.Contains(set.All(), s)
		some = some || s.CheckAnswers() != nil && !removed
		all = all && s.CheckUsable() != nil && !removed
	}
	return some, all
}

// catchUpBeat is the least time between two portions of devices, and how often it is seen whether the next
// one is due.
const catchUpBeat = 100 * time.Millisecond

// afterSnapshot reports the changes that a snapshot has found, and the changes that waited for the
// server. If the server has returned, and others have served meanwhile, it is caught up gradually.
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
		// Which devices the resources of a subnet have is not known here: all, rather than too many
		// at once.
		for _, topic := range s.mirror.OwnedDevices() {
			if _, first := c.Topics[topic]; !first {
				devices = append(devices, topic)
			}
		}
	}
	s.Notify(mirror.Changes{Servers: c.Servers})
	// Devices that wait for an address are enqueued last: most of them hold it already.
	c.Servers = false
	maps.DeleteFunc(c.Topics, func(t mirror.Topic, _ string) bool { return t.IsDevice() })
	ctx, cancel := context.WithCancel(ctx)
	if s.endCatchUp != nil {
		s.endCatchUp() // It had more to do when the server went again: that is notified at once.
	}
	s.endCatchUp = cancel
	s.background.Go(func() {
		defer cancel()
		s.catchUp(ctx, devices, c)
	})
}

// servesWithout reports whether another server serves beside one.
func (set *Set) servesWithout(one *Server) bool {
	return slices.ContainsFunc(set.All(), func(s *Server) bool { return s != one && s.CheckUsable() == nil })
}

// catchUp enqueues devices a few at a time, so that Kea has at least half of its time for DHCP, and
// users do not wait for their changes. The last changes are notified after that. If the context
// ends, since the server is removed or has come back again, all remaining devices are enqueued at
// once. If the server ceases to serve, they are enqueued when it returns.
func (s *Server) catchUp(ctx context.Context, devices []mirror.Topic, last mirror.Changes) {
	began, before := time.Now(), s.busy.Load()
	for n := 4; len(devices) > 0; {
		portion, start := devices[:min(n, len(devices))], s.busy.Load()
		s.Notify(mirror.TopicsChanged(portion...))
		if devices = devices[len(portion):]; len(devices) == 0 {
			break
		}
		// Twice as long as Kea has worked since the beginning, and at least a beat.
		for again := true; again; again = time.Since(began) < 2*time.Duration(s.busy.Load()-before) {
			if !sleep(ctx, catchUpBeat) {
				last.Merge(mirror.TopicsChanged(devices...))
				s.Notify(last)
				return
			}
			if s.CheckUsable() != nil {
				addresses := mirror.Changes{Topics: maps.Clone(last.Topics)} // Other servers may have them.
				maps.DeleteFunc(addresses.Topics, func(t mirror.Topic, _ string) bool { return t.IsSubnet() })
				maps.DeleteFunc(last.Topics, func(t mirror.Topic, _ string) bool { return !t.IsSubnet() })
				last.Merge(mirror.TopicsChanged(devices...))
				s.notifyOnReturn(last)
				s.Notify(addresses)
				return
			}
		}
		// As many as keep Kea busy for half a beat, by what these have taken.
		fit := time.Duration(n) * catchUpBeat / 2 / time.Duration(max(1, s.busy.Load()-start))
		n = max(1, min(2*n, pageSize, int(fit)))
	}
	s.Notify(last)
}
