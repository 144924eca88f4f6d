// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the golden files in testdata")

// Golden compares a text with a file. With the flag -update, it first writes the text to the file.
func Golden(tb testing.TB, file, text string) {
	tb.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		tb.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(text, "\n")); diff != "" {
		tb.Errorf("the output differs from %s: -want, +got:\n%s\nOnly if you intend every difference, run this test with -update.", file, diff)
	}
}
