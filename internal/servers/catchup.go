// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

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

// catchUp enqueues the devices of a returning server gradually. It belongs to the loop.
type catchUp struct {
	server *Server
	// end stops the goroutine that running tracks. It is nil before the first catch-up.
	end     context.CancelFunc
	running sync.WaitGroup
}

// afterSnapshot notifies the changes that a snapshot found and the changes that waited for the
// server. If the server has returned while another server kept serving, its devices are enqueued
// gradually.
func (cu *catchUp) afterSnapshot(ctx context.Context, returned bool, c mirror.Changes) {
	s := cu.server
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
	s.Notify(mirror.Changes{Servers: c.Servers, Restarted: c.Restarted})
	// Resources that wait for an address are enqueued last, because most already have that address.
	c.Servers, c.Restarted = false, false
	maps.DeleteFunc(c.Topics, func(t mirror.Topic, _ string) bool { return t.IsDevice() })
	ctx, cancel := context.WithCancel(ctx)
	if cu.end != nil {
		cu.end() // The previous catch-up was interrupted; its remainder is notified now.
	}
	cu.end = cancel
	cu.running.Go(func() {
		defer cancel()
		cu.enqueue(ctx, devices, c)
	})
}

// servesWithout reports whether a server other than the given server is usable.
func (set *Set) servesWithout(one *Server) bool {
	return slices.ContainsFunc(set.All(), func(s *Server) bool { return s != one && s.CheckUsable() == nil })
}

// enqueue enqueues devices in batches and then notifies the last changes. Batches leave Kea at
// least half of its time for DHCP, and keep users' own changes from waiting in a long queue.
//
// If the context ends, because the server was removed or has returned again, all remaining devices
// are enqueued at once. If the server becomes unusable, they are enqueued when it returns.
func (cu *catchUp) enqueue(ctx context.Context, devices []mirror.Topic, last mirror.Changes) {
	s, busy := cu.server, &cu.server.admission.busy
	began, before := time.Now(), busy.Load()
	for n := 4; len(devices) > 0; {
		portion, start := devices[:min(n, len(devices))], busy.Load()
		s.Notify(mirror.TopicsChanged(portion...))
		if devices = devices[len(portion):]; len(devices) == 0 {
			break
		}
		// Wait at least one beat, and until the elapsed time is twice the time that Kea was busy.
		for again := true; again; again = time.Since(began) < 2*time.Duration(busy.Load()-before) {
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
		fit := time.Duration(n) * catchUpBeat / 2 / time.Duration(max(1, busy.Load()-start))
		n = max(1, min(2*n, snapshot.PageSize, int(fit)))
	}
	s.Notify(last)
}

// sleep waits for d, and returns false if the context ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
