// SPDX-License-Identifier: Apache-2.0

package audit

// A Cause is the reason for a change in Kea.
type Cause string

// Causes, as the log names them.
const (
	// CauseSpec applies a generation that is new, or that was blocked until now.
	CauseSpec Cause = "spec"
	// CauseLease reserves the address of the lease that a resource waited for.
	CauseLease Cause = "lease"
	// CauseDrift corrects a server that differs from a generation that was already applied.
	CauseDrift Cause = "drift"
	// CauseRestore writes an object that a server has lost.
	CauseRestore Cause = "restore"
	// CauseDeletion follows from the deletion of a resource, possibly after a hold.
	CauseDeletion Cause = "deletion"
)

// A Generation is a resource's metadata.generation at the start of a reconcile. A late-initialized address
// increments the generation afterwards, so Number is the generation that the user wrote. The zero value
// stands for a change without a resource.
type Generation struct {
	Number   int64
	Progress Progress
}

// Progress is how far earlier reconciles got with a generation.
type Progress int

// Values of Progress.
const (
	// Applied means that a reconcile has applied the generation to the available servers.
	Applied Progress = iota
	// New means that no reconcile has applied the generation, or that spec.access has refused it.
	New
	// Blocked means that the last reconcile found an obstacle.
	Blocked
	// AwaitingLease means that the generation is applied, except for an address that a lease must supply.
	AwaitingLease
)

// CauseOfUpdate returns the cause of a write to an object that Kea has.
func (g Generation) CauseOfUpdate() Cause {
	if g.Progress == New || g.Progress == Blocked {
		return CauseSpec
	}
	return CauseDrift
}

// CauseOfCreate returns the cause of adding an object of which the resource has no record.
func (g Generation) CauseOfCreate() Cause {
	if g.Progress == New || g.Progress == Blocked {
		return CauseSpec
	}
	return CauseRestore
}

// CauseOfRestore returns the cause of writing the spec to a server that has lost the object. A blocked
// generation counts as applied, because the loss of a subnet blocks all its reservations.
func (g Generation) CauseOfRestore() Cause {
	if g.Progress == New {
		return CauseSpec
	}
	return CauseRestore
}
