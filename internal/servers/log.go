// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// An Operation is a type of change in Kea.
type Operation string

// Operations, as the log names them.
const (
	OperationCreate Operation = "create"
	OperationUpdate Operation = "update"
	OperationDelete Operation = "delete"
	// OperationHold marks the reservation of a deleted resource for a later release.
	OperationHold Operation = "hold"
	// OperationAdopt puts the resource's ownership marker on an existing object.
	OperationAdopt Operation = "adopt"
	// OperationRestore writes an object to a server that has lost or missed it.
	OperationRestore Operation = "restore"
	// OperationRollBack reverts a change that a server refused, or whose address another device took.
	OperationRollBack Operation = "rollback"
	// OperationEndLease ends a lease of a released reservation.
	OperationEndLease Operation = "end-lease"
)

// Cause returns the cause of an operation for a generation of a resource.
func (op Operation) Cause(g audit.Generation) audit.Cause {
	switch op {
	case OperationCreate:
		return g.CauseOfCreate()
	case OperationRestore:
		return g.CauseOfRestore()
	case OperationDelete, OperationHold, OperationEndLease:
		return audit.CauseDeletion
	default:
		return g.CauseOfUpdate()
	}
}

// maxLoggedName limits a resource's name, which may come from a marker in Kea, and a list of addresses.
const maxLoggedName = 1 << 10

// A Change describes what the provider changed in Kea for one resource.
type Change struct {
	// Kind is the kind of the resource, and Resource its "namespace/name".
	Kind, Resource string
	Operation      Operation
	// Servers are the servers that accepted the change. Their order and duplicates do not matter.
	Servers []string
	// Address contains the reserved addresses, separated by commas, or the subnet's prefix.
	Address string
	// Device is set for a reservation.
	Device kea.Identifier

	Cause audit.Cause
	// Generation is the resource's metadata.generation, or 0 if the change was made without the resource.
	Generation int64
	// Differences returns the fields that changed on a server, without any user-context. LogChange requires
	// it, but calls it only for a line that is written, possibly after LogChange has returned.
	Differences func(server string) []kea.Difference
}

// LogChange logs a change if any server accepted it.
func (set *Set) LogChange(c Change) { set.logChange("Changed Kea", c) }

// LogUnconfirmedChange logs a change during which its servers became unavailable. If such a server made the
// change, a later reconcile finds nothing to write and nothing to log.
func (set *Set) LogUnconfirmedChange(c Change) { set.logChange("Kea did not confirm a change", c) }

// LogCommand logs a change that consists of one command, according to the command's error.
func (set *Set) LogCommand(c Change, err error) {
	if err == nil {
		set.LogChange(c)
	}
	if IsUnavailable(err) {
		set.LogUnconfirmedChange(c)
	}
}

// logChange summarizes restores, because a restart of Kea can cause one for every resource. A restore that
// also applies a new generation always gets its own line.
func (set *Set) logChange(msg string, c Change) {
	if len(c.Servers) == 0 {
		return
	}
	if c.Operation == OperationRestore && c.Cause == audit.CauseRestore {
		set.restores.LogLazily(fmt.Sprint(c.Kind, c.serverNames()), msg, c.auditFields)
		return
	}
	set.log.Info(msg, c.auditFields()...)
}

// Log logs a message about the server.
func (s *Server) Log(msg string, keysAndValues ...any) {
	s.set.log.Info(msg, append([]any{"server", s.Name}, keysAndValues...)...)
}

// LogUnmarkedAdoption logs an adoption that wrote nothing to Kea.
func (set *Set) LogUnmarkedAdoption(c Change) {
	set.log.Info("Adopted without an ownership marker", c.fields()...)
}

func (c Change) serverNames() []string {
	return slices.Compact(slices.Sorted(slices.Values(c.Servers)))
}

func (c Change) fields() []any {
	fields := []any{
		"kind", c.Kind,
		"resource", kea.PrintableUpTo(c.Resource, maxLoggedName),
		"operation", string(c.Operation),
		"servers", c.serverNames(),
		"address", kea.PrintableUpTo(c.Address, maxLoggedName),
	}
	switch {
	case c.Device.Type == kea.TypeHWAddress:
		fields = append(fields, "hwAddress", c.Device.Value)
	case !c.Device.IsZero():
		fields = append(fields, "identifier", c.Device.ExternalName())
	}
	if c.Generation != 0 {
		fields = append(fields, "generation", c.Generation)
	}
	return fields
}

func (c Change) auditFields() []any {
	changes, omitted := audit.Fields(c.serverNames(), c.Differences)
	fields := append(c.fields(), "cause", string(c.Cause), "changes", changes)
	if omitted > 0 {
		fields = append(fields, "omittedChanges", omitted)
	}
	return fields
}
