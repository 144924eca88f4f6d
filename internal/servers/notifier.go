// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"
	"sync"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// notifier passes a server's changes to Config.Notify, either at once or when the server returns.
type notifier struct {
	// listener may be nil.
	listener func(mirror.Changes)

	mu sync.Mutex // guards onReturn
	// onReturn contains the changes to notify once the server has been read. They concern resources
	// that were reconciled while it was down.
	onReturn mirror.Changes
}

// Notify calls Config.Notify. The caller must not hold a lock.
func (n *notifier) Notify(c mirror.Changes) {
	if n.listener != nil && !c.Empty() {
		n.listener(c)
	}
}

// EnqueueOnReturn notifies the topics once the server is usable and has been read.
func (n *notifier) EnqueueOnReturn(topics ...mirror.Topic) {
	n.notifyOnReturn(mirror.TopicsChanged(topics...))
}

// notifyOnReturn is EnqueueOnReturn for any changes.
func (n *notifier) notifyOnReturn(c mirror.Changes) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.onReturn.Merge(c)
}

// takeOnReturn returns and clears the changes that notifyOnReturn has collected.
func (n *notifier) takeOnReturn() mirror.Changes {
	n.mu.Lock()
	defer n.mu.Unlock()
	c := n.onReturn
	n.onReturn = mirror.Changes{}
	return c
}

// awaitsReturn reports whether any changes wait for the server.
func (n *notifier) awaitsReturn() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !n.onReturn.Empty()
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
		if !slices.Contains(set.All(), s) {
			all = false
			continue
		}
		if !some && s.CheckAnswers() != nil {
			some = true
		}
		if all && s.CheckUsable() == nil {
			all = false
		}
	}
	return some, all
}
