// SPDX-License-Identifier: Apache-2.0

// Progress copies the output of go test -json, and reports on stderr what gotestsum does not show while a
// package runs: the number of passed integration tests, and the tests that wait unusually long.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// testsPerLine is the number of passed integration tests between two lines of progress.
const testsPerLine = 25

// An event is a line of go test -json; see go doc test2json.
type event struct {
	Action  string
	Package string
	Test    string
	Output  string
}

func main() {
	if err := report(io.TeeReader(os.Stdin, os.Stdout), os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "cannot read the output of go test -json:", err)
		os.Exit(1)
	}
}

func report(events io.Reader, out io.Writer) error {
	decoder := json.NewDecoder(events)
	passed := 0
	for {
		var e event
		err := decoder.Decode(&e)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if strings.HasPrefix(e.Output, "Still waiting ") { // See testenv.ReportLongWait.
			_, _ = fmt.Fprint(out, "…  ", e.Output)
		}
		if e.isPassedIntegrationTest() {
			passed++
			if passed%testsPerLine == 0 {
				_, _ = fmt.Fprintf(out, "…  test/integration: %d passed\n", passed)
			}
		}
	}
}

func (e event) isPassedIntegrationTest() bool {
	return e.Action == "pass" && e.Test != "" && strings.HasSuffix(e.Package, "/test/integration")
}
