// SPDX-License-Identifier: Apache-2.0

package networknamespace

import (
	"slices"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// unread tracks the NetworkNamespaces that wait for the first snapshot of their servers. Its
// methods are safe for concurrent use and do not block.
type unread struct {
	kube.QueueSource

	sets *connection.Sets

	mu      sync.Mutex // guards waiting
	waiting map[connection.Ref]map[reconcile.Request]bool
}

func newUnread(sets *connection.Sets) *unread {
	u := &unread{sets: sets, waiting: map[connection.Ref]map[reconcile.Request]bool{}}
	sets.Listen(u.changed)
	return u
}

// serversOf returns the servers of a provider configuration once all of them have been probed and
// at least one has been read. Until then it is unknown whether Kea already has a subnet whose
// settings must be kept. In that case serversOf returns nil, and the NetworkNamespace is enqueued
// when the servers change. The same applies if another process serves the configuration, because it
// may move to this process.
func (u *unread) serversOf(ref connection.Ref, nn reconcile.Request) *servers.Set {
	if set := u.serversIfRead(ref); set != nil {
		return set
	}
	u.add(ref, nn)
	return u.serversIfRead(ref) // The last server may have been read just now.
}

// knowsAllSubnets is apply.KnowsAllSubnets. After a result of false, the NetworkNamespace is enqueued when the
// servers change.
func (u *unread) knowsAllSubnets(set *servers.Set, ref connection.Ref, nn reconcile.Request) bool {
	if apply.KnowsAllSubnets(set) {
		return true
	}
	u.add(ref, nn)
	return apply.KnowsAllSubnets(set) // The last server may have been read just now.
}

func (u *unread) add(ref connection.Ref, nn reconcile.Request) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.waiting[ref] == nil {
		u.waiting[ref] = map[reconcile.Request]bool{}
	}
	u.waiting[ref][nn] = true
}

// serversIfRead is serversOf without the registration for a later enqueue.
func (u *unread) serversIfRead(ref connection.Ref) *servers.Set {
	set, running := u.sets.Running(ref)
	if !running || !set.Probed() {
		return nil
	}
	wasRead := func(s *servers.Server) bool { return !set.Mirror.LastSnapshot(s.Name).IsZero() }
	if !slices.ContainsFunc(set.All(), wasRead) {
		return nil
	}
	return set
}

// changed is a listener of connection.Sets.
func (u *unread) changed(ref connection.Ref, c mirror.Changes) {
	if !c.Everything && !c.Servers {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	for nn := range u.waiting[ref] {
		u.AddAfter(nn, 0)
	}
	delete(u.waiting, ref)
}
