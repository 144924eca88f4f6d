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
	// ShowAdoptions also lists the adoptions that only add an ownership marker, instead of counting them.
	ShowAdoptions bool
}

// Print writes the report for people, without its notes. It omits the unchanged resources that have
// no warning.
func (r *Report) Print(to io.Writer, o PrintOptions) error {
	w := terminal.NewWriter(to)
	adoptionsByKind := map[string]int{}
	for _, e := range r.Entries {
		switch {
		case e.Action == Unchanged && len(e.Warnings) == 0:
		case e.onlyAddsMarker() && !o.ShowAdoptions:
			adoptionsByKind[e.Kind]++
		default:
			r.printEntry(w, e)
		}
	}
	if len(adoptionsByKind) > 0 {
		printHeading(w, Adopt, adoptionsText(adoptionsByKind))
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

// onlyAddsMarker reports whether the entry adopts an object without an owner, and has nothing else to
// review. Taking an object from another owner does not qualify.
func (e *Entry) onlyAddsMarker() bool {
	if e.Action != Adopt || len(e.Changes) != 1 {
		return false
	}
	if e.Reason != "" || e.Message != "" || len(e.Warnings) > 0 {
		return false
	}
	change := e.Changes[0]
	return change.Name == dryrun.OwnerField && change.Old == ""
}

func adoptionsText(byKind map[string]int) string {
	var counts []string
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		counts = append(counts, findings.Count(byKind[kind], kind))
	}
	return strings.Join(counts, ", ") + ": only the owner changes (--show-adoptions lists them)"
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
