// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"cmp"
	"flag"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

var everyFault = flag.Bool("every-fault", false, "inject every fault into every command instead of running a sample")

// By default, one in sampleInterval cells is run. The interval is coprime with the number of faults, so that
// the sample includes every fault and every command.
const sampleInterval = 97

// TestFaults injects every fault into every command of a few scripts. faults_kinds_test.go defines the faults,
// and faults_scripts_test.go defines the setups and the scripts. After a fault, the invariants in
// faults_invariants_test.go must hold. A cell is one fault in one command, and the table in testdata/faults.md
// lists the cells. By default only a sample is run. To run all cells (at least 22 minutes of CPU time)
// or one script, or to write the table:
//
//	go test ./internal/controller/keareservation/apply -run TestFaults -every-fault
//	go test ./internal/controller/keareservation/apply -run TestFaults/MoveAddress -every-fault
//	go test ./internal/controller/keareservation/apply -run TestFaults -update
//
// Two cases are not tested. Result 3 that repeats indefinitely is how Kea reports that a reservation
// does not exist. A provider that is killed before Kea saves a deletion, followed by a restart of
// Kea, is two faults: the reservation returns from Kea's file as an orphan.
func TestFaults(t *testing.T) {
	skipIfShort(t)
	var mu sync.Mutex // guards commands
	commands := map[string][]string{}
	var ran, all atomic.Int64
	t.Run("Stories", func(t *testing.T) {
		for i, s := range scripts {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				walk := walk{script: s, turn: i}
				for _, on := range setups {
					if s.on == nil || s.on(on) {
						walk.through(t, on)
					}
				}
				mu.Lock()
				defer mu.Unlock()
				commands[s.name] = slices.Sorted(maps.Keys(walk.commands))
				ran.Add(int64(walk.ran))
				all.Add(int64(walk.turn))
			})
		}
	})
	t.Logf("%d of %d cells were run", ran.Load(), all.Load())
	if len(commands) == len(scripts) {
		checkTable(t, commands)
	}
}

// walk iterates over the cells of a script.
type walk struct {
	script script
	// turn counts all cells, ran the cells that were run, and missed the cells whose command was never sent.
	turn, ran, missed int
	// commands contains the names of the commands into which faults are injected.
	commands map[string]bool
}

func (w *walk) through(t *testing.T, on setup) {
	t.Helper()
	var want result
	synctest.Test(t, func(t *testing.T) { want = w.script.play(newFixture(t), on, nil, place{}, nil) })
	for _, wrong := range w.script.check(want, on) {
		t.Errorf("%s, without a fault: %s\n%s", on.name, wrong, strings.Join(want.sent, "\n"))
	}
	for _, at := range w.places(want) {
		for _, f := range faults {
			if f.database && on.store != "database" {
				continue
			}
			w.turn++
			if !*everyFault && w.turn%sampleInterval != 0 && !w.mayLeak(f, at) {
				continue
			}
			w.cell(t, on, &f, at, want)
		}
	}
	if w.missed*20 > w.ran {
		t.Errorf("%s: of %d cells, %d met no command", on.name, w.ran, w.missed)
	}
}

// mayLeak reports whether a cell makes a failed deletion look successful. No later reconcile could
// repair that, so these cells are part of every sample.
func (w *walk) mayLeak(f fault, at place) bool {
	if w.script.name != "Delete" {
		return false
	}
	restartsBeforeSave := f.name == "restart" && at.command == "config-write"
	return f.name == "result 3" || restartsBeforeSave
}

// cell injects one fault into one command.
func (w *walk) cell(t *testing.T, on setup, f *fault, at place, want result) {
	t.Helper()
	w.ran++
	var got result
	synctest.Test(t, func(t *testing.T) { got = w.script.play(newFixture(t), on, f, at, &want) })
	if !got.injected {
		w.missed++ // With two servers, the order of the commands varies between runs.
	}
	for _, wrong := range got.violations(want) {
		t.Errorf("%s: %s at %s %d of kea%d: %s\n%s", on.name, f.name, at.command, at.nth, at.server, wrong, strings.Join(got.sent, "\n"))
	}
}

const (
	// maxPerCommand limits how many commands with the same name get a fault, on each server.
	maxPerCommand = 6
	// maxPerRoutineCommand is that limit for the periodic reads.
	maxPerRoutineCommand = 1
)

// places returns the commands into which faults are injected.
func (w *walk) places(want result) []place {
	var out []place
	for at, n := range want.counts {
		most := maxPerCommand
		if isRoutineCommand(at.command) {
			most = maxPerRoutineCommand
			if !w.script.reads {
				continue
			}
		}
		if w.commands == nil {
			w.commands = map[string]bool{}
		}
		w.commands[at.command] = true
		for nth := range min(n, most) {
			out = append(out, place{at.server, at.command, nth + 1})
		}
	}
	slices.SortFunc(out, func(a, b place) int {
		return cmp.Or(a.server-b.server, strings.Compare(a.command, b.command), a.nth-b.nth)
	})
	return out
}
