// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// logApplied logs the steps of Apply.
func (e *executor) logApplied() {
	steps := slices.Concat(e.accepted.steps, e.accepted.failed, e.accepted.unanswered)
	e.logChange(e.operation(slices.DeleteFunc(steps, isWithdrawal)))
}

func isWithdrawal(step decide.Step) bool { return step.Withdraw }

// logChange logs the recorded steps: one line for the change, one for the servers that did not confirm
// it, and one for its rollback.
func (e *executor) logChange(op servers.Operation) {
	written := e.accepted.steps
	rollbacks := e.accepted.rollbacks
	if len(e.accepted.failed) > 0 {
		written = slices.Concat(e.accepted.failed, written)
	}
	if i := slices.IndexFunc(written, isWithdrawal); i >= 0 {
		rollbacks = slices.Concat(rollbacks, written[i:])
		written = written[:i]
	}
	if len(written) > 0 {
		e.set.LogChange(e.changeOf(op, e.cause(op, written), written))
	}
	if unconfirmed := e.accepted.unconfirmed(); len(unconfirmed) > 0 {
		e.set.LogUnconfirmedChange(e.changeOf(op, e.cause(op, unconfirmed), unconfirmed))
	}
	if len(rollbacks) > 0 {
		e.set.LogChange(e.changeOf(servers.OperationRollBack, e.cause(op, written), rollbacks))
	}
}

// cause returns why the steps of an operation were taken.
func (e *executor) cause(op servers.Operation, steps []decide.Step) audit.Cause {
	generation := e.desired.Generation
	if op == servers.OperationDelete || op == servers.OperationHold {
		return op.Cause(generation)
	}
	if slices.ContainsFunc(steps, func(step decide.Step) bool { return step.Restore }) {
		return audit.CauseRestore // The steps write the last good reservation instead of the spec.
	}
	if generation.Progress == audit.AwaitingLease && slices.ContainsFunc(steps, addsFirstAddress) {
		return audit.CauseLease
	}
	return op.Cause(generation)
}

func addsFirstAddress(step decide.Step) bool {
	replaced := replacedBy(step)
	hadAddress := replaced != nil && replaced.IPAddress.IsValid()
	return step.Want.IPAddress.IsValid() && !hadAddress
}

// changeOf describes steps for the log.
func (e *executor) changeOf(op servers.Operation, cause audit.Cause, steps []decide.Step) servers.Change {
	var names []string
	var host kea.Reservation
	for i, step := range steps {
		names = append(names, step.Server)
		switch {
		case op == servers.OperationDelete && step.Old != nil:
			host = *step.Old // The log names the addresses that were freed.
		case i == 0 || step.Action != decide.Remove:
			host = step.Want
		}
	}
	c := e.set.ChangeOf(op, e.desired.Resource, host, names...)
	c.Cause = cause
	c.Generation = e.desired.Generation.Number
	c.Differences = func(server string) []kea.Difference { return e.differences(steps, server) }
	return c
}

// differences returns the fields that steps changed on a server.
func (e *executor) differences(steps []decide.Step, server string) (out []kea.Difference) {
	store := kea.Difference{Field: "store"}
	for _, step := range steps {
		if step.Server != server {
			continue
		}
		place := audit.Place(step.Store, step.Want.SubnetID)
		switch step.Action {
		case decide.Add:
			store.Want = place
		case decide.Remove:
			store.Observed = place
		case decide.Update:
		}
	}
	if store.Observed != store.Want {
		out = append(out, store)
	}
	before, after := decide.NetChange(steps, server)
	if after == nil {
		after = &kea.Reservation{}
	}
	if before != nil {
		out = append(out, audit.Takeover(before.UserContext, after.UserContext)...)
	}
	return append(out, decide.FieldDifferences(before, *after, e.desired)...)
}

// endedLease describes the end of a lease for the log.
func (s server) endedLease(l kea.Lease) servers.Change {
	expiry := kea.Difference{Field: "expire", Observed: "never"}
	if at, expires := l.Expires(); expires {
		expiry.Observed = at.UTC().Format(time.RFC3339)
	}
	leased := kea.Reservation{Identifier: s.desired.Device, IPAddress: l.IPAddress}
	c := s.set.ChangeOf(servers.OperationEndLease, s.desired.Resource, leased, s.Name)
	c.Cause = audit.CauseDeletion
	c.Generation = s.desired.Generation.Number
	c.Differences = func(string) []kea.Difference { return []kea.Difference{expiry} }
	return c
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
		c := set.ChangeOf(servers.OperationAdopt, desired.Resource, host, names...)
		c.Generation = desired.Generation.Number
		set.LogUnmarkedAdoption(c)
	}
	return len(names) > 0
}
