// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"net/netip"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// A write is a change of a subnet on one server. before is nil for an added subnet, and after for a deleted one.
type write struct {
	server        string
	before, after *managedSubnet
}

// writeOf returns the write that a step makes.
func writeOf(step decide.Step) write {
	w := write{server: step.Server, after: &managedSubnet{Config: step.Want, SharedNetwork: step.To}}
	if step.Old != nil {
		w.before = &managedSubnet{Config: *step.Old, SharedNetwork: step.From}
	}
	return w
}

// A journal records the writes of one plan for the log, in order.
type journal struct {
	// written includes the completed part of a step that failed.
	written []write
	// unconfirmed contains the write during which a server became unavailable.
	unconfirmed []write
	rollbacks   []write
}

// note records a write according to its result.
func (j *journal) note(w write, err error) {
	if err == nil {
		j.written = append(j.written, w)
	}
	if servers.IsUnavailable(err) {
		j.unconfirmed = append(j.unconfirmed, w)
	}
}

// noteRollback records that a step was reverted, unless nothing was written to the step's server.
func (j *journal) noteRollback(step decide.Step) {
	if net, found := netWrite(j.written, step.Server); found {
		j.rollbacks = append(j.rollbacks, write{server: step.Server, before: net.after, after: writeOf(step).before})
	}
}

// netWrite combines the writes of one server.
func netWrite(writes []write, server string) (net write, found bool) {
	for _, w := range writes {
		switch {
		case w.server != server:
		case found:
			net.after = w.after
		default:
			net = w
			found = true
		}
	}
	return net, found
}

// logJournal logs and empties the journal.
func (e *executor) logJournal(op servers.Operation, cause audit.Cause) {
	describe := func(op servers.Operation, writes []write) servers.Change {
		c := changeOf(op, e.desired.Resource, e.desired.Prefix, writes...)
		c.Cause = cause
		c.Generation = e.desired.Generation.Number
		return c
	}
	e.set.LogChange(describe(op, e.journal.written))
	e.set.LogUnconfirmedChange(describe(op, e.journal.unconfirmed))
	e.set.LogChange(describe(servers.OperationRollBack, e.journal.rollbacks))
	e.journal = journal{}
}

// cause returns why the steps of a plan are taken.
func (e *executor) cause(op servers.Operation, p decide.Plan) audit.Cause {
	if op == servers.OperationRestore && blocked(p) != nil {
		return audit.CauseRestore // The steps write the last observed subnet instead of the spec.
	}
	return op.Cause(e.desired.Generation)
}

// operation classifies steps that have not been taken yet.
func (e *executor) operation(steps []decide.Step) servers.Operation {
	op := servers.OperationUpdate
	for _, step := range steps {
		if step.Old == nil {
			op = servers.OperationCreate
			if e.desired.Past.HadSubnet() {
				op = servers.OperationRestore
			}
			continue
		}
		owner, marked := ownership.MarkOf(step.Old.UserContext)
		switch {
		case owner == e.owner:
		case !marked && e.wasOwned(step):
			// Kea reloaded an adopted subnet from its configuration file, which has no marker.
			op = servers.OperationRestore
		default:
			return servers.OperationAdopt
		}
	}
	return op
}

// wasOwned reports whether the step's server is known to have had the subnet with the resource's
// ownership marker.
func (e *executor) wasOwned(step decide.Step) bool {
	s := e.server(step.Server)
	if s == nil {
		return false
	}
	kept, ok := keptSubnet(s, step.Want.ID)
	owner, _ := ownership.MarkOf(kept.Config.UserContext)
	return ok && owner == e.owner
}

// LogUnmarkedAdoption reports whether a server has the subnet of a plan without an ownership marker,
// and logs the adoption if so.
func LogUnmarkedAdoption(set *servers.Set, desired decide.Desired, p decide.Plan) bool {
	c := changeOf(servers.OperationAdopt, desired.Resource, desired.Prefix)
	c.Generation = desired.Generation.Number
	for _, on := range p.Servers {
		if on.Unmarked {
			c.Servers = append(c.Servers, on.Name)
		}
	}
	if len(c.Servers) > 0 {
		set.LogUnmarkedAdoption(c)
	}
	return len(c.Servers) > 0
}

// restoreOf describes the restore of a subnet without its resource for the log.
func restoreOf(s *servers.Server, m managedSubnet) servers.Change {
	owner, _ := ownership.MarkOf(m.Config.UserContext)
	return changeOf(servers.OperationRestore, owner.Resource, m.Config.Prefix.Masked(), write{server: s.Name, after: &m})
}

// changeOf describes writes for the log, as if they were made without the resource.
func changeOf(op servers.Operation, resource string, prefix netip.Prefix, writes ...write) servers.Change {
	c := servers.Change{
		Kind:      decide.KindOf(prefix),
		Resource:  resource,
		Operation: op,
		Address:   prefix.String(),
		Cause:     op.Cause(audit.Generation{}),
		Differences: func(server string) []kea.Difference {
			net, _ := netWrite(writes, server)
			return net.differences()
		},
	}
	for _, w := range writes {
		c.Servers = append(c.Servers, w.server)
	}
	return c
}
