// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Reconfigure changes the configuration of the set, and returns the servers that were removed. The
// mirror keeps the content of servers whose name and URL are unchanged. Adding or removing a server
// enqueues all resources.
//
// If a server's URL is invalid, Reconfigure returns an error and keeps the previous servers. It
// ignores changes of Cluster, RestartHandlers, Lock, Notify and Log.
func (set *Set) Reconfigure(c Config) ([]Departure, error) {
	departed, changes, err := set.reconfigure(c)
	if set.notify != nil && !changes.Empty() {
		set.notify(changes)
	}
	return departed, err
}

// reconfigure is Reconfigure without the notification. It returns the changes to notify.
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
		s.notifyOnReturn(mirror.Changes{Everything: true})
		s.addedLater()
		next = append(next, s)
		added = append(added, s)
	}
	for i, sc := range c.Servers {
		if slices.Contains(added, next[i]) {
			continue
		}
		if err := next[i].configure(sc, c); err != nil {
			return nil, changes, err
		}
		next[i].loop.requestFullRead()
	}
	var departed []Departure
	for _, s := range set.servers {
		if !slices.Contains(next, s) {
			departed = append(departed, Departure{Server: s.Name, URL: s.current.Load().url, Reservations: set.Mirror.Owned(s.Name)})
			set.remove(s)
			changes.Merge(s.takeOnReturn())
			if len(added) == 0 { // A replacement enqueues all resources once it has been read.
				changes.Everything = true
			}
			changes.Servers = true
		}
	}
	set.servers = next
	set.shared = c.Shared
	set.release = c.Release
	if set.running != nil && !set.stopped {
		for _, s := range added {
			set.start(s)
		}
	}
	return departed, changes, nil
}

// Departure is a server that was removed from the set.
type Departure struct {
	Server, URL string
	// Reservations is the number of this cluster's reservations in the server's latest snapshot.
	// They are not deleted.
	Reservations int
}

// remaining returns the existing server with the name and URL of sc, or nil. The caller holds
// set.mu.
func (set *Set) remaining(sc ServerConfig) *Server {
	i := slices.IndexFunc(set.servers, func(s *Server) bool { return s.Name == sc.Name && s.current.Load().url == sc.Kea.URL })
	if i < 0 {
		return nil
	}
	return set.servers[i]
}

// remove stops a server's loop and drops its mirror. The caller holds set.mu.
func (set *Set) remove(s *Server) {
	if s.loop.stop != nil {
		s.loop.stop()
	}
	set.Mirror.Drop(s.Name)
}
