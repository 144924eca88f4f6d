// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	uberzap "go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

// logLevel returns the level that --log-level and --debug select.
func logLevel(name string, debug bool) (zapcore.Level, error) {
	level, err := zapcore.ParseLevel(strings.ToLower(strings.TrimSpace(name)))
	if err != nil || level > zapcore.ErrorLevel {
		return 0, fmt.Errorf("LOG_LEVEL or --log-level is %q, but must be debug, info, warn or error", name)
	}
	if debug {
		return zapcore.DebugLevel, nil
	}
	return level, nil
}

// newLogger returns a JSON logger that does not sample. The provider summarizes its own repetitions.
func newLogger(w io.Writer, level zapcore.Level) klog.Logger {
	// controller-runtime samples lines unless its level is below the debug level.
	unsampled := zap.Level(zapcore.DebugLevel - 1)
	leveled := func(c zapcore.Core) zapcore.Core { return levelCore{Core: newLazyCore(c), level: level} }
	return zap.New(zap.WriteTo(w), unsampled, zap.RawZapOpts(uberzap.WrapCore(leveled)))
}

// newLibraryLogger returns the logger for controller-runtime and client-go. Above the debug level, it
// writes the first 100 lines per second with the same message, and a sample of the rest, and
// omits the announcements.
func newLibraryLogger(w io.Writer, level zapcore.Level) klog.Logger {
	if level == zapcore.DebugLevel {
		return newLogger(w, level)
	}
	quiet := func(c zapcore.Core) zapcore.Core { return quietCore{newLazyCore(c)} }
	return zap.New(zap.WriteTo(w), zap.Level(level), zap.RawZapOpts(uberzap.WrapCore(quiet)))
}

// announcements are the prefixes of the lines that controller-runtime logs for each controller,
// event source and server that starts or stops.
var announcements = []string{
	"Starting ", "starting ", "Stopping and waiting ", "Shutdown signal received", "All workers finished",
	"Shutting down ", "shutting down ", "Wait completed",
}

// harmlessErrors maps a message of client-go to the check for its harmless cause.
var harmlessErrors = map[string]func(error) bool{
	// A controller cancels its requests when its CRD is upgraded.
	"Unexpected error when reading response body": func(err error) bool { return errors.Is(err, context.Canceled) },
	// Another replica has won the first election.
	"Error initially creating lease lock": kerrors.IsAlreadyExists,
}

// quietCore drops the announcements and the harmless errors.
type quietCore struct{ zapcore.Core }

// With implements zapcore.Core.
func (c quietCore) With(fields []zapcore.Field) zapcore.Core { return quietCore{c.Core.With(fields)} }

// Check implements zapcore.Core.
func (c quietCore) Check(e zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if harmlessErrors[e.Message] != nil && c.Enabled(e.Level) {
		return checked.AddCore(e, c) // Only Write sees the error.
	}
	startsMessage := func(prefix string) bool { return strings.HasPrefix(e.Message, prefix) }
	if e.Level == zapcore.InfoLevel && slices.ContainsFunc(announcements, startsMessage) {
		return checked
	}
	return c.Core.Check(e, checked)
}

// Write implements zapcore.Core.
func (c quietCore) Write(e zapcore.Entry, fields []zapcore.Field) error {
	isHarmless := harmlessErrors[e.Message]
	for _, f := range fields {
		if err, ok := f.Interface.(error); ok && isHarmless != nil && isHarmless(err) {
			return nil
		}
	}
	return c.Core.Write(e, fields)
}

// levelCore drops lines below a level. crossplane-runtime's logger has no warn level, so levelCore
// first raises each info line that reports a problem to warn.
type levelCore struct {
	zapcore.Core

	level zapcore.Level
}

// Enabled implements zapcore.Core.
func (c levelCore) Enabled(l zapcore.Level) bool {
	if l == zapcore.InfoLevel && c.level == zapcore.WarnLevel {
		return true // Write may raise the line to warn.
	}
	return l >= c.level
}

// With implements zapcore.Core.
func (c levelCore) With(fields []zapcore.Field) zapcore.Core {
	return levelCore{Core: c.Core.With(fields), level: c.level}
}

// Check implements zapcore.Core.
func (c levelCore) Check(e zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	if c.Enabled(e.Level) {
		return checked.AddCore(e, c)
	}
	return checked
}

// Write implements zapcore.Core.
func (c levelCore) Write(e zapcore.Entry, fields []zapcore.Field) error {
	if e.Level == zapcore.InfoLevel && slices.ContainsFunc(fields, reportsProblem) {
		e.Level = zapcore.WarnLevel
	}
	if e.Level < c.level {
		return nil
	}
	return c.Core.Write(e, fields)
}

func reportsProblem(f zapcore.Field) bool {
	return f.Key == "error" || f.Key == "warning" || f.Key == "warnings"
}

// lazyCore defers encoding a logger's fields until the logger writes its first line.
// controller-runtime creates a logger with fields for every reconcile, and most reconciles log
// nothing.
type lazyCore struct{ zapcore.Core }

// newLazyCore wraps c. Its signature matches zap.WrapCore.
func newLazyCore(c zapcore.Core) zapcore.Core { return lazyCore{c} }

// With implements zapcore.Core.
func (c lazyCore) With(fields []zapcore.Field) zapcore.Core {
	return lazyCore{zapcore.NewLazyWith(c.Core, fields)}
}

// newChangeLogger returns a logger that sends every change to a service on a Unix socket, usually
// Crossplane's change log sidecar. An entry contains the KeaReservation as it was before the
// change, which includes no secrets.
func newChangeLogger(socket string) (managed.ChangeLogger, error) {
	// The socket is local, so it needs no encryption. gRPC reconnects when the service restarts. A
	// worker waits up to ten seconds for its entry to be sent, and then drops the entry.
	conn, err := grpc.NewClient("unix://"+socket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, fmt.Errorf("cannot use --changelogs-socket-path %q: specify the absolute path of a Unix socket: %w", socket, err)
	}
	service := changelogs.NewChangeLogServiceClient(conn)
	return managed.NewGRPCChangeLogger(service, managed.WithProviderVersion("provider-kea:"+programVersion())), nil
}
