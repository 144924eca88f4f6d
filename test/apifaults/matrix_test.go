// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

var kinds = []*kind{&reservations, &reservations6, &subnets, &subnets6}

const (
	// sampleRate selects the sample: without -every-fault, one case in sampleRate runs. It equals the
	// number of faults, so that each write receives one fault.
	sampleRate = 13
	// extraCommands is the number of additional Kea commands that a fault may cause.
	extraCommands = 60
)

// A script is a scenario in which a user changes resources, or something happens to Kea.
type script struct {
	name, what string
	// before prepares the scenario, and may be nil. Faults are injected only once act has begun.
	before, act func(*fixture)
	// want is what kind.owned returns for each server at the end, and ready is the reason of the Ready
	// condition of the only remaining resource. Both are empty if nothing must remain.
	want  string
	ready xpv2.ConditionReason
	// never is the DHCPv4 name of a Kea command that must not be sent once act has begun.
	never string
	// servers is the minimum number of Kea servers.
	servers int
}

// result is the outcome of a script.
type result struct {
	// state describes Kea and the resources, and problems lists the violated checks.
	state, problems []string
	// writes lists the API server writes into which a fault can be injected.
	writes []string
	// commands counts the Kea commands that read or write a single object.
	commands int
	injected bool
}

// play runs a script and injects a fault into write number at, counting from 1. f may be nil.
func (s script) play(t *testing.T, k *kind, servers int, f *fault, at int) result {
	fx := newFixture(t, k, servers)
	foreign := fx.keaState()
	if s.before != nil {
		s.before(fx)
	}
	fx.advance(20 * time.Second)
	defer func() { fx.provider.end() }()
	fx.fault = f
	fx.faultAt = at
	fx.counting = true
	for _, server := range fx.keas {
		server.ResetCommands()
	}
	s.act(fx)
	fx.advance(40 * time.Second)
	fx.counting = false
	fx.advance(100 * time.Second)

	out := result{writes: fx.writes, injected: fx.injected}
	for _, server := range fx.keas {
		for command, n := range server.Commands() {
			listsObjects := command == "reservation-get-page" || command == k.family.Name("subnet4-list")
			if strings.HasPrefix(command, k.commandPrefix) && !listsObjects {
				out.commands += n
			}
			if command == k.family.Name(s.never) {
				out.problems = append(out.problems, "Kea received "+command)
			}
		}
	}
	out.state = fx.state()
	for _, line := range foreign {
		if !slices.Contains(out.state, line) {
			out.problems = append(out.problems, "an unrelated object has changed: "+line)
		}
	}
	out.problems = append(out.problems, s.check(fx)...)
	return out
}

// check compares Kea and the resources with the script's expectations.
func (s script) check(fx *fixture) (problems []string) {
	s.want = inFamily(fx.kind.family, s.want)
	for i := range fx.keas {
		if got := strings.Join(fx.kind.owned(fx, i), "; "); got != s.want {
			problems = append(problems, fmt.Sprintf("kea%d has %q, want %q", i+1, got, s.want))
		}
	}
	var reasons []string
	for _, mg := range fx.list() {
		reasons = append(reasons, mg.GetName()+" "+string(mg.GetCondition(xpv2.TypeReady).Reason))
	}
	owner, _, _ := strings.Cut(strings.TrimPrefix(s.want, namespace+"/"), " ")
	if s.ready == v1alpha1.ReasonAlreadyExists {
		owner = "a" // The remaining resource owns nothing.
	}
	got := strings.Join(reasons, ", ")
	want := strings.TrimSpace(owner + " " + string(s.ready))
	if got != want {
		problems = append(problems, fmt.Sprintf("the resources and their Ready reasons are %q, want %q", got, want))
	}
	return problems
}

// TestAPIFaults injects every fault into every API server write of every script. After the fault,
// Kea and the resources must be in the same state as without the fault. By default, only a sample
// runs. To run all cases, or to update their table in testdata/faults.md:
//
//	go test ./test/apifaults -run TestAPIFaults -every-fault
//	go test ./test/apifaults -run TestAPIFaults -update
func TestAPIFaults(t *testing.T) {
	var mu sync.Mutex // guards writes and cases
	writes := map[string][]string{}
	cases := 0
	scripts := 0
	for _, k := range kinds {
		scripts += len(k.scripts)
		t.Run(k.name, func(t *testing.T) {
			for _, s := range k.scripts {
				t.Run(s.name, func(t *testing.T) {
					t.Parallel()
					for servers := max(1, s.servers); servers <= 2; servers++ {
						want := s.playWithFaults(t, k, servers)
						mu.Lock()
						writes[k.name+"/"+s.name] = want.writes
						cases += len(want.writes) * len(faults)
						mu.Unlock()
					}
				})
			}
		})
	}
	t.Logf("the full matrix has %d cases", cases)
	if len(writes) == scripts {
		checkTable(t, writes)
	}
}

// playWithFaults runs a script without a fault, and then with each fault at each write. It returns
// the result of the first run.
func (s script) playWithFaults(t *testing.T, k *kind, servers int) (want result) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { want = s.play(t, k, servers, nil, 0) })
	if len(want.problems) > 0 {
		t.Fatalf("%d servers, without a fault: %s\n%s", servers, strings.Join(want.problems, "\n"), strings.Join(want.state, "\n"))
	}
	if len(want.writes) == 0 {
		t.Error("the script causes no write that could fail")
	}
	for at, what := range want.writes {
		for i, f := range faults {
			inSample := (i+3*at+servers+len(s.name))%sampleRate == 0
			if !*everyFault && !inSample {
				continue
			}
			var got result
			synctest.Test(t, func(t *testing.T) { got = s.play(t, k, servers, &f, at+1) })
			name := fmt.Sprintf("%d servers, %s at write %d (%s)", servers, f.name, at+1, what)
			for _, problem := range got.problems {
				t.Errorf("%s: %s", name, problem)
			}
			if diff := cmp.Diff(want.state, got.state); diff != "" || !got.injected {
				t.Errorf("%s, injected %t: -without the fault +with it:\n%s\n%q", name, got.injected, diff, got.writes)
			}
			if got.commands > want.commands+extraCommands {
				t.Errorf("%s: %d commands, %d without the fault", name, got.commands, want.commands)
			}
		}
	}
	return want
}
