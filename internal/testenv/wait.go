// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// Patience is the only timeout for tests, including server startup. The default is generous, so that a busy
// machine does not fail a test. The variable PATIENCE replaces it.
var Patience = patienceFromEnvironment()

func patienceFromEnvironment() time.Duration {
	text := cmp.Or(os.Getenv("PATIENCE"), "5m")
	patience, err := time.ParseDuration(text)
	if err != nil || patience <= 0 {
		fmt.Fprintf(os.Stderr, "PATIENCE is %q: set it to a positive duration, such as 45s\n", text)
		os.Exit(2)
	}
	return patience
}

// longWait is the time after which a wait is reported.
const longWait = 30 * time.Second

// ReportLongWait prints one line about a wait, unless stop is called within 30 seconds. make test and go test -v show
// the line at once. describe returns what is awaited, and the last state.
func ReportLongWait(describe func() string) (stop func() bool) {
	timer := time.AfterFunc(longWait, func() {
		line := strings.Join(strings.Fields(describe()), " ")
		fmt.Fprintf(os.Stderr, "Still waiting after %s for %.600s\n", longWait, line) // go test -json splits long lines.
	})
	return timer.Stop
}

// Eventually waits until check returns nil, and fails the test with check's
// last error when that takes too long.
func Eventually(tb testing.TB, what string, check func(context.Context) error) {
	tb.Helper()
	if err := Poll(what+" in "+tb.Name(), check); err != nil {
		tb.Fatalf("timed out after %s waiting for %s: %v", Patience, what, err)
	}
}

// Poll calls check until it returns nil or Patience has passed, and then returns check's last error. An error
// caused by the timeout is ignored in favour of the previous one. The interval grows, because
// polling by many parallel tests would slow down the work that they wait for.
func Poll(what string, check func(context.Context) error) error {
	const first, longest = 50 * time.Millisecond, 500 * time.Millisecond
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	var last atomic.Pointer[error]
	stopReport := ReportLongWait(func() string {
		if err := last.Load(); err != nil {
			return fmt.Sprintf("%s: %v", what, *err)
		}
		return what + ": the first check has not returned"
	})
	defer stopReport()
	for wait := first; ; wait = min(wait*3/2, longest) {
		err := check(ctx)
		if err == nil || errors.Is(err, errExited) {
			return err
		}
		if last.Load() == nil || ctx.Err() == nil {
			last.Store(&err)
		}
		select {
		case <-ctx.Done():
			return *last.Load()
		case <-time.After(wait):
		}
	}
}
