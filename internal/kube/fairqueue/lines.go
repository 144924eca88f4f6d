// SPDX-License-Identifier: Apache-2.0

package fairqueue

import (
	"container/list"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// A line is a node in the tree of the requests that are due. Below the root, the levels are the backends, the
// priorities, the namespaces and the names. The members of a line take turns.
type line struct {
	name    string
	parent  *line
	place   *list.Element // in parent.members
	members list.List
	byName  map[string]*line
}

// join returns the line at a path. Lines that do not exist yet are added at the back.
func (l *line) join(path ...string) *line {
	for _, name := range path {
		if l.byName == nil {
			l.byName = map[string]*line{}
		}
		if l.byName[name] == nil {
			member := &line{name: name, parent: l}
			l.byName[name] = member
			member.place = l.members.PushBack(member)
		}
		l = l.byName[name]
	}
	return l
}

// leave removes a leaf, and the lines that become empty.
func (l *line) leave() {
	for ; l.parent != nil && l.members.Len() == 0; l = l.parent {
		l.parent.members.Remove(l.place)
		delete(l.parent.byName, l.name)
	}
}

// lines implements workqueue.Queue.
type lines struct {
	root line
	// entries contains the requests that are due or delayed.
	entries map[reconcile.Request]*entry
	length  int
}

// Push implements workqueue.Queue.
func (l *lines) Push(req reconcile.Request) {
	l.length++
	l.Touch(req)
}

// Touch implements workqueue.Queue. A request keeps its place unless its priority or backend has changed.
func (l *lines) Touch(req reconcile.Request) {
	e := l.entries[req]
	before := e.leaf
	e.leaf = l.root.join(e.backend, strconv.Itoa(e.priority), req.Namespace, req.Name)
	if before != nil && before != e.leaf {
		before.leave()
	}
}

// Len implements workqueue.Queue.
func (l *lines) Len() int { return l.length }

// advance moves the first backend that may start a request to the front, and reports whether there is one.
func (l *lines) advance(mayStart func(backend string) bool) bool {
	for place := l.root.members.Front(); place != nil; place = place.Next() {
		if mayStart(place.Value.(*line).name) {
			l.root.members.MoveToFront(place)
			return true
		}
	}
	return false
}

// Pop implements workqueue.Queue.
func (l *lines) Pop() (req reconcile.Request) {
	at := &l.root
	for at.members.Len() > 0 {
		at = at.members.Front().Value.(*line)
		at.parent.members.MoveToBack(at.place)
	}
	at.leave()
	l.length--
	req.Namespace = at.parent.name
	req.Name = at.name
	return req
}
