// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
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
	// OperationRollBack reverts a change that another server refused.
	OperationRollBack Operation = "rollback"
)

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
}

// LogChange logs a change if any server accepted it. Restores are summarized, because a restart of
// Kea can cause one for every resource.
func (set *Set) LogChange(c Change) {
	const msg = "Changed Kea"
	if len(c.Servers) == 0 {
		return
	}
	if c.Operation == OperationRestore {
		set.restores.Log(fmt.Sprint(c.Kind, c.serverNames()), msg, c.fields()...)
		return
	}
	set.log.Info(msg, c.fields()...)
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
	fields := []any{"kind", c.Kind, "resource", c.Resource, "operation", string(c.Operation), "servers", c.serverNames(), "address", c.Address}
	switch {
	case c.Device.Type == kea.TypeHWAddress:
		fields = append(fields, "hwAddress", c.Device.Value)
	case !c.Device.IsZero():
		fields = append(fields, "identifier", c.Device.ExternalName())
	}
	return fields
}
