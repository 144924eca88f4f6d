// SPDX-License-Identifier: Apache-2.0

package imports

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// ServersDisagree is the reason for a value that differs between the servers.
const ServersDisagree = "the servers disagree"

// MissingOn returns the reason for skipping an object that a server lacks.
func MissingOn(server string) error {
	return fmt.Errorf("%s: server %s does not have it, and the provider would create it there: "+
		"to copy another server's objects there and replace the pools, import with only that server's URL", ServersDisagree, server)
}

// A Result contains the specs of one kind, and what they lack.
type Result struct {
	Specs []Spec
	Notes []Note
	// Managed counts the objects that are skipped because resources manage them. They have no notes.
	Managed int
	// Dependencies contains the names of the things in Kea that the specs depend on and do not contain.
	Dependencies Dependencies
}

// A DependencyType is a group of dependencies in the summary of an import.
type DependencyType string

// Types of dependency.
const (
	InheritedOptions  DependencyType = "inherited options"
	Settings          DependencyType = "settings"
	SharedNetworks    DependencyType = "shared networks"
	ClientClasses     DependencyType = "client classes"
	OptionDefinitions DependencyType = "option definitions"
	UserContexts      DependencyType = "user-context"
	HookLibraries     DependencyType = "hook libraries"
)

// Dependencies contains a set of names for each type.
type Dependencies map[DependencyType]map[string]bool

// Depend adds a dependency.
func (r *Result) Depend(t DependencyType, name string) {
	if r.Dependencies == nil {
		r.Dependencies = Dependencies{}
	}
	if r.Dependencies[t] == nil {
		r.Dependencies[t] = map[string]bool{}
	}
	r.Dependencies[t][name] = true
}

// DependOnContext adds a dependency if a user-context has entries other than the ownership marker and those that
// the spec contains.
func (r *Result) DependOnContext(subject string, userContext map[string]any, inSpec ...string) {
	for name := range userContext {
		if name != kea.MarkerKey && !slices.Contains(inSpec, name) {
			r.Depend(UserContexts, subject+" ("+name+")")
		}
	}
}

// Merge appends another result.
func (r *Result) Merge(other Result) {
	r.Specs = append(r.Specs, other.Specs...)
	r.Notes = append(r.Notes, other.Notes...)
	r.Managed += other.Managed
	for t, names := range other.Dependencies {
		for name := range names {
			r.Depend(t, name)
		}
	}
}

// A Problem is something that the conditions of a resource would report about an object in Kea.
type Problem struct {
	// Subject and Message can contain text from Kea.
	Subject, Message string
	// Harmful means that clients are affected.
	Harmful bool
}

// A Spec is the name and the spec.forProvider of a resource.
type Spec struct {
	Name        string
	ForProvider any
	// ExternalName names the existing object. It is empty for an object that Kea does not have yet.
	ExternalName string
	// Owner is the resource that manages the object, or the zero value. Its name replaces Name.
	Owner ownership.Owner
	// InMemory means that a server has the object in its memory, and so perhaps in its configuration file.
	InMemory bool
}

// A Note reports something in Kea that the manifests do not contain.
type Note struct {
	Kind NoteKind
	// Subject and Reason can contain text from Kea. String makes them printable.
	Subject, Reason string
}

// NoteKind is the first word of a printed Note.
type NoteKind string

// Kinds of notes.
const (
	// Skipped means that an object has no manifest.
	Skipped NoteKind = "skipped"
	// Omitted means that a manifest lacks a setting, which the provider then keeps in Kea.
	Omitted NoteKind = "omitted"
	// Depends means that another Kea needs more than the manifests to serve clients in the same way.
	Depends NoteKind = "depends on"
	// Caution means that the manifests are complete, but that the reader should know something.
	Caution NoteKind = "caution"
)

// String returns the note as one line that is safe to print.
func (n Note) String() string {
	return kea.Printable(fmt.Sprintf("%s: %s: %s", n.Kind, n.Subject, n.Reason))
}

// Note adds a note.
func (r *Result) Note(kind NoteKind, subject, reason string) {
	r.Notes = append(r.Notes, Note{Kind: kind, Subject: subject, Reason: reason})
}

// Skip records why an object has no spec.
func (r *Result) Skip(subject string, reason error) {
	if errors.Is(reason, errManaged) {
		r.Managed++
		return
	}
	r.Note(Skipped, subject, reason.Error())
}

// NoteOmissions adds a note for each setting that the spec of an object omits.
func (r *Result) NoteOmissions(subject string, omitted []Omission) {
	for _, o := range omitted {
		r.Note(Omitted, o.Setting+" of "+subject, o.Reason)
	}
}

// NoteUnmarkable warns about a managed object with an option that Kea does not return.
func (r *Result) NoteUnmarkable(from *Source, subject string, options []kea.OptionData) {
	if i := slices.IndexFunc(options, kea.OptionData.Opaque); i >= 0 && from.Manage {
		r.Note(Caution, subject, "it gets no ownership marker, because the write would erase "+kea.OptionName(options[i])+
			"; deleting the resource still deletes the object and that option, which no manifest contains")
	}
}

// PrefixInName returns a prefix for the name of a resource, such as 10-20-0-0-24.
func PrefixInName(p netip.Prefix) string { return separators.Replace(p.Masked().String()) }

var separators = strings.NewReplacer("::/", "-", ".", "-", ":", "-", "/", "-")
