// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// resourceLocks has a lock for each resource. The zero value is ready for use.
type resourceLocks struct {
	mu sync.Mutex // guards held
	// held maps each locked resource to a channel that unlock closes.
	held map[types.NamespacedName]chan struct{}
}

// tryLock locks a resource and returns nil, or returns a channel that is closed when the resource is unlocked.
func (l *resourceLocks) tryLock(name types.NamespacedName) (unlocked <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if holder, locked := l.held[name]; locked {
		return holder
	}
	if l.held == nil {
		l.held = map[types.NamespacedName]chan struct{}{}
	}
	l.held[name] = make(chan struct{})
	return nil
}

func (l *resourceLocks) lock(name types.NamespacedName) {
	for unlocked := l.tryLock(name); unlocked != nil; unlocked = l.tryLock(name) {
		<-unlocked
	}
}

func (l *resourceLocks) unlock(name types.NamespacedName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.held[name])
	delete(l.held, name)
}
