// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/mirror"
)

// Reconfigure has the servers used with another configuration. The mirror keeps the content of
// servers that remain, under the same name and URL. Adding a server enqueues all resources, and
// removing a server enqueues the resources that waited for it. An error if a server cannot be used
// at all; they are used as before then. Cluster, Restorers, Lock, Notify and Log cannot be changed. It returns the
// servers that are no longer used.
func (set *Set) Reconfigure(c Config) ([]Departure, error) {
	departed, changes, err := set.reconfigure(c)
	if set.notify != nil && !changes.Empty() {
		set.notify(changes)
	}
	return departed, err
}

// reconfigure does that, and returns the changes to notify.
func (set *Set) reconfigure(c Config) ([]Departure, mirror.Changes, error) {
	set.mu.Lock()
	defer set.mu.Unlock()
	var changes mirror.Changes
	var next, added []*Server
	for _, sc := range c.Servers {
		if s := set.remaining(sc); s != nil {
			next = append(next, s)
			continue
		}
		s, err := newServer(sc, c, set)
		if err != nil {
			return nil, changes, err
		}
		s.onReturn.Everything = true
		s.health.changed, s.status.Initial = true, false
		next, added = append(next, s), append(added, s)
	}
	for i, sc := range c.Servers {
		if slices.Contains(added, next[i]) {
			continue
		}
		if err := next[i].configure(sc, c); err != nil {
			return nil, changes, err
		}
		next[i].requestFullRead()
	}
	var departed []Departure
	for _, s := range set.servers {
		if !slices.Contains(next, s) {
			departed = append(departed, Departure{Server: s.Name, URL: s.current.Load().url, Reservations: set.Mirror.Owned(s.Name)})
			changes.Merge(set.remove(s))
		}
	}
	set.servers, set.shared = next, c.Shared
	if set.running != nil && !set.stopped {
		for _, s := range added {
			set.start(s)
		}
	}
	return departed, changes, nil
}

// Departure is a server that is no longer used.
type Departure struct {
	Server, URL string
	// Reservations is how many it held, when it was last read, that are marked as this cluster's. They
	// stay there.
	Reservations int
}

// remaining returns the server that a configuration still describes; nil if there is none. It needs the
// lock.
func (set *Set) remaining(sc ServerConfig) *Server {
	i := slices.IndexFunc(set.servers, func(s *Server) bool { return s.Name == sc.Name && s.current.Load().url == sc.Kea.URL })
	if i < 0 {
		return nil
	}
	return set.servers[i]
}

// remove ends the loop of a server and drops its content. It returns the changes that waited for it, and
// needs the lock.
func (set *Set) remove(s *Server) mirror.Changes {
	if s.stop != nil {
		s.stop()
	}
	set.Mirror.Drop(s.Name)
	c := s.takeOnReturn()
	c.Servers = true
	return c
}

// requestFullRead has the loop probe and read the server at once: it may be kept elsewhere from now on,
// or be reached with other credentials.
func (s *Server) requestFullRead() {
	s.rereads.Store(true)
	s.requestTick()
}
