// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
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

// Eventually waits until check returns nil, and fails the test with check's
// last error when that takes too long.
func Eventually(tb testing.TB, what string, check func(context.Context) error) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	if err := pollUntilSuccess(ctx, check); err != nil {
		tb.Fatalf("%s did not happen in %s: %v", what, Patience, err)
	}
}

// pollUntilSuccess calls check until it returns nil or ctx ends, and then returns check's last error. An error
// caused by the end of ctx is ignored in favour of the previous one. The interval grows, because
// polling by many parallel tests would slow down the work that they wait for.
func pollUntilSuccess(ctx context.Context, check func(context.Context) error) error {
	const first, longest = 50 * time.Millisecond, 500 * time.Millisecond
	var last error
	for wait := first; ; wait = min(wait*3/2, longest) {
		err := check(ctx)
		if err == nil || errors.Is(err, errExited) {
			return err
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(wait):
		}
	}
}
