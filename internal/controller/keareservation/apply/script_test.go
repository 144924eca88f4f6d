// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"golang.org/x/tools/txtar"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestScripts runs the scripts in testdata through the provider's reconciler. Each script is a txtar archive
// with a description and steps. The name of a section is a step, and its content is the expected output: the
// commands that Kea received, and the changes in Kea and in the status of the resources.
//
//	> reservation-add memory 1 02:00:00:01:00:01 10.64.0.50 -> 0      a command and its result code
//	memory + 02:00:00:01:00:01 10.64.0.50 owner ns/vm01               an added (+) or removed (-) host
//	vm01 Reserved 10.64.0.50                                          the status of a resource
//
// The output omits periodic reads such as status-get; the step `routine` counts them. steps_test.go lists
// the steps. The clock is simulated, so `tick 30s` takes no time. To update the expected output, run
//
//	go test ./internal/controller/keareservation/apply -update
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("cannot find scripts in testdata: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			runScript(t, file)
		})
	}
}

func runScript(t *testing.T, file string) {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	script := txtar.Parse(raw)
	if len(strings.TrimSpace(string(script.Comment))) == 0 {
		t.Errorf("%s does not say in prose what it is about", file)
	}
	got := txtar.Archive{Comment: script.Comment}
	synctest.Test(t, func(t *testing.T) {
		fx := newFixture(t)
		for _, step := range script.Files {
			got.Files = append(got.Files, txtar.File{Name: step.Name, Data: lines(fx.step(step.Name))})
		}
		fx.stop()
	})
	testenv.Golden(t, file, string(txtar.Format(&got)))
}

// lines appends a line break to a text, unless the text is empty.
func lines(text string) []byte {
	if text == "" {
		return nil
	}
	return []byte(text + "\n")
}
