// SPDX-License-Identifier: Apache-2.0

package main

import (
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// releasedFlags is the output of flags for the released version.
//
//go:embed testdata/released-flags.txt
var releasedFlags string

// TestReleasedFlags checks that released flags keep working, because users have them in
// DeploymentRuntimeConfigs and scripts.
func TestReleasedFlags(t *testing.T) {
	now := flags(t)
	for line := range strings.Lines(releasedFlags) {
		if !strings.Contains(now, line) {
			t.Errorf("the released version has what this one has not, or otherwise: %s", line)
		}
	}
}

// flags prints each flag on a line: its command, type, default and variables.
func flags(t *testing.T) string {
	t.Helper()
	p, err := kong.New(&commandLine{})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, command := range p.Model.Children {
		fmt.Fprintf(&out, "%s\n", command.Name)
		for _, f := range command.Flags {
			name := "--" + f.Name
			if f.Tag.Negatable != "" {
				name = "--[no-]" + f.Name
			}
			fmt.Fprintln(&out, strings.Join(append([]string{command.Name, name, f.Target.Type().String(), strconv.Quote(f.Default)}, f.Envs...), " "))
		}
	}
	return out.String()
}
