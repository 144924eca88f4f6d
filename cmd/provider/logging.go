// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"

	uberzap "go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

// newLogger returns a JSON logger that drops no line. The provider summarizes its own repetitions.
func newLogger(w io.Writer, debug bool) klog.Logger {
	level := zapcore.InfoLevel
	if debug {
		level = zapcore.DebugLevel
	}
	// controller-runtime samples lines unless its level is below the debug level.
	unsampled := zap.Level(zapcore.DebugLevel - 1)
	return zap.New(zap.WriteTo(w), unsampled, zap.RawZapOpts(uberzap.WrapCore(newLazyCore), uberzap.IncreaseLevel(level)))
}

// newLibraryLogger returns the logger for controller-runtime and client-go. Without debug, it writes
// the first 100 lines per second with the same message, and a sample of the rest.
func newLibraryLogger(w io.Writer, debug bool) klog.Logger {
	if debug {
		return newLogger(w, debug)
	}
	return zap.New(zap.WriteTo(w), zap.RawZapOpts(uberzap.WrapCore(newLazyCore)))
}

// lazyCore encodes the fields of a logger when it logs for the first time. controller-runtime makes a logger with fields for
// each reconcile, and most log nothing.
type lazyCore struct{ zapcore.Core }

// newLazyCore is for zap.WrapCore.
func newLazyCore(c zapcore.Core) zapcore.Core { return lazyCore{c} }

// With implements zapcore.Core.
func (c lazyCore) With(fields []zapcore.Field) zapcore.Core {
	return lazyCore{zapcore.NewLazyWith(c.Core, fields)}
}
