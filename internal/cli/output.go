// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/vitistack/provider-kea/internal/cli/terminal"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/servers"
)

// exitStatus is an error that ends the program with a status and without a message. A command
// returns it after it has printed its results.
type exitStatus int

// Exit statuses of doctor, explain, import, lease, list and plan, besides 0. Any other error of these commands is printed,
// and ends the program with statusIncomplete.
const (
	// statusFindings means that errors were found or that changes are pending.
	statusFindings exitStatus = 1
	// statusIncomplete means that the command could not read or change everything, or that its input is invalid.
	statusIncomplete exitStatus = 2
)

// Error implements error.
func (s exitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// ExitStatusOf returns the status with which doctor, explain, import, lease, list or plan ends after an error, and prints
// the error unless it is an exitStatus.
func ExitStatusOf(stderr io.Writer, err error) int {
	if status, ok := errors.AsType[exitStatus](err); ok {
		return int(status)
	}
	w := terminal.NewWriter(stderr)
	w.Wrap(terminal.Plain, "", ProgramName()+": error: "+err.Error())
	_ = w.Flush() // There is nowhere to report a failure.
	return int(statusIncomplete)
}

// PluginName is the result of ProgramName for the file kubectl-kea.
const PluginName = "kubectl kea"

// ProgramName returns the name by which the program was called.
func ProgramName() string {
	return strings.Replace(strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"), "kubectl-kea", PluginName, 1)
}

// outputFlags select the format of a command's results.
type outputFlags struct {
	Output string `short:"o" enum:"text,json" default:"text" help:"Output format: text or json."`
}

func (f outputFlags) isJSON() bool { return f.Output == "json" }

// printJSON prints an indented JSON document.
func printJSON[T any](to io.Writer, document T) error {
	e := json.NewEncoder(to)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(document); err != nil {
		return fmt.Errorf("cannot print the results: %w", err)
	}
	return nil
}

// notef prints a line to standard error.
func notef(format string, args ...any) {
	w := terminal.NewWriter(os.Stderr)
	w.Wrap(terminal.Plain, "", fmt.Sprintf(format, args...))
	_ = w.Flush() // There is nowhere to report a failure.
}

// readTarget reads the servers of a target once, and shows the progress on a terminal. Close the set
// after use.
func readTarget(ctx context.Context, t *connection.CommandTarget) (*servers.Set, error) {
	LimitGarbage()
	line := newProgressLine()
	defer line.clear()
	line.show("Connecting to Kea")
	return t.Read(ctx, line.reading)
}

// readAnyKea is like readTarget, but also reads servers that lack the hook libraries.
func readAnyKea(ctx context.Context, t *connection.CommandTarget) (*servers.Set, error) {
	t.Servers.WithoutHooks = true
	return readTarget(ctx, t)
}

// progressLine is a line on a terminal that each update overwrites. It is safe for concurrent use.
type progressLine struct {
	// to is nil if standard error is not a terminal. width is the number of columns.
	to    io.Writer
	width int

	mu      sync.Mutex // guards servers, and writes to the terminal
	servers map[string]string
}

func newProgressLine() *progressLine {
	width := terminal.Width(os.Stderr)
	if width == 0 {
		return &progressLine{}
	}
	return &progressLine{to: os.Stderr, width: width}
}

// show replaces the line with ASCII text. It cuts the text off, because a line that has wrapped
// cannot be overwritten.
func (p *progressLine) show(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.write(text)
}

func (p *progressLine) clear() { p.show("") }

// reading implements servers.Progress.
func (p *progressLine) reading(server string, reservations, leases int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.servers == nil {
		p.servers = map[string]string{}
	}
	p.servers[server] = fmt.Sprintf("%s: %d reservations, %d leases", server, reservations, leases)
	p.write("Reading " + strings.Join(slices.Sorted(maps.Values(p.servers)), "; "))
}

func (p *progressLine) write(text string) {
	if p.to != nil {
		_, _ = io.WriteString(p.to, "\r\x1b[K"+text[:min(len(text), p.width-1)]) // Progress is optional.
	}
}
