// SPDX-License-Identifier: Apache-2.0

package ownership

import "slices"

// History distinguishes the fields that a resource has set from those that a predecessor has set. A
// field that is removed from a spec reverts to Kea's default, but a field that was never in the
// spec must keep its value: resetting it could remove the pools of a serving network.
//
// The marker alone is not enough, because a resource that is recreated after a rebuild or a deletion
// has its predecessor's name. The zero value is the history of a resource that wrote its marker itself.
type History struct {
	// New means that the resource has neither observed nor written its object, so no marker is its own work.
	New bool
	// Retained lists the fields that a predecessor of the same name managed and the resource never has.
	// The list outlives the predecessor's marker, which can return with a server that was down.
	Retained []string
}

// Managed returns the fields in a marker that the resource itself has set.
func (h History) Managed(userContext map[string]any, me Owner) []string {
	if h.New {
		return nil
	}
	return slices.DeleteFunc(managedUnderName(userContext, me), func(name string) bool { return slices.Contains(h.Retained, name) })
}

// Observing returns the history after the resource has seen a copy of its object.
func (h History) Observing(userContext map[string]any, me Owner) History {
	if h.New {
		h.Retained = slices.Concat(h.Retained, managedUnderName(userContext, me))
	}
	return h
}

// RetainedBeside returns the sorted fields that are still retained while the spec manages the given
// fields, or nil if there are none.
func (h History) RetainedBeside(manages []string) (out []string) {
	for _, name := range h.Retained {
		if !slices.Contains(manages, name) {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// managedUnderName returns ManagedIn if the marker has the resource's name, in any cluster.
func managedUnderName(userContext map[string]any, me Owner) []string {
	if marked, _ := MarkOf(userContext); marked.Resource != me.Resource {
		return nil
	}
	return ManagedIn(userContext)
}
