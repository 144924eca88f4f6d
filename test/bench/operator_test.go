// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// operatorFirst is the number of kea-operator's first machine, which is above the numbers of any fleet.
// operatorMachines limits the number of its machines.
const (
	operatorFirst    = 120_000
	operatorMachines = 1000
)

// BenchmarkOperator compares how fast kea-operator and the provider pin machines.
func BenchmarkOperator(b *testing.B) { measure(b, comparison) }

// comparison compares both programs with a near Kea, and then with a distant Kea.
func comparison(b *testing.B, n int) *report {
	b.Helper()
	info, err := buildinfo.ReadFile(*operatorFlag)
	if err != nil {
		b.Fatalf("cannot read the kea-operator binary %q: build kea-operator, and set OPERATOR to the binary: %v", *operatorFlag, err)
	}
	began := time.Now()
	n = min(n, operatorMachines)
	r := &report{section: "Comparison with kea-operator", machines: n}
	compare := func(name string, delay time.Duration) (ours, theirs pinning) {
		ok := b.Run(name, func(b *testing.B) {
			w := newDelayedWorld(b, n, delay)
			r.about = fmt.Sprintf("%s; kea-operator %s; distant Kea at %s", w.about(), info.Main.Version, distance())
			theirs = w.operator(*operatorFlag, n)
			w.startProvider()
			defer w.profile("comparison-" + name)()
			ours = w.pin(w.provider.pid(), 0, n)
			if delay == 0 {
				ours.leaseToReservation = w.bootLater(w.kea, n)
				ours.idle = w.idleProvider(n + waitingMachines)
			}
		})
		if !ok {
			b.FailNow()
		}
		return ours, theirs
	}
	ours, theirs := compare("near", 0)
	oursDistant, theirsDistant := compare("distant", distance())
	all := n + waitingMachines
	r.step("operator", []row{
		{what: "provider-kea: machines pinned per second", got: fmt.Sprintf("%.1f", ours.rate)},
		{what: "kea-operator: machines pinned per second", got: fmt.Sprintf("%.1f", theirs.rate)},
		{what: "provider-kea's rate as a multiple of kea-operator's", got: fmt.Sprintf("%.2f", ours.rate/theirs.rate)},
		{what: "Distant Kea: provider-kea's rate", got: fmt.Sprintf("%.1f", oursDistant.rate)},
		{what: "Distant Kea: kea-operator's rate", got: fmt.Sprintf("%.1f", theirsDistant.rate)},
		{what: "Distant Kea: multiple", got: fmt.Sprintf("%.2f", oursDistant.rate/theirsDistant.rate)},
		{what: "Distant Kea: provider-kea's share of its rate with a near Kea", got: fmt.Sprintf("%.0f%%", 100*oursDistant.rate/ours.rate)},
		{what: "provider-kea: time from a later lease to its reservation, p50 / p99", got: ours.leaseToReservation},
		{what: "kea-operator: time from a later lease to its reservation, p50 / p99", got: theirs.leaseToReservation},
		{what: "provider-kea: API writes per machine", got: ours.writes},
		{what: "kea-operator: API writes per machine", got: theirs.writes},
		{what: "provider-kea: CPU per machine, ms", got: ours.cpu},
		{what: "kea-operator: CPU per machine, ms", got: theirs.cpu},
		{what: "provider-kea: resident memory, MB", got: ours.memory},
		{what: "kea-operator: resident memory, MB", got: theirs.memory},
		{what: "provider-kea, idle: API writes per machine and day", got: perMachineAndDay(ours.idle.writes, all)},
		{what: "kea-operator, idle: API writes per machine and day", got: perMachineAndDay(theirs.idle.writes, all)},
		{what: "provider-kea, idle: commands per machine and hour", got: formatPerItem(ours.idle.commandsPerHour, all)},
		{what: "kea-operator, idle: commands per machine and hour", got: formatPerItem(theirs.idle.commandsPerHour, all)},
	})
	r.took = time.Since(began)
	return r
}

// pinning contains the figures of one program in the comparison.
type pinning struct {
	rate                float64 // machines per second
	writes, cpu, memory string
	leaseToReservation  string
	idle                idleCost
}

// pin creates n machines that have a lease, and measures the process that pins them. The first
// machine is not measured: it shows that the program has started. The others are created at once.
func (w *world) pin(pid, first, n int) pinning {
	w.b.Helper()
	w.createMachinesFrom(first, 1)
	testenv.Eventually(w.b, "the first machine to be Ready", func(context.Context) error {
		if len(w.machines.readyTimes(first, 1)) == 0 {
			return errBusy
		}
		return nil
	})
	first++
	n--
	before := w.awaitQuiet()
	cpu := cpuSeconds(pid)
	start := time.Now()
	w.createMachinesFrom(first, n)
	took := slices.MaxFunc(w.awaitReady(first, n), time.Time.Compare).Sub(start)
	spent := w.spentSince(before)
	perMachine := func(seconds float64) float64 { return 1000 * seconds / float64(n) }
	rss, _, _ := memory(pid)
	return pinning{
		rate:   float64(n) / took.Seconds(),
		writes: formatPerItem(spent.writes, n),
		memory: fmt.Sprintf("%.0f", rss),
		cpu: fmt.Sprintf("%.1f (API server %.1f, etcd %.1f)", perMachine(cpuSeconds(pid)-cpu),
			perMachine(spent.cpu[apiServerProgram]), perMachine(spent.cpu[etcdProgram])),
	}
}

// operator measures kea-operator with a separate Kea server, and then deletes its machines.
func (w *world) operator(program string, n int) pinning {
	w.b.Helper()
	dir := w.b.TempDir()
	writeLeases(w.b, dir, operatorFirst, n)
	relay := testenv.NewRelay(w.b, 1)
	k, stop, err := testenv.NewKea(dir, w.keaOptions(relay))
	if err != nil {
		w.b.Fatal(err)
	}
	defer stop()
	cmd := w.startOperator(program, dir, w.delayed(k.URL))
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	out := w.pin(cmd.Process.Pid, operatorFirst, n)
	if w.delay == 0 {
		out.leaseToReservation = w.bootLater(k, operatorFirst+n)
		n += waitingMachines
		stopRenewals := w.startRenewals(relay, operatorFirst, n, parsedAddressOf)
		out.idle = w.idle(k)
		stopRenewals()
	}
	w.parallel(n, workers, func(ctx context.Context, i int) error {
		return w.client.Delete(ctx, networkConfiguration(operatorFirst+i))
	})
	w.await("kea-operator's machines to be gone", seldom, func(ctx context.Context) error {
		list := &vitistack.NetworkConfigurationList{}
		if err := w.client.List(ctx, list); err != nil || len(list.Items) > w.created {
			return errBusy
		}
		return nil
	})
	return out
}

// startOperator starts kea-operator with its default settings, except that it pins later leases, as the provider does.
func (w *world) startOperator(program, dir, kea string) *exec.Cmd {
	w.b.Helper()
	config := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(config, w.plane.Kubeconfig, 0o600); err != nil {
		w.b.Fatal(err)
	}
	log, err := os.Create(filepath.Join(dir, "operator.log"))
	if err != nil {
		w.b.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	w.b.Cleanup(func() { w.showLog("kea-operator", log.Name()) })
	cmd := exec.Command(program, "--health-probe-bind-address="+freeAddress(w.b))
	cmd.Env = append(os.Environ(), "KUBECONFIG="+config, "KEA_URL="+kea, "KEA_PIN_RESERVATIONS=enforce")
	cmd.Stdout = log
	cmd.Stderr = log
	testenv.DieWithParent(cmd)
	if err := cmd.Start(); err != nil {
		w.b.Fatalf("cannot start kea-operator: %v", err)
	}
	return cmd
}
