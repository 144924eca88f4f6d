// SPDX-License-Identifier: Apache-2.0

package servers

import (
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
