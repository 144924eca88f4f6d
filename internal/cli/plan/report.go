// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// An Action is what the provider would do for a resource.
type Action string

// Actions of an entry.
const (
	// Create adds an object to Kea.
	Create Action = "create"
	// Adopt puts the resource's ownership marker on an existing object, and may change its fields.
	Adopt Action = "adopt"
	// Change updates an object that the resource already owns.
	Change Action = "change"
	// Delete deletes a resource that is pruned, or that its NetworkConfiguration no longer needs.
	Delete Action = "delete"
	// Blocked means that the spec cannot be applied until someone removes an obstacle.
	Blocked Action = "blocked"
	// Waiting means that the provider waits for a lease or a network, without an error.
	Waiting Action = "waiting"
	// Unknown means that the servers with the resource's subnet cannot be read.
	Unknown Action = "unknown"
	// Skipped means that the resource is paused, is being deleted, or uses other servers.
	Skipped Action = "skipped"
	// Unchanged means that the provider would write nothing.
	Unchanged Action = "unchanged"
)

// A Reference names a resource and where it comes from.
type Reference struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Source is set for a resource from a file.
	Source *manifest.Source `json:"source,omitempty"`
	// Controller names the NetworkConfiguration or NetworkNamespace that the resource belongs to.
	Controller string `json:"controller,omitempty"`
}

// String returns for example "KeaSubnet default/office in net.yaml:1 (document 1)".
func (r Reference) String() string {
	text := r.Kind + " " + r.Namespace + "/" + r.Name
	switch {
	case r.Source != nil:
		return text + " in " + kea.Printable(r.Source.String())
	case r.Controller != "":
		return text + " of " + r.Controller
	default:
		return text
	}
}

// An Entry is the prediction for one resource. Its texts are safe to print.
type Entry struct {
	Action Action `json:"action"`
	Reference

	// Object identifies the object in Kea: a prefix, or a device and its subnet.
	Object string `json:"object,omitempty"`
	// Servers are the servers that receive a write, and Changes are the fields that it changes.
	Servers []string       `json:"servers,omitempty"`
	Changes []dryrun.Field `json:"changes,omitempty"`
	// Reason and Message explain why the resource is blocked, waiting, unknown or skipped. Reason is
	// the reason of the predicted Ready condition, if there is one.
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// ConflictsWith is the planned resource that blocks this resource.
	ConflictsWith *Reference `json:"conflictsWith,omitempty"`
	// RenamedTo is the planned resource that inherits the object of this deleted resource.
	RenamedTo *Reference `json:"renamedTo,omitempty"`
	Warnings  []string   `json:"warnings,omitempty"`
}

// A Server is a Kea server that the plan is for.
type Server struct {
	Name string `json:"name"`
	// Daemon is "kea-dhcp6", or empty for kea-dhcp4. Servers of both daemons may have the same name.
	Daemon string `json:"daemon,omitempty"`
	// Error is why the server could not be read.
	Error string `json:"error,omitempty"`
}

// String returns for example "kea1" or "kea1 of kea-dhcp6".
func (s Server) String() string {
	if s.Daemon == "" {
		return s.Name
	}
	return s.Name + " of " + s.Daemon
}

// A Report is the result of a plan.
type Report struct {
	// Complete is false if a server could not be read or a resource could not be planned. The
	// provider may then make changes that the report does not list.
	Complete bool `json:"complete"`
	// Summary counts the entries by action.
	Summary map[Action]int `json:"summary"`
	Servers []Server       `json:"servers"`
	// Notes describe the assumptions and limits of the plan.
	Notes   []string `json:"notes"`
	Entries []*Entry `json:"resources"`

	// namesServers contains the kinds for which the text names the servers of each write.
	namesServers map[string]bool
}

// HasChanges reports whether the provider would write to Kea, or a resource would be blocked.
func (r *Report) HasChanges() bool {
	s := r.Summary
	return s[Create]+s[Adopt]+s[Change]+s[Delete]+s[Blocked] > 0
}
