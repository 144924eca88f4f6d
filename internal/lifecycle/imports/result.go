// SPDX-License-Identifier: Apache-2.0

package imports

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// ServersDisagree is the reason for a value that differs between the servers.
const ServersDisagree = "the servers disagree"

// A Result contains the specs of one kind, and what they lack.
type Result struct {
	Specs []Spec
	Notes []Note
}

// A Spec is the name and the spec.forProvider of a resource.
type Spec struct {
	Name        string
	ForProvider any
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
	// Caution means that the manifests are complete, but that the reader should know something.
	Caution NoteKind = "caution"
)

// String returns the note as one line that is safe to print.
func (n Note) String() string {
	return kea.Printable(fmt.Sprintf("%s: %s: %s", n.Kind, n.Subject, n.Reason), kea.MaxMessage)
}

// Note adds a note.
func (r *Result) Note(kind NoteKind, subject, reason string) {
	r.Notes = append(r.Notes, Note{Kind: kind, Subject: subject, Reason: reason})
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
