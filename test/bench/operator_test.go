// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// operatorMachines limits the fleet in a comparison with kea-operator.
const operatorMachines = 1000

// BenchmarkOperator compares how fast kea-operator and the provider pin a later lease, and what idle machines cost.
func BenchmarkOperator(b *testing.B) { measure(b, compareOperation) }

func compareOperation(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	n = min(n, operatorMachines)
	r := &report{section: "Operation compared with kea-operator", machines: n}
	version := operatorVersion(b)
	all := n + waitingMachines
	var ourDelay, theirDelay string
	var ours, theirs idleCost
	inNewWorld(b, "kea-operator", n, 0, func(w *world) {
		r.about = fmt.Sprintf("%s; kea-operator %s", w.about(), version)
		w.pin(w.startOperator(), n)
		theirDelay = w.bootLater(n)
		defer w.startRenewals(w.relay, 0, all, parsedAddressOf)()
		theirs = w.idle()
	})
	inNewWorld(b, "provider-kea", n, 0, func(w *world) {
		w.startProvider()
		w.pin(w.provider.pid(), n)
		ourDelay = w.bootLater(n)
		ours = w.idleProvider(all)
	})
	r.step("operator", []row{
		{what: "provider-kea: time from a later lease to its reservation, p50 / p99", got: ourDelay},
		{what: "kea-operator: time from a later lease to its reservation, p50 / p99", got: theirDelay},
		{what: "provider-kea, idle: API writes per machine and day", got: perMachineAndDay(ours.writes, all)},
		{what: "kea-operator, idle: API writes per machine and day", got: perMachineAndDay(theirs.writes, all)},
		{what: "provider-kea, idle: commands per machine and hour", got: formatPerItem(ours.commandsPerHour, all)},
		{what: "kea-operator, idle: commands per machine and hour", got: formatPerItem(theirs.commandsPerHour, all)},
	})
	r.took = time.Since(began)
	return r
}

// inNewWorld runs steps with servers of their own, so that no program finds the data or the warm caches of another.
func inNewWorld(b *testing.B, name string, n int, delay time.Duration, steps func(*world)) {
	b.Helper()
	if !b.Run(name, func(b *testing.B) { steps(newDelayedWorld(b, n, delay)) }) {
		b.FailNow()
	}
}

func operatorVersion(b *testing.B) string {
	b.Helper()
	info, err := buildinfo.ReadFile(*operatorFlag)
	if err != nil {
		b.Fatalf("cannot read the kea-operator binary %q: build kea-operator, and set OPERATOR to the binary: %v", *operatorFlag, err)
	}
	return info.Main.Version
}

// startOperator starts kea-operator with its default settings, except that it pins later leases, as the provider does.
// It returns the process ID.
func (w *world) startOperator() int {
	w.b.Helper()
	dir := w.b.TempDir()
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
	cmd := exec.Command(*operatorFlag, "--health-probe-bind-address="+freeAddress(w.b))
	cmd.Env = append(os.Environ(), "KUBECONFIG="+config, "KEA_URL="+w.delayed(w.kea.URL), "KEA_PIN_RESERVATIONS=enforce")
	cmd.Stdout = log
	cmd.Stderr = log
	testenv.DieWithParent(cmd)
	if err := cmd.Start(); err != nil {
		w.b.Fatalf("cannot start kea-operator: %v", err)
	}
	w.b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd.Process.Pid
}
