// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestPlan checks that a seed determines the history, that a history can be written and parsed, and
// that every fault ends.
func TestPlan(t *testing.T) {
	planned := func(seed uint64) history { return plan(rand.New(rand.NewPCG(seed, 0)), round(0)) }
	h := planned(1)
	if diff := cmp.Diff(h.String(), planned(1).String()); diff != "" {
		t.Errorf("one seed gave two histories: -first, +second:\n%s", diff)
	}
	if h.String() == planned(2).String() {
		t.Error("two seeds have the same history")
	}
	file := filepath.Join(t.TempDir(), "history")
	if err := os.WriteFile(file, []byte("# a comment\n\n"+h.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	read, err := readHistory(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(h.String(), read.String()); diff != "" {
		t.Errorf("-written, +read:\n%s", diff)
	}
	lasting := map[string]int{}
	for _, s := range h.faults() {
		switch s.verb {
		case "kill", "freeze", "cut", "sever":
			lasting[s.args[0]]++
		default:
			lasting[s.args[0]]--
		}
		if n := lasting[s.args[0]]; n < 0 || n > 1 {
			t.Errorf("%s: %d faults of %s are active", s, n, s.args[0])
		}
	}
	for on, n := range lasting {
		if n != 0 {
			t.Errorf("%d faults of %s do not end", n, on)
		}
	}
}

// TestPlanUsesAllVerbs checks that random histories contain every verb with the right number of
// arguments, and that a round uses no device numbers of the next round.
func TestPlanUsesAllVerbs(t *testing.T) {
	counts := map[string]int{}
	for seed := range uint64(20) {
		h := plan(rand.New(rand.NewPCG(seed, 0)), round(0))
		h.count(counts)
		for _, s := range h {
			if len(s.args) != verbs[s.verb].args {
				t.Fatalf("%s: want %d arguments", s, verbs[s.verb].args)
			}
			if s.verb != "subnet-machine" && s.verb != "subnet-reserve" {
				continue
			}
			if device, _ := strconv.Atoi(s.args[1]); device > firstDevice+numbersPerRound {
				t.Errorf("seed %d: %s: the device belongs to the next round", seed, s)
			}
		}
	}
	for name := range verbs {
		if counts[name] == 0 {
			t.Errorf("no history contains the verb %s", name)
		}
	}
}

// TestSharesDevices checks the detection of histories in which two machines have the same device.
func TestSharesDevices(t *testing.T) {
	for name, tc := range map[string]struct {
		reason string
		lines  []string
		want   bool
	}{
		"GivenUp": {
			reason: "A released device can move to another machine.",
			lines:  []string{"0 machine a/x 1,2", "1 devices a/x 1", "2 machine a/y 2", "3 delete a/x", "4 machine a/z 1"},
			want:   false,
		},
		"Kept": {
			reason: "Two machines have device 2.",
			lines:  []string{"0 machine a/x 1,2", "2 machine a/y 2"},
			want:   true,
		},
		"Again": {
			reason: "Two machines have device 2, which was added to the first machine later.",
			lines:  []string{"0 machine a/x 1", "1 devices a/x 1,2", "2 machine a/y 2"},
			want:   true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var h history
			for _, line := range tc.lines {
				s, err := parseStep(line)
				if err != nil {
					t.Fatal(err)
				}
				h = append(h, s)
			}
			if got := h.sharesDevices(); got != tc.want {
				t.Errorf("%s\nsharesDevices(): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}

// TestParseStep checks that an invalid line is an error.
func TestParseStep(t *testing.T) {
	for name, tc := range map[string]struct{ reason, line string }{
		"NoTime":  {"A step needs a time.", "kill kea1"},
		"NoVerb":  {"A step needs a verb.", "1.00"},
		"Unknown": {"The verb must exist.", "1.00 explode kea1"},
	} {
		t.Run(name, func(t *testing.T) {
			if s, err := parseStep(tc.line); err == nil {
				t.Errorf("%s\nparseStep(%q): %s, want an error", tc.reason, tc.line, s)
			}
		})
	}
}

// TestShortest checks that the steps which are irrelevant to a failure are removed.
func TestShortest(t *testing.T) {
	var all history
	for i := range 100 {
		all = append(all, step{at: time.Duration(i) * time.Second, verb: "kill"})
	}
	for name, tc := range map[string]struct {
		reason string
		needed []int
	}{
		"One":   {"One step is enough.", []int{63}},
		"Two":   {"Two distant steps are needed.", []int{3, 90}},
		"Three": {"Three steps are needed.", []int{10, 11, 77}},
		"None":  {"Every history fails.", nil},
	} {
		t.Run(name, func(t *testing.T) {
			hasAllNeededSteps := func(h history) bool {
				for _, i := range tc.needed {
					if !slices.ContainsFunc(h, func(s step) bool { return s.at == all[i].at }) {
						return false
					}
				}
				return true
			}
			got := shortest(all, time.Now().Add(time.Hour), hasAllNeededSteps)
			var want history
			for _, i := range tc.needed {
				want = append(want, all[i])
			}
			if tc.needed == nil {
				want = got[:min(1, len(got))] // A history keeps at least one step.
			}
			if diff := cmp.Diff(want.String(), got.String()); diff != "" {
				t.Errorf("%s\nshortest(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
	if got := shortest(all, time.Now(), func(history) bool { return true }); len(got) != len(all) {
		t.Errorf("shortest(...) of %d steps left %d steps after the deadline, want all", len(all), len(got))
	}
}

// TestCheckPublished checks that a booted machine may publish only its operating system's address.
func TestCheckPublished(t *testing.T) {
	for name, tc := range map[string]struct {
		published []string
		wantError bool
	}{
		"Nothing":  {nil, false},
		"System":   {[]string{"10.124.0.10"}, false},
		"Firmware": {[]string{"10.124.0.11"}, true},
		"Both":     {[]string{"10.124.0.10", "10.124.0.11"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			nc := newMachine("boot-pair/vm1", []int{1})
			nc.Annotations = map[string]string{annotationSystemAddress: "10.124.0.10"}
			nc.Status.NetworkInterfaces = make([]vitistack.NetworkConfigurationInterface, 1)
			nc.Status.NetworkInterfaces[0].IPv4Addresses = tc.published
			if err := checkPublished(nc); (err != nil) != tc.wantError {
				t.Errorf("checkPublished(...): %v, want an error: %t", err, tc.wantError)
			}
		})
	}
}

// TestLedger checks that the ledger detects each wrong address.
func TestLedger(t *testing.T) {
	const leased, leaseholder = poolFirst, 7
	resource := func(device, address int) v1alpha1.KeaReservation {
		r := newReservation("ranges/vm"+strconv.Itoa(device), pairConfig, subnet, identity{kea.TypeDUID, device}, addressOf(address))
		r.CreationTimestamp = metav1.Now()
		return *r
	}
	moved := resource(1, leased+1)
	deleted := resource(2, leased+1)
	moved.Status.AtProvider.IPAddress = addressOf(leased + 3).String()
	deleted.DeletionTimestamp = new(metav1.Now())
	for name, tc := range map[string]struct {
		resources []v1alpha1.KeaReservation
		want      string
	}{
		"Correct":      {[]v1alpha1.KeaReservation{resource(1, leased+1), resource(leaseholder, leased)}, ""},
		"Reused":       {[]v1alpha1.KeaReservation{resource(1, leased+1), deleted}, ""},
		"Changed":      {[]v1alpha1.KeaReservation{moved}, "published 10.123.210.2 and then 10.123.210.4"},
		"Duplicate":    {[]v1alpha1.KeaReservation{resource(1, leased+1), resource(2, leased+1)}, "both had 10.123.210.2"},
		"OthersLease":  {[]v1alpha1.KeaReservation{resource(1, leased)}, "while 10.123.210.1 was leased"},
		"OwnLeaseLost": {[]v1alpha1.KeaReservation{resource(leaseholder, leased+1)}, "while 10.123.210.1 was leased"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger()
			l.leases[slot{pairConfig, addressOf(leased)}] = rangeLease{identity{kea.TypeDUID, leaseholder}, time.Now().Add(-time.Minute)}
			err := l.record(tc.resources)
			if wantError := tc.want != ""; (err != nil) != wantError {
				t.Fatalf("record(...): %v, want %q", err, tc.want)
			}
			if err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("record(...): %v, want %q", err, tc.want)
			}
		})
	}
}
