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
	// window is how long after a script a fault can still begin: long enough for a snapshot and its
	// consequences.
	window = 35 * time.Second
	// recovery is the time after that in which everything must have become as it was wanted.
	recovery = outageTime + 90*time.Second
	// rest is the time after that in which nothing may be written: a snapshot, and what follows it.
	rest = 35 * time.Second
	// beat is between two attempts of the controller.
	beat = 5 * time.Second
	// commandsMore is how many more commands a fault may cost a server than it gets without one in the
	// same time.
	commandsMore = 400
)

// result is the state after a script has run.
type result struct {
	// kea is what each store of each server has, a reservation a line, and resources is how each
	// resource stands.
	kea, resources []string
	// ours is what each server has beside the reservations of others.
	ours [][]string
	// wrong lists violations of the invariants that apply to every script.
	wrong []string
	// met reports whether the fault has met its command.
	met bool
	// counts are the commands in the time in which faults begin, total those of each server, and took is
	// the time of all that.
	counts map[place]int
	total  map[int]int
	took   time.Duration
	// sent are all commands, for people.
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
	in.count(true)
	began := time.Now()
	fx.take(on, s.act)
	fx.pass(window)
	in.count(false)
	for end := time.Now().Add(recovery); f != nil && time.Now().Before(end) && (!in.over() || !fx.is(want)); {
		fx.tick(beat)
	}
	for _, k := range fx.keas {
		out.sent = append(out.sent, "-- "+k.ClientConfig().URL)
		out.sent = append(out.sent, k.Log()...)
		k.ResetLog()
	}
	fx.pass(rest)
	out.met = in.met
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

// ours returns what each server has beside the reservations of others; with the store, if that is
// another one than it writes to.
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

// pass lets time pass, in which the controller tries again what has failed.
func (fx *fixture) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		fx.tick(beat)
	}
}

// is reports whether everything is as it is wanted.
func (fx *fixture) is(want *result) bool {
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

// hostsOf returns what is in the stores of a server.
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

// full returns all of a reservation on a server.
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

// check returns what is wrong with a run without a fault: each server must hold the hosts that the
// script expects in the store that it writes to, and the resources must be in the expected states.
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

// violations returns what is wrong with a run that a fault met, compared with the one without a fault.
func (got result) violations(want result) []string {
	out := got.wrong
	if diff := cmp.Diff(want.kea, got.kea); diff != "" {
		out = append(out, "Kea, -without the fault +with it:\n"+diff)
	}
	if diff := cmp.Diff(want.resources, got.resources); diff != "" {
		out = append(out, "resources, -without the fault +with it:\n"+diff)
	}
	for server, n := range got.total {
		if most := int(float64(want.total[server])*float64(got.took)/float64(want.took)) + commandsMore; n > most {
			out = append(out, fmt.Sprintf("kea%d was sent %d commands, want %d at most", server, n, most))
		}
	}
	return out
}
