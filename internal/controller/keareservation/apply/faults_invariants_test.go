// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// window is how long after a script a fault can still begin. It covers a snapshot and the resulting
	// reconciles.
	window = 35 * time.Second
	// recovery is the time after the window within which the expected state must be reached.
	recovery = outageTime + 90*time.Second
	// quietPeriod is the time after the recovery in which nothing may be written. It covers a snapshot and the
	// resulting reconciles.
	quietPeriod = 35 * time.Second
	// retryInterval is the time between two attempts of the controller.
	retryInterval = 5 * time.Second
	// maxExtraCommands is how many more commands a server may receive with a fault than without one, in the
	// same time.
	maxExtraCommands = 400
)

// result is the state after a script has run.
type result struct {
	// kea has one line for each reservation in each store of each server. resources has the state of each
	// resource.
	kea, resources []string
	// ours contains each server's reservations, except those of other owners.
	ours [][]string
	// wrong lists violations of the invariants that apply to every script.
	wrong []string
	// injected reports whether the fault was injected.
	injected bool
	// counts contains the commands that were sent while a fault could begin. total is the number of commands
	// that each server received, and took is the duration of the run.
	counts map[place]int
	total  map[int]int
	took   time.Duration
	// sent lists all commands, for failure messages.
	sent []string
}

// play runs a script on a setup, with a fault at a given place, until the expected state is reached
// and nothing more happens. Without a fault it returns the expected result.
func (s script) play(fx *fixture, on setup, f *fault, at place, want *result) (out result) {
	fx.fail = func(format string, args ...any) { out.wrong = append(out.wrong, fmt.Sprintf(format, args...)) }
	defer fx.stop()
	in := newInjection(f, at)
	fx.injection = in
	theirs := s.begin(fx, on)
	for _, k := range fx.keas {
		k.ResetLog()
	}
	in.startCounting()
	began := time.Now()
	fx.runSteps(on, s.act)
	fx.advance(window)
	in.stopCounting()
	deadline := time.Now().Add(recovery)
	for f != nil && time.Now().Before(deadline) {
		if in.over() && fx.matches(want) {
			break
		}
		fx.tick(retryInterval)
	}
	for _, k := range fx.keas {
		out.sent = append(out.sent, "-- "+k.ClientConfig().URL)
		out.sent = append(out.sent, k.Log()...)
		k.ResetLog()
	}
	fx.advance(quietPeriod)
	out.injected = in.injected
	out.counts = in.counts
	out.total = in.total
	out.took = time.Since(began)
	out.wrong = append(append(out.wrong, in.stray...), fx.writesAtRest()...)
	out.kea = fx.allHosts()
	out.resources = fx.states()
	out.ours = fx.ours(on, theirs)
	for _, line := range theirs {
		if !slices.Contains(out.kea, line) {
			out.wrong = append(out.wrong, "of others, and no longer as it was: "+line)
		}
	}
	return out
}

// ours returns each server's reservations, except those of other owners. A line starts with the store if the
// provider does not write to that store.
func (fx *fixture) ours(on setup, theirs []string) [][]string {
	out := make([][]string, len(fx.keas))
	for i := range fx.keas {
		for _, h := range fx.hostsOf(i) {
			if slices.Contains(theirs, h.full(i)) {
				continue
			}
			line := hostLine(h.host)
			if h.store != on.store {
				line = string(h.store) + " " + line
			}
			out[i] = append(out[i], line)
		}
		slices.Sort(out[i])
	}
	return out
}

// advance advances the clock in steps, so that the controller retries the failed reconciles.
func (fx *fixture) advance(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		fx.tick(retryInterval)
	}
}

// matches reports whether the resources and Kea are in the expected state.
func (fx *fixture) matches(want *result) bool {
	return slices.Equal(fx.states(), want.resources) && slices.Equal(fx.allHosts(), want.kea)
}

func (fx *fixture) writesAtRest() []string {
	var out []string
	for _, k := range fx.keas {
		for _, line := range k.Log() {
			if command, _, _ := strings.Cut(line, " "); isWrite(command) && !strings.Contains(line, probe) {
				out = append(out, "written though nothing happens: "+line)
			}
		}
	}
	return out
}

// allHosts describes every reservation of every server.
func (fx *fixture) allHosts() []string {
	var out []string
	for i := range fx.keas {
		for _, h := range fx.hostsOf(i) {
			out = append(out, h.full(i))
		}
	}
	slices.Sort(out)
	return out
}

// hostsOf returns the reservations in all stores of a server.
func (fx *fixture) hostsOf(server int) []stored {
	var out []stored
	for _, store := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
		if store == kea.TargetDatabase && fx.options.Database == nil {
			continue
		}
		for _, h := range fx.keas[server].Reservations(store) {
			out = append(out, stored{store, h})
		}
	}
	return out
}

// full describes a reservation with its server, its store and all of its fields.
func (s stored) full(server int) string {
	raw, err := json.Marshal(s.host)
	if err != nil {
		panic(err)
	}
	return fmt.Sprintf("%s@kea%d %s", s.store, server+1, raw)
}

// states returns the state of each resource.
func (fx *fixture) states() []string {
	var out []string
	for _, name := range fx.names() {
		out = append(out, name+" "+fx.state(name))
	}
	return out
}

// check returns the problems of a run without a fault. Each server must have the expected hosts in the store
// that the provider writes to, and the resources must be in the expected states.
func (s script) check(got result, on setup) []string {
	out := got.wrong
	for server := range on.servers() {
		if diff := cmp.Diff(on.translate(s.hosts...), got.ours[server]); diff != "" {
			out = append(out, fmt.Sprintf("kea%d, -want +got:\n%s", server+1, diff))
		}
	}
	if diff := cmp.Diff(on.translate(s.resources...), got.resources); diff != "" {
		out = append(out, "resources, -want +got:\n"+diff)
	}
	return out
}

// violations returns the problems of a run with a fault, compared with the run without a fault.
func (got result) violations(want result) []string {
	out := got.wrong
	if diff := cmp.Diff(want.kea, got.kea); diff != "" {
		out = append(out, "Kea, -without the fault +with it:\n"+diff)
	}
	if diff := cmp.Diff(want.resources, got.resources); diff != "" {
		out = append(out, "resources, -without the fault +with it:\n"+diff)
	}
	for server, n := range got.total {
		if most := int(float64(want.total[server])*float64(got.took)/float64(want.took)) + maxExtraCommands; n > most {
			out = append(out, fmt.Sprintf("kea%d was sent %d commands, want %d at most", server, n, most))
		}
	}
	return out
}
