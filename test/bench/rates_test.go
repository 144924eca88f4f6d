// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// BenchmarkRates compares how fast kea-operator and the provider pin existing leases. The programs take turns to go
// first, so that a change in the computer's speed affects both.
func BenchmarkRates(b *testing.B) {
	order := []contender{keaOperator, providerKea}
	measure(b, func(b *testing.B, n int) *report {
		b.Helper()
		slices.Reverse(order)
		return compareRates(b, n, order)
	})
}

// A contender is the name of a program in the comparison.
type contender string

const (
	keaOperator contender = "kea-operator"
	providerKea contender = "provider-kea"
)

// compareRates measures the programs with a near Kea, and then with a distant Kea.
func compareRates(b *testing.B, n int, order []contender) *report {
	b.Helper()
	began := time.Now()
	n = min(n, operatorMachines)
	r := &report{section: "Rates compared with kea-operator", machines: n}
	version := operatorVersion(b)
	compare := func(name string, delay time.Duration) (ours, theirs pinning) {
		for _, program := range order {
			inNewWorld(b, name+"/"+string(program), n, delay, func(w *world) {
				r.about = cmp.Or(r.about, fmt.Sprintf("%s; kea-operator %s; distant Kea at %s", w.about(), version, distance()))
				if program == keaOperator {
					theirs = w.pin(w.startOperator(), n)
					return
				}
				w.startProvider()
				defer w.profile("rates-" + name)()
				ours = w.pin(w.provider.pid(), n)
			})
		}
		return ours, theirs
	}
	ours, theirs := compare("near", 0)
	oursDistant, theirsDistant := compare("distant", distance())
	r.step("rates", []row{
		{what: "provider-kea: machines pinned per second", got: fmt.Sprintf("%.1f", ours.rate)},
		{what: "kea-operator: machines pinned per second", got: fmt.Sprintf("%.1f", theirs.rate)},
		{what: "provider-kea's rate as a multiple of kea-operator's", got: fmt.Sprintf("%.2f", ours.rate/theirs.rate)},
		{what: "Distant Kea: provider-kea's rate", got: fmt.Sprintf("%.1f", oursDistant.rate)},
		{what: "Distant Kea: kea-operator's rate", got: fmt.Sprintf("%.1f", theirsDistant.rate)},
		{what: "Distant Kea: multiple", got: fmt.Sprintf("%.2f", oursDistant.rate/theirsDistant.rate)},
		{what: "Distant Kea: provider-kea's share of its rate with a near Kea", got: fmt.Sprintf("%.0f%%", 100*oursDistant.rate/ours.rate)},
		{what: "provider-kea: API writes per machine", got: ours.writes},
		{what: "kea-operator: API writes per machine", got: theirs.writes},
		{what: "provider-kea: CPU per machine, ms", got: ours.cpu},
		{what: "kea-operator: CPU per machine, ms", got: theirs.cpu},
		{what: "provider-kea: resident memory, MB", got: ours.memory},
		{what: "kea-operator: resident memory, MB", got: theirs.memory},
	})
	r.took = time.Since(began)
	return r
}

// pinning contains the figures of a program that pins existing leases.
type pinning struct {
	rate                float64 // machines per second
	writes, cpu, memory string
}

// pin creates n machines that have a lease, and measures the process that pins them. The first
// machine is not measured: it shows that the program has started. The others are created at once.
func (w *world) pin(pid, n int) pinning {
	w.b.Helper()
	w.createMachines(1)
	testenv.Eventually(w.b, "the first machine to be Ready", func(context.Context) error {
		if len(w.machines.readyTimes(0, 1)) == 0 {
			return errBusy
		}
		return nil
	})
	n--
	before := w.awaitQuiet()
	cpu := cpuSeconds(pid)
	start := time.Now()
	first := w.createMachines(n)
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
