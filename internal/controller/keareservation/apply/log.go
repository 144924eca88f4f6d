// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"strings"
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
}

// accept records that the server carried out a step. Recording a step twice is harmless.
func (s server) accept(step decide.Step) {
	if overridesFile(step) {
		s.MarkFileOverridden()
	}
	s.accepted.mu.Lock()
	defer s.accepted.mu.Unlock()
	step.Server = s.Name
	s.accepted.steps = append(s.accepted.steps, step)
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
func (s server) noteUnanswered(step decide.Step) {
	s.accepted.mu.Lock()
	defer s.accepted.mu.Unlock()
	s.accepted.unanswered = append(s.accepted.unanswered, step)
}

// logChange logs the accepted steps in one line.
func (e *executor) logChange(op servers.Operation) {
	var names []string
	var host kea.Reservation
	for i, step := range e.accepted.steps {
		names = append(names, step.Server)
		if i == 0 || step.Action != decide.Remove {
			host = step.Want
		}
	}
	e.set.LogChange(changeOf(e.set, op, e.desired.Resource, host, names...))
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

// LogUnmarkedAdoption reports whether deleting a Ready resource would delete a reservation that has
// no ownership marker, and logs the adoption if so. It sends no command.
func LogUnmarkedAdoption(set *servers.Set, desired decide.Desired) bool {
	e := newExecutor(set, desired)
	var names []string
	var host kea.Reservation
	const ownsUnmarked = true
	for _, s := range set.All() {
		for _, c := range decide.Remains(server{s, e}.copies(), e.owner, desired.Grant, ownsUnmarked) {
			if _, marked := ownership.OwnerOf(&c.Host); !marked {
				names = append(names, s.Name)
				host = c.Host
			}
		}
	}
	if len(names) > 0 {
		set.LogUnmarkedAdoption(changeOf(set, servers.OperationAdopt, desired.Resource, host, names...))
	}
	return len(names) > 0
}

// changeOf describes a change of a reservation for the log.
func changeOf(set *servers.Set, op servers.Operation, resource string, r kea.Reservation, names ...string) servers.Change {
	var addresses []string
	for _, a := range r.Addresses() {
		addresses = append(addresses, a.String())
	}
	return servers.Change{
		Kind:      decide.NamesOf(set.Family()).Kind,
		Resource:  resource,
		Operation: op,
		Servers:   names,
		Address:   strings.Join(addresses, ","),
		Device:    r.Identifier,
	}
}
