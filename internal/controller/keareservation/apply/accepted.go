// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"
	"sync"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// acceptedSteps collects the steps that changed Kea during one call of Apply or Delete.
type acceptedSteps struct {
	mu    sync.Mutex // guards the fields below while the servers are written in parallel
	steps []decide.Step
	// unanswered contains the steps that may have changed Kea, although Kea did not confirm them.
	unanswered []decide.Step
	// failed contains what failed steps changed in Kea, and rollbacks the writes that reverted such changes.
	failed, rollbacks []decide.Step
}

// unconfirmed returns the unanswered steps, except those whose write succeeded before their read-back failed.
func (a *acceptedSteps) unconfirmed() []decide.Step {
	return slices.DeleteFunc(slices.Clone(a.unanswered), func(step decide.Step) bool {
		return slices.ContainsFunc(a.steps, func(accepted decide.Step) bool {
			return accepted.Server == step.Server && accepted.Store == step.Store && accepted.Action == step.Action
		})
	})
}

// startOver forgets the steps that were taken, but not that a step may have set the ownership marker.
func (a *acceptedSteps) startOver() {
	a.steps = nil
	a.failed = nil
	a.rollbacks = nil
}

// accept records that the server carried out a step. Recording a step twice is harmless.
func (s server) accept(step decide.Step) {
	if overridesFile(step) {
		s.MarkFileOverridden()
	}
	s.note(&s.accepted.steps, step)
}

// replacedBy returns the reservation that a step updates or removes, or nil.
func replacedBy(step decide.Step) *kea.Reservation {
	if step.Action == decide.Remove {
		return &step.Want
	}
	return step.Old
}

// overridesFile reports whether a step replaces a reservation that probably comes from Kea's configuration file.
func overridesFile(step decide.Step) bool {
	replaced := replacedBy(step)
	_, marked := ownership.OwnerOf(replaced)
	return step.Store.Place == kea.TargetMemory && replaced != nil && !marked
}

// noteUnanswered records a step during which the server became unavailable.
func (s server) noteUnanswered(step decide.Step) { s.note(&s.accepted.unanswered, step) }

// noteFailed records a change in Kea that a failed step made.
func (s server) noteFailed(step decide.Step) { s.note(&s.accepted.failed, step) }

// noteRollback records a write that reverted a failed step.
func (s server) noteRollback(step decide.Step) { s.note(&s.accepted.rollbacks, step) }

func (s server) note(list *[]decide.Step, step decide.Step) {
	s.accepted.mu.Lock()
	defer s.accepted.mu.Unlock()
	step.Server = s.Name
	*list = append(*list, step)
}

// removalOf returns the step that removes a reservation from a store.
func removalOf(at kea.Store, r kea.Reservation) decide.Step {
	return decide.Step{Store: at, Action: decide.Remove, Want: r}
}

// operation classifies steps of Apply.
func (e *executor) operation(steps []decide.Step) servers.Operation {
	op := servers.OperationCreate
	if e.desired.Past.Managed || e.desired.Past.Accepted != nil || e.desired.Past.LastObserved != nil {
		op = servers.OperationRestore
	}
	for _, step := range steps {
		replaced := replacedBy(step) // A removal moves the reservation to another store or subnet ID.
		owner, marked := ownership.OwnerOf(replaced)
		switch {
		case replaced == nil:
		case owner == e.owner:
			op = servers.OperationUpdate
		case !marked && e.desired.Past.Accepted != nil && step.Store.Place == kea.TargetMemory:
			// Kea reloaded an adopted reservation from its configuration file, which has no marker.
		default:
			return servers.OperationAdopt
		}
	}
	return op
}
