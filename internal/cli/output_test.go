// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestExitStatusOf(t *testing.T) {
	for _, tc := range []struct {
		err     error
		status  int
		printed string
	}{
		{statusFindings, 1, ""},
		{statusIncomplete, 2, ""},
		{errors.New("cannot read a.yaml"), 2, ProgramName() + ": error: cannot read a.yaml\n"},
	} {
		var stderr strings.Builder
		if status := ExitStatusOf(&stderr, tc.err); status != tc.status || stderr.String() != tc.printed {
			t.Errorf("%v: got %d and %q, want %d and %q", tc.err, status, stderr.String(), tc.status, tc.printed)
		}
	}
}

func TestProgressLine(t *testing.T) {
	var terminal strings.Builder
	line := &progressLine{to: &terminal, width: 61}
	line.reading("kea2", 1000, 0)
	line.reading("kea1", 2000, 5)
	line.clear()
	want := []string{"", "Reading kea2: 1000 reservations, 0 leases", "Reading kea1: 2000 reservations, 5 leases; kea2: 1000 reserv", ""}
	if got := strings.Split(terminal.String(), "\r\x1b[K"); !slices.Equal(got, want) {
		t.Errorf("the terminal shows %q in turn, want %q", got, want)
	}
}
