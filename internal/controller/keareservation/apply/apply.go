// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// attempts is how many plans Apply tries. A second plan may succeed after Kea refuses a step, for
// example with an update if another client has just added the host.
const attempts = 2

// maxRounds limits how many addresses Apply tries while other clients take each of them first.
const maxRounds = 8

var errContended = errors.New("cannot reserve an address yet, because other clients took each candidate at the same time: the provider tries again")

// Result describes what Apply did. It is valid even after an error.
type Result struct {
	// Adopted is true if the resource took over an existing reservation. That includes a write without
	// a response, because a later reconcile cannot tell that the marker is new.
	Adopted bool
	// Changes lists the fields that the adoption changed on each server.
	Changes []kea.Difference
	// Warnings name the values that were removed with a copy in memory.
	Warnings []string
	// Unconfirmed means that Kea may have a new address that could not be checked for a duplicate. The
	// address must not be published before a Refresh has succeeded.
	Unconfirmed bool
}

// Apply writes the desired reservation to all servers in parallel and reads it back. If something
// in Kea blocks the reservation, Apply writes nothing and returns a *servers.BlockedError. An unavailable
// server causes no error as long as another server answers; it is updated when it returns.
func Apply(ctx context.Context, set *servers.Set, desired decide.Desired) (Result, error) {
	e := newExecutor(set, desired)
	warnings, err := e.reserve(ctx)
	e.logApplied()
	steps := slices.Concat(e.accepted.steps, e.accepted.unanswered)
	result := Result{Adopted: e.operation(steps) == servers.OperationAdopt, Warnings: warnings, Unconfirmed: e.unconfirmed}
	if result.Adopted {
		for _, s := range set.All() {
			if before, after := decide.NetChange(steps, s.Name); after != nil {
				result.Changes = append(result.Changes, decide.FieldDifferences(before, *after, desired)...)
			}
		}
	}
	return result, err
}

// reserve writes the reservation. It starts over if another client takes an allocated address first,
// or if a tentative address has to be withdrawn.
func (e *executor) reserve(ctx context.Context) (warnings []string, _ error) {
	released, err := e.releaseEarly(ctx)
	if err != nil {
		return nil, err
	}
	if run := e.set.DryRun; run != nil {
		return e.simulate(&run.Write)
	}
	for range maxRounds {
		if err := e.allocate(ctx); err != nil {
			return nil, err
		}
		plan, err := e.write(ctx)
		if released && plan.State == decide.AwaitingLease && len(plan.Steps) == 0 {
			return nil, nil // The release was all that the device needed.
		}
		if plan.Withdraws() {
			if err != nil {
				return nil, err // Another round would fail in the same way.
			}
			e.logApplied()
			e.accepted.startOver() // The resource's net change is what follows.
			continue
		}
		if plan.State == decide.AddressConflict && plan.Address() == e.desired.Offer.Address {
			continue
		}
		read, failed := e.confirm(ctx)
		e.unconfirmed = failed != nil
		if failed == nil && read && e.currentPlan().Withdraws() {
			continue // The address is contested, and the next round withdraws it.
		}
		return plan.Warnings, cmp.Or(err, failed)
	}
	return nil, errContended
}

// write plans and executes the steps, and returns the last plan. If its steps failed, the plan contains
// only those steps.
func (e *executor) write(ctx context.Context) (_ decide.Plan, err error) {
	var steps []decide.Step
	for attempt := range attempts {
		trustsKea := attempt == 0
		plan, failed := e.plan(ctx, trustsKea)
		if failed != nil {
			return decide.Plan{}, cmp.Or(err, failed) // The first error is more informative.
		}
		if len(plan.Steps) == 0 {
			return plan, blocked(plan)
		}
		steps = plan.Steps
		if err = e.execute(ctx, steps); err == nil {
			return plan, nil
		}
		// A server that does not answer is left out of the next plan.
		if !isRefusal(err) && !servers.IsUnavailable(err) {
			break
		}
	}
	return decide.Plan{Steps: steps}, err
}

// blocked returns why a plan has no steps; nil if none are needed.
func blocked(p decide.Plan) error {
	if !decide.InfoOf(p.State).Blocked {
		return nil
	}
	return &servers.BlockedError{State: string(p.State), Message: kea.Printable(p.Message)}
}

// isRefusal reports whether Kea refused a command, rather than not answering it.
func isRefusal(err error) bool {
	if _, isBlocked := errors.AsType[*servers.BlockedError](err); isBlocked {
		return false
	}
	_, rejected := errors.AsType[*kea.RejectedError](err)
	return rejected || errors.Is(err, kea.ErrNotFound)
}

// execute runs the steps of a plan, in order on each server and on all servers in parallel. An
// error on one server does not stop the others.
func (e *executor) execute(ctx context.Context, steps []decide.Step) error {
	own := map[string][]decide.Step{}
	for _, step := range steps {
		own[step.Server] = append(own[step.Server], step)
	}
	involved := slices.DeleteFunc(slices.Clone(e.set.All()), func(s *servers.Server) bool { return len(own[s.Name]) == 0 })
	results := servers.EachForWrite(involved, func(s *servers.Server, before []error) error {
		if err := errors.Join(before...); err != nil && e.set.IsShared() {
			// A copy in a server's memory must not be removed before the database has the
			// reservation.
			return err
		}
		afterOthers := len(before) > 0
		return server{s, e}.executeAll(ctx, own[s.Name], afterOthers)
	})
	return servers.Outcome(results, e.topic())
}

// executeAll runs the steps of one server in order. afterOthers means that another server, which may use
// the same database, has already run its steps.
func (s server) executeAll(ctx context.Context, steps []decide.Step, afterOthers bool) error {
	for _, step := range steps {
		if afterOthers && step.Store.Place == kea.TargetDatabase && s.hasAlready(ctx, step) {
			continue
		}
		if err := s.take(ctx, step); err != nil {
			return err
		}
	}
	return nil
}

// hasAlready reports whether the database already contains the result of a step, because another
// server has just written it.
func (s server) hasAlready(ctx context.Context, step decide.Step) bool {
	got, err := s.FetchHost(ctx, step.Store, keyOf(step.Want))
	if err != nil || got == nil {
		return false
	}
	if step.Action == decide.Remove || !decide.Same(step.Want, *got) {
		return false
	}
	s.Notify(s.mirror.PutHost(step.Store, keyOf(step.Want), got, ""))
	s.SetDatabaseShared()
	return true
}
