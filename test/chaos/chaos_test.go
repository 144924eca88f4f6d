// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/vitistack/provider-kea/internal/testenv"
)

var (
	timeFlag    = flag.Duration("time", 0, "how long to keep starting random rounds, or the duration of the soak test")
	seedFlag    = flag.Uint64("seed", 0, "seed of the random histories; 0 uses the current time")
	historyFlag = flag.String("history", "", "file with a recorded history to play instead of all others")
	shrinkFlag  = flag.Duration("shrink", 0, "how long to search for the shortest failing history")
)

// roundLength is the duration of a round's history.
const roundLength = 45 * time.Second

func TestMain(m *testing.M) {
	ctrl.SetLogger(klog.NewKlogr())
	os.Exit(m.Run())
}

// TestChaos plays the recorded histories, and then random histories until the time is up.
func TestChaos(t *testing.T) {
	if *timeFlag == 0 && *historyFlag == "" {
		t.Skip("this test takes minutes: run make chaos")
	}
	program := mustBuild(t, testenv.BuildProviderWithRaceDetector)
	fx := newFixture(t, program)
	playRecorded(t, fx, cmp.Or(*historyFlag, "testdata/*.txt"))
	if *historyFlag != "" {
		return
	}
	seed := *seedFlag
	if seed == 0 {
		seed = uint64(time.Now().UnixNano())
	}
	fmt.Printf("chaos: SEED=%d\n", seed)
	began := time.Now()
	counts := map[string]int{}
	for n := uint64(0); n == 0 || time.Since(began) < *timeFlag; n++ {
		h := plan(rand.New(rand.NewPCG(seed, n)), round(int(n)))
		h.count(counts)
		start := time.Now()
		if wrong := fx.play(h); wrong != "" {
			t.Errorf("SEED=%d, round %d:\n%s\n\nHistory:\n%s", seed, n, wrong, h)
			t.Fatal(shrink(t, program, h))
		}
		fmt.Printf("chaos: round %d: %d steps, passed after %.0f s\n", n, len(h), time.Since(start).Seconds())
	}
	fmt.Printf("chaos: SEED=%d, %.0f s:%s\n", seed, time.Since(began).Seconds(), summary(counts))
}

// playRecorded plays the histories in the files that match a pattern.
func playRecorded(t *testing.T, fx *fixture, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("cannot find the history %s: %v", pattern, err)
	}
	for _, file := range files {
		h, err := readHistory(file)
		if err != nil {
			t.Fatal(err)
		}
		if wrong := fx.play(h); wrong != "" {
			t.Fatalf("%s: %s", file, wrong)
		}
	}
}

func summary(counts map[string]int) string {
	var b strings.Builder
	for _, verb := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(&b, " %s %d", verb, counts[verb])
	}
	return b.String()
}

// play plays one round: the history, the recovery, an outage of kea-dhcp6, and the deletion of all
// resources. It returns the violated checks, or "" if the round passed.
func (fx *fixture) play(h history) string {
	if wrong := fx.runAndAwait(h); wrong != "" {
		return wrong
	}
	if wrong := fx.checkNothingStale(); wrong != "" {
		return wrong
	}
	if wrong := fx.checkClients(); wrong != "" {
		return wrong
	}
	if wrong := fx.correctRefused(); wrong != "" {
		return "after the correction of the refused KeaSubnets: " + wrong
	}
	if wrong := fx.checkDHCP6Outage(); wrong != "" {
		return wrong
	}
	for _, s := range fx.fleet.liveSubnets(families...) {
		if err := fx.deleteSubnet(s, nil); err != nil {
			return err.Error()
		}
	}
	machines := slices.Collect(maps.Keys(fx.fleet.machines))
	reservations := slices.Collect(maps.Keys(fx.fleet.reservations))
	for _, name := range slices.Concat(machines, reservations) {
		if err := fx.deleteObject([]string{name}); err != nil {
			return err.Error()
		}
	}
	if err := fx.deleteBooted(); err != nil {
		return err.Error()
	}
	if wrong := fx.await(families...); wrong != "" {
		return "after the deletion of everything: " + wrong
	}
	if err := fx.clear(); err != nil {
		return err.Error()
	}
	return fx.findRaceOrPanic()
}

// correctRefused removes the option that Kea refuses from all KeaSubnets, and waits for the result.
// It returns the violated checks.
func (fx *fixture) correctRefused() string {
	refused := slices.DeleteFunc(fx.fleet.liveSubnets(families...), func(s *managedSubnet) bool { return !s.refused })
	if len(refused) == 0 {
		return ""
	}
	for _, s := range refused {
		if err := fx.correctSubnet(s); err != nil {
			return err.Error()
		}
	}
	return fx.await(families...)
}

// runAndAwait runs a history and waits for the provider to recover. It returns the violated checks.
func (fx *fixture) runAndAwait(h history) (wrong string) {
	ctx, cancel := context.WithCancel(fx.t.Context())
	watchers := []func(context.Context) error{fx.watchRanges}
	// These two watchers list all resources of a kind, which would distort the soak test.
	if h.contains("contend") {
		watchers = append(watchers, fx.watchOwners)
	}
	if h.contains("register") {
		watchers = append(watchers, fx.watchBooted)
	}
	for _, s := range fx.keas {
		watchers = append(watchers, s.watchSubnetIDs)
	}
	watched := make(chan error, len(watchers))
	for _, watch := range watchers {
		go func() { watched <- watch(ctx) }()
	}
	defer func() {
		cancel()
		for range cap(watched) {
			if err := <-watched; err != nil {
				wrong = strings.TrimSpace(err.Error() + "\n" + wrong)
			}
		}
	}()
	if err := fx.run(h); err != nil {
		return err.Error()
	}
	fx.fleet.finishMoves()
	if err := fx.settleLeases(families...); err != nil {
		return err.Error()
	}
	if err := fx.rebootAll(); err != nil {
		return err.Error()
	}
	return cmp.Or(fx.await(families...), fx.findRaceOrPanic())
}

// findRaceOrPanic returns the first data race or panic in the logs of the replicas.
func (fx *fixture) findRaceOrPanic() string {
	for _, name := range replicas {
		if p, ok := fx.targets[name].(*program); ok {
			if report := p.findRaceOrPanic(); report != "" {
				return name + ": " + report
			}
		}
	}
	return ""
}

// run executes each step at its time, and then ends all faults. A user's step can be late, because
// it is retried while a fault blocks it.
func (fx *fixture) run(h history) error {
	began := time.Now()
	users := make(chan error, 1)
	go func() { users <- fx.runSteps(began, h.withoutFaults()) }()
	err := fx.runSteps(began, h.faults())
	return errors.Join(err, fx.endFaults(), fx.try(fx.webhook.remove), <-users)
}

func (fx *fixture) runSteps(began time.Time, h history) error {
	for _, s := range h {
		select {
		case <-fx.t.Context().Done():
			return fx.t.Context().Err()
		case <-time.After(s.at - time.Since(began)):
		}
		if err := fx.do(s); err != nil {
			return err
		}
	}
	return nil
}

// endFaults mends all links, and thaws or starts all targets.
func (fx *fixture) endFaults() error {
	for _, l := range fx.links {
		l.mend()
	}
	// Start the databases first, because Kea needs them to start.
	for _, name := range slices.Concat([]string{"postgres", "mysql", "apiserver"}, keaNames, []string{"webhook"}, replicas) {
		if f, ok := fx.targets[name].(freezer); ok {
			f.thaw()
		}
		if err := fx.targets[name].start(); err != nil {
			return err
		}
	}
	return nil
}

// clear deletes all leases and resets the NetworkNamespaces. It deletes leases one by one, because
// leases that lease4-wipe removes from memory return from the lease file after a kill.
func (fx *fixture) clear() error {
	err := fx.try(func(ctx context.Context) error {
		for _, s := range fx.keas {
			for device := range fx.fleet.leased[s.family] {
				if err := s.release(ctx, addressIn(s.family, device)); err != nil {
					return err
				}
			}
		}
		return fx.clearBootLeases(ctx)
	})
	fx.fleet.leased = newFleet().leased
	err = errors.Join(err, fx.clearRanges(), fx.deleteNetworkNamespaces())
	for namespace, config := range firstConfigs() {
		err = errors.Join(err, fx.move([]string{namespace, config}))
	}
	return err
}

// shrink searches for the shortest part of a history that fails on new servers.
func shrink(t *testing.T, program string, h history) string {
	t.Helper()
	fails := func(h history) bool {
		if h.sharesDevices() {
			return false // This history would fail for a different reason.
		}
		var wrong string
		t.Run("retry", func(t *testing.T) { wrong = newFixture(t, program).play(h) })
		return wrong != ""
	}
	if *shrinkFlag == 0 {
		return "To search for a shorter history, run make chaos."
	}
	deadline := time.Now().Add(*shrinkFlag)
	if !fails(h) {
		return "The same history did not fail on new servers."
	}
	return fmt.Sprintf("The shortest history that failed on new servers:\n%s", shortest(h, deadline, fails))
}
