// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/servers/dryrun"
)

// formats describes the actions, in the order of the summary.
var formats = []struct {
	action          Action
	symbol, summary string
}{
	{Create, "+", "to create"},
	{Adopt, ">", "to adopt"},
	{Change, "~", "to change"},
	{Delete, "-", "to delete"},
	{Blocked, "!", "blocked"},
	{Unknown, "?", "unknown"},
	{Waiting, ".", "waiting"},
	{Skipped, " ", "skipped"},
	{Unchanged, "=", "unchanged"},
}

// Print writes the report for people, without its notes. It omits the unchanged resources that have
// no warning.
func (r *Report) Print(to io.Writer) error {
	symbols := map[Action]string{}
	for _, f := range formats {
		symbols[f.action] = f.symbol
	}
	w := bufio.NewWriter(to)
	line := func(text string) { _, _ = w.WriteString(text + "\n") } // Flush returns the first error.
	for _, e := range r.Entries {
		if e.Action == Unchanged && len(e.Warnings) == 0 {
			continue
		}
		line(fmt.Sprintf("%s %s %s", symbols[e.Action], e.Action, e.Reference))
		for _, detail := range r.details(e) {
			line("    " + detail)
		}
		line("")
	}
	for _, s := range r.Servers {
		if s.Error != "" {
			line(fmt.Sprintf("Server %s could not be read: %s", s, s.Error))
		}
	}
	line(r.summary())
	if err := w.Flush(); err != nil {
		return fmt.Errorf("cannot print the plan: %w", err)
	}
	return nil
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
	for _, warning := range e.Warnings {
		lines = append(lines, "warning: "+warning)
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
