// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const (
	closedClass = kea.ClosedClass
	// openClassesKey is the list in the marker that stores the client classes of a closed subnet.
	openClassesKey = "open-client-classes"
)

// IsClosed reports whether a subnet was closed with Closed.
func IsClosed(s kea.SubnetConfig) bool { return slices.Contains(s.ClientClasses, closedClass) }

// Closed returns a form of a subnet that serves no client (contract suite, ClosedSubnet). The marker
// stores the original client classes, so that they survive an interruption of the provider.
func Closed(s kea.SubnetConfig, owner ownership.Owner) kea.SubnetConfig {
	out := Reopened(s).Clone()
	marked := ownership.WithMark(out.UserContext, owner, ownership.ManagedIn(out.UserContext))
	out.UserContext = ownership.WithList(marked, openClassesKey, out.ClientClasses)
	out.ClientClasses = []string{closedClass}
	return out
}

// Reopened undoes Closed. It returns any other subnet unchanged.
func Reopened(s kea.SubnetConfig) kea.SubnetConfig {
	if IsClosed(s) {
		s.ClientClasses = ownership.ListIn(s.UserContext, openClassesKey)
		s.UserContext = ownership.WithList(s.UserContext, openClassesKey, nil)
	}
	return s
}

// openTogether orders the steps for load-balancing peers. A peer serves a subnet as soon as it has
// it, but its partner rejects leases from a subnet that it lacks. The additions therefore come
// first, and every peer but the last gets the subnet closed until the last peer has it too.
func openTogether(steps []Step, owner ownership.Owner) []Step {
	var adds, updates []Step
	for _, step := range steps {
		if step.Old == nil {
			adds = append(adds, step)
		} else {
			updates = append(updates, step)
		}
	}
	for i := range max(0, len(adds)-1) {
		open := adds[i]
		closed := Closed(open.Want, owner)
		adds[i].Want = closed
		open.Old = &closed
		open.From = open.To
		updates = append(updates, open)
	}
	return append(adds, updates...)
}
