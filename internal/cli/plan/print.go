// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/cli/terminal"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A format describes how the entries with one action are printed.
type format struct {
	action          Action
	symbol, summary string
	style           terminal.Style
}

// formats describes the actions, in the order of the summary.
var formats = []format{
	{Create, "+", "to create", terminal.Good},
	{Adopt, ">", "to adopt", terminal.Good},
	{Change, "~", "to change", terminal.Warning},
	{Delete, "-", "to delete", terminal.Problem},
	{Blocked, "!", "blocked", terminal.Problem},
	{Unknown, "?", "unknown", terminal.Problem},
	{Waiting, ".", "waiting", terminal.Plain},
	{Skipped, " ", "skipped", terminal.Plain},
	{Unchanged, "=", "unchanged", terminal.Plain},
}

// detailIndent precedes the lines below an entry's heading.
const detailIndent = "    "

// PrintOptions select the entries that Print lists.
type PrintOptions struct {
	// ShowAdoptions also lists the plain adoptions, instead of counting them.
	ShowAdoptions bool
}

// Print writes the report for people, without its notes. It omits the unchanged resources that have
// no warning.
func (r *Report) Print(to io.Writer, o PrintOptions) error {
	w := terminal.NewWriter(to)
	adoptions := map[string]countsByKind{} // by their effect
	isAnyRead := slices.ContainsFunc(r.Servers, func(s Server) bool { return s.Error == "" })
	for _, e := range r.Entries {
		effect, isPlain := e.plainAdoption()
		switch {
		case e.Action == Unchanged && len(e.Warnings) == 0:
		case e.Action == Unknown && !isAnyRead: // The entry would repeat the servers' errors.
		case isPlain && !o.ShowAdoptions:
			if adoptions[effect] == nil {
				adoptions[effect] = countsByKind{}
			}
			adoptions[effect][e.Kind]++
		default:
			r.printEntry(w, e)
		}
	}
	for _, effect := range slices.Sorted(maps.Keys(adoptions)) {
		printHeading(w, Adopt, fmt.Sprintf("%s: %s (--show-adoptions lists them)", adoptions[effect], effect))
		w.Blank()
	}
	for _, s := range r.Servers {
		if s.Error != "" {
			w.Wrap(terminal.Problem, "", fmt.Sprintf("Server %s could not be read: %s", s, s.Error))
		}
	}
	w.Wrap(terminal.Heading, "", r.summary())
	if err := w.Flush(); err != nil {
		return fmt.Errorf("cannot print the plan: %w", err)
	}
	return nil
}

// plainAdoption describes an entry that adds a marker to an object without an owner, and at most copies the
// object to other servers. It returns false if the entry has anything else to review.
func (e *Entry) plainAdoption() (effect string, isPlain bool) {
	hasRemark := e.Reason != "" || e.Message != "" || len(e.Warnings) > 0
	if e.Action != Adopt || hasRemark {
		return "", false
	}
	marker := slices.IndexFunc(e.Changes, func(f dryrun.Field) bool { return f.Name == dryrun.OwnerField })
	if marker < 0 {
		return "", false
	}
	hasOriginal := func(server string) bool { return slices.Contains(e.Changes[marker].Servers, server) }
	for i, f := range e.Changes {
		changesOriginal := i != marker && slices.ContainsFunc(f.Servers, hasOriginal)
		if f.Old != "" || changesOriginal {
			return "", false
		}
	}
	effect = "only the owner changes"
	if others := slices.DeleteFunc(slices.Clone(e.Servers), hasOriginal); len(others) > 0 {
		effect += ", and a copy is added to " + strings.Join(others, ", ")
	}
	return effect, true
}

type countsByKind map[string]int

// String returns for example "3 KeaReservations, 1 KeaSubnet".
func (c countsByKind) String() string {
	var counts []string
	for _, kind := range slices.Sorted(maps.Keys(c)) {
		counts = append(counts, findings.Count(c[kind], kind))
	}
	return strings.Join(counts, ", ")
}

func printHeading(w *terminal.Writer, action Action, subject string) {
	i := slices.IndexFunc(formats, func(f format) bool { return f.action == action })
	w.Wrap(formats[i].style, fmt.Sprintf("%s %s ", formats[i].symbol, action), subject)
}

func (r *Report) printEntry(w *terminal.Writer, e *Entry) {
	printHeading(w, e.Action, e.String())
	for _, detail := range r.details(e) {
		w.Wrap(terminal.Plain, detailIndent, detail)
	}
	for _, warning := range e.Warnings {
		w.Wrap(terminal.Warning, detailIndent+"warning: ", warning)
	}
	w.Blank()
}

func (r *Report) details(e *Entry) (lines []string) {
	switch {
	case e.Object == "":
	case len(e.Servers) > 0 && r.namesServers[e.Kind]:
		lines = append(lines, e.Object+", on "+strings.Join(e.Servers, ", "))
	default:
		lines = append(lines, e.Object)
	}
	for _, f := range e.Changes {
		text := changeText(f, e.Action)
		if len(f.Servers) < len(e.Servers) {
			text += " (on " + strings.Join(f.Servers, ", ") + ")"
		}
		lines = append(lines, text)
	}
	switch {
	case e.Reason != "":
		lines = append(lines, e.Reason+": "+e.Message)
	case e.Message != "":
		lines = append(lines, e.Message)
	}
	if e.ConflictsWith != nil {
		lines = append(lines, "conflicts with "+e.ConflictsWith.String())
	}
	return lines
}

func changeText(f dryrun.Field, action Action) string {
	if action == Create {
		return f.Name + ": " + valueText(f.New)
	}
	if action == Delete {
		return f.Name + ": " + valueText(f.Old)
	}
	return f.Name + ": " + valueText(f.Old) + " -> " + valueText(f.New)
}

// valueText makes an empty value, and spaces around a value, visible.
func valueText(value string) string {
	switch {
	case value == "":
		return "(none)"
	case value != strings.TrimSpace(value):
		return strconv.Quote(value)
	default:
		return value
	}
}

func (r *Report) summary() string {
	var counts []string
	for _, f := range formats {
		if n := r.Summary[f.action]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, f.summary))
		}
	}
	text := strings.Join(counts, ", ")
	if text == "" {
		text = "no resources"
	}
	switch {
	case !r.Complete:
		return "Incomplete plan: " + text + ". The provider may make changes that are not shown."
	case r.HasChanges():
		return "Plan: " + text + "."
	default:
		return "No changes: " + text + "."
	}
}
