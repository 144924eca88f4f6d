// SPDX-License-Identifier: Apache-2.0

// Package logstest records log lines for tests.
package logstest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/google/go-cmp/cmp"
)

// A Recorder is a logging.Logger that stores each info line as "message key=value ...". It ignores
// debug lines and the fields of WithValues. The zero value is ready to use.
type Recorder struct {
	mu    sync.Mutex // guards lines
	lines []string
}

// Info implements logging.Logger.
func (r *Recorder) Info(msg string, keysAndValues ...any) {
	for pair := range slices.Chunk(keysAndValues, 2) {
		msg += fmt.Sprintf(" %v=%v", pair...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, msg)
}

// Debug implements logging.Logger.
func (r *Recorder) Debug(string, ...any) {}

// WithValues implements logging.Logger.
func (r *Recorder) WithValues(...any) logging.Logger { return r }

// Lines returns the lines that contain a text.
func (r *Recorder) Lines(text string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.lines), func(line string) bool { return !strings.Contains(line, text) })
}

// Reset forgets the lines that were logged so far.
func (r *Recorder) Reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = nil
}

// Expect fails the test unless exactly these lines were logged since the previous call.
func (r *Recorder) Expect(t testing.TB, want ...string) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if diff := cmp.Diff(want, r.lines); diff != "" {
		t.Errorf("log: -want, +got:\n%s", diff)
	}
	r.lines = nil
}
