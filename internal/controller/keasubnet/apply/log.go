// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"net/netip"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// logChange logs a change of the subnet on the named servers.
func (e *executor) logChange(op servers.Operation, names []string) {
	e.set.LogChange(changeOf(op, e.desired.Resource, e.desired.Prefix, names...))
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
	var names []string
	for _, on := range p.Servers {
		if on.Unmarked {
			names = append(names, on.Name)
		}
	}
	if len(names) > 0 {
		set.LogUnmarkedAdoption(changeOf(servers.OperationAdopt, desired.Resource, desired.Prefix, names...))
	}
	return len(names) > 0
}

// changeOf describes a change of a subnet for the log.
func changeOf(op servers.Operation, resource string, prefix netip.Prefix, names ...string) servers.Change {
	return servers.Change{Kind: decide.KindOf(prefix), Resource: resource, Operation: op, Servers: names, Address: prefix.String()}
}
