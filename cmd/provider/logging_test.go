// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/zap/zapcore"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// encodingCounter is a value that counts how often it is encoded.
type encodingCounter struct{ times *int }

// MarshalLogObject implements zapcore.ObjectMarshaler.
func (c encodingCounter) MarshalLogObject(e zapcore.ObjectEncoder) error {
	*c.times++
	e.AddString("name", "vm01")
	return nil
}

// TestFieldsAreEncodedWhenLogged checks that a logger encodes its fields only when it writes a
// line, and that the line contains them.
func TestFieldsAreEncodedWhenLogged(t *testing.T) {
	out := &bytes.Buffer{}
	times := 0
	log := newLogger(out, zapcore.InfoLevel)
	of := log.WithName("provider-kea").WithValues("object", encodingCounter{&times}).WithValues("reconcileID", "17")
	of.V(1).Info("a detail")
	if times != 0 || out.Len() != 0 {
		t.Fatalf("what is not logged was encoded %d times, and has written %q", times, out)
	}
	of.Info("first")
	of.WithValues("more", true).Info("second")
	log.Info("third")
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 3 {
		t.Fatalf("logged %q, want three lines", lines)
	}
	for i, want := range []string{`"object":{"name":"vm01"},"reconcileID":"17"}`, `"object":{"name":"vm01"},"reconcileID":"17","more":true}`, `"msg":"third"}`} {
		if !strings.HasSuffix(lines[i], want) {
			t.Errorf("logged %s, want it to end with %s", lines[i], want)
		}
	}
}

// TestDebugLosesNothing checks that the debug level does not sample, so that one resource among
// many can be traced.
func TestDebugLosesNothing(t *testing.T) {
	out := &bytes.Buffer{}
	log := newLogger(out, zapcore.DebugLevel)
	const resources = 300
	for i := range resources {
		log.V(1).Info("Reconciling", "resource", i)
		log.V(2).Info("a detail of a library")
	}
	if n := strings.Count(out.String(), `"msg":"Reconciling"`); n != resources {
		t.Errorf("logged %d of %d lines that differ in their fields alone", n, resources)
	}
	if strings.Contains(out.String(), "a detail") {
		t.Error("logged what is below the level of debugging")
	}
}

// TestChangesAreNotSampled checks that a burst of changes is logged completely.
func TestChangesAreNotSampled(t *testing.T) {
	out := &bytes.Buffer{}
	log := newLogger(out, zapcore.InfoLevel)
	const changes = 300
	for i := range changes {
		log.Info("Changed Kea", "resource", i)
	}
	if n := strings.Count(out.String(), "\n"); n != changes {
		t.Errorf("logged %d of %d changes", n, changes)
	}
}

// TestLogLevels checks that each level hides the lower ones, and that problems remain visible at warn.
func TestLogLevels(t *testing.T) {
	all := []string{"debug detail", "info change", "warn failure", "warn warning", "error crash"}
	for name, want := range map[string][]string{
		"debug":   all,
		"":        all[1:],
		"INFO":    all[1:],
		"warn":    all[2:],
		"warning": all[2:],
		"error":   all[4:],
	} {
		level, err := logLevel(name, false)
		if err != nil {
			t.Fatal(err)
		}
		out := &bytes.Buffer{}
		log := newLogger(out, level).WithValues("server", "kea1")
		log.V(1).Info("detail", "error", "refused")
		log.Info("change", "previousError", "refused")
		log.Info("failure", "error", "refused")
		log.Info("warning", "warning", "ignored")
		log.Error(errors.New("refused"), "crash")
		var got []string
		for text := range strings.Lines(out.String()) {
			var line struct{ Level, Msg string }
			if err := json.Unmarshal([]byte(text), &line); err != nil {
				t.Fatal(err)
			}
			got = append(got, line.Level+" "+line.Msg)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("level %q: -want, +got:\n%s", name, diff)
		}
	}
	if level, err := logLevel("error", true); level != zapcore.DebugLevel || err != nil {
		t.Errorf("--debug with LOG_LEVEL=error: got %s, %v, want debug", level, err)
	}
}

// TestLibraryAnnouncements checks that only the debug level announces each controller.
func TestLibraryAnnouncements(t *testing.T) {
	for level, wantLines := range map[zapcore.Level]int{zapcore.InfoLevel: 2, zapcore.DebugLevel: 4} {
		out := &bytes.Buffer{}
		log := newLibraryLogger(out, level).WithValues("controller", "managed/keasubnet")
		log.Info("Starting EventSource")
		log.Info("All workers finished")
		log.Info("Successfully acquired lease")
		log.Error(errors.New("boom"), "Starting failed")
		if got := strings.Count(out.String(), "\n"); got != wantLines {
			t.Errorf("level %s: got %d lines, want %d:\n%s", level, got, wantLines, out)
		}
	}
}

func TestHarmlessLibraryErrors(t *testing.T) {
	for message, harmless := range map[string]error{
		"Unexpected error when reading response body": context.Canceled,
		"Error initially creating lease lock":         kerrors.NewAlreadyExists(schema.GroupResource{Resource: "leases"}, "lock"),
	} {
		out := &bytes.Buffer{}
		log := newLibraryLogger(out, zapcore.InfoLevel).WithValues("lock", "provider-kea")
		log.Error(harmless, message)
		if out.Len() > 0 {
			t.Errorf("the log contains a harmless error: %s", out)
		}
		log.Error(errors.New("connection reset"), message)
		if !strings.Contains(out.String(), `"lock":"provider-kea","error":"connection reset"`) {
			t.Errorf("%s: the log lacks another cause: %s", message, out)
		}
	}
}
