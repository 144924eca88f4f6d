// SPDX-License-Identifier: Apache-2.0

// Package findings checks what was read from Kea servers for settings and data that harm clients or
// the provider. It does no I/O and has no clock.
//
// Check runs every check for the doctor command. Warnings and Problems run the subsets that a provider
// configuration reports in its status. checks.go lists the checks with their codes.
package findings

import (
	"fmt"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Severity is the outcome of a check.
type Severity string

// Severities.
const (
	// OK means that the check ran and found no problem.
	OK Severity = "ok"
	// Info describes behavior that is worth knowing and needs no action.
	Info Severity = "info"
	// Warning describes a problem that may affect clients.
	Warning Severity = "warning"
	// Error describes a problem that affects clients or prevents the provider from working.
	Error Severity = "error"
	// Skipped means that the check could not run.
	Skipped Severity = "skipped"
)

// A Finding is one result of a check.
type Finding struct {
	// Code identifies the check. Scripts rely on it, so it never changes.
	Code string `json:"code"`
	// Daemon is dhcp4 or dhcp6. It is empty for a check that does not concern Kea.
	Daemon string `json:"daemon,omitempty"`
	// Server is empty for a check that does not concern a single server.
	Server   string   `json:"server,omitempty"`
	Severity Severity `json:"severity"`
	Message  string   `json:"message"`
	// Items is the complete list of the objects concerned.
	Items []string `json:"items,omitempty"`
	// NamesItems is whether Message already names the first items, or counts items that need no review.
	NamesItems bool `json:"-"`
	// Remedy is the next step. It is empty if Message quotes an error that contains the next step.
	Remedy string `json:"remedy,omitempty"`
	// Paste is a shell command, an SQL statement or a part of Kea's configuration. See snippets.go.
	Paste string `json:"paste,omitempty"`
	// Command is the Kea command that the remedy asks for, if any. Paste then sends it to the server's URL.
	Command kea.ManualCommand `json:"-"`
	// InSetup is whether the server's Setup contains Paste.
	InSetup bool `json:"-"`
	// Silent means that the server answers no client at all.
	Silent bool `json:"-"`
}

// String returns the message and the remedy.
func (f Finding) String() string {
	if f.Remedy == "" {
		return f.Message
	}
	return f.Message + ": " + f.Remedy
}

// WithItems is like String, but also names the first items.
func (f Finding) WithItems() string {
	if len(f.Items) > 0 && !f.NamesItems {
		f.Message += " [" + FirstFew(f.Items) + "]"
	}
	return f.String()
}

// ForCondition is like WithItems, but ends with the remedy's Kea command, in the form that reveals no URL.
func (f Finding) ForCondition() string {
	if f.Command.Name == "" {
		return f.WithItems()
	}
	return f.WithItems() + "; set " + f.Command.URLVariable() + " in your shell to that server's URL, and run: " + f.Command.Shell()
}

// MaxNamed is the number of items that a text for people names.
const MaxNamed = 5

// FirstFew joins the first MaxNamed items, and adds the number of remaining items.
func FirstFew(items []string) string {
	return JoinFirst(items[:min(len(items), MaxNamed)], len(items))
}

// JoinFirst joins the first items of a longer list, and adds the number of remaining items.
func JoinFirst(first []string, total int) string {
	text := strings.Join(first, ", ")
	if more := total - len(first); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// Count returns a number with its noun, such as "1 subnet" or "2 addresses".
func Count(n int, noun string) string {
	switch {
	case n == 1:
		return "1 " + noun
	case strings.HasSuffix(noun, "s"):
		return fmt.Sprintf("%d %ses", n, noun)
	default:
		return fmt.Sprintf("%d %ss", n, noun)
	}
}

func report(severity Severity, format string, args ...any) []Finding {
	return []Finding{{Severity: severity, Message: fmt.Sprintf(format, args...)}}
}

// naming returns f with the items, and with the first items in place of the message's %s. It
// returns nothing if there are no items.
func naming(items []string, f Finding) []Finding {
	if len(items) == 0 {
		return nil
	}
	f.Message = strings.Replace(f.Message, "%s", FirstFew(items), 1)
	f.Items = items
	f.NamesItems = true
	return []Finding{f}
}

// Listing returns f with the items, and with their number after the message. It returns nothing if
// there are no items.
func Listing(items []string, noun string, f Finding) []Finding {
	if len(items) == 0 {
		return nil
	}
	f.Message = fmt.Sprintf("%s (%s)", f.Message, Count(len(items), noun))
	f.Items = items
	return []Finding{f}
}

// maxName limits a name from Kea in a message.
const maxName = 256
