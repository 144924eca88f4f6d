// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// resourceLocks serializes the work in Kea for each resource. No lock is held during a request to the
// API server, which may hang. The zero value is ready for use.
type resourceLocks struct {
	// held maps the name of each locked resource to a channel that is closed when it is unlocked.
	held sync.Map
}

// lock blocks until it has locked a resource.
func (l *resourceLocks) lock(name types.NamespacedName) (unlock func()) {
	unlocked := make(chan struct{})
	for {
		holder, locked := l.held.LoadOrStore(name, unlocked)
		if !locked {
			return func() {
				l.held.Delete(name)
				close(unlocked)
			}
		}
		<-holder.(chan struct{})
	}
}
