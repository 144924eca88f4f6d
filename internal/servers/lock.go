// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"slices"
	"sync"
)

// A Lock serializes changes among the sets that connect to the same Kea server. Sets without a
// common server never wait for each other.
type Lock struct {
	mu       sync.Mutex // guards holders
	released *sync.Cond
	holders  []*Set
}

// NewLock returns a Lock for Config.Lock.
func NewLock() *Lock {
	l := &Lock{}
	l.released = sync.NewCond(&l.mu)
	return l
}

// Exclusively calls change while no other call of Exclusively runs for one of the set's servers. It
// is for changes whose preconditions Kea does not check itself.
func (set *Set) Exclusively(change func() error) error {
	set.lock.acquire(set)
	defer set.lock.release(set)
	return change()
}

// acquire holds nothing while it waits, so a waiting set does not delay a third set.
func (l *Lock) acquire(set *Set) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for slices.ContainsFunc(l.holders, set.competesWith) {
		l.released.Wait()
	}
	l.holders = append(l.holders, set)
}

func (l *Lock) release(set *Set) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holders = slices.DeleteFunc(l.holders, func(holder *Set) bool { return holder == set })
	l.released.Broadcast()
}

// competesWith reports whether both sets can write to the same Kea server. A server counts once the set has
// read it, so listing a server's URL without valid credentials does not delay its other users.
func (set *Set) competesWith(o *Set) bool {
	theirs := o.everRead()
	if set == o {
		return true
	}
	return slices.ContainsFunc(set.everRead(), func(s *Server) bool { return slices.ContainsFunc(theirs, s.isSame) })
}

func (set *Set) everRead() []*Server {
	return slices.DeleteFunc(slices.Clone(set.All()), func(s *Server) bool { return s.currentStatus().LastRead.IsZero() })
}
