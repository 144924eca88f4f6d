// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// BenchmarkCommands measures doctor, list, import and plan against a Kea, without a cluster.
func BenchmarkCommands(b *testing.B) { measure(b, commands) }

// commands runs each command once. plan reads the output of import.
func commands(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	program := buildProvider(b)
	dir := b.TempDir()
	subnets := populatedSubnets(n)
	writeLeases(b, dir, 0, n)
	options := testenv.KeaOptions{Subnets: subnets}
	testenv.NewRelay(b, 1).Configure(0, &options) // doctor fails for a Kea without interfaces.
	kea, stop, err := testenv.NewKea(dir, options)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(stop)
	r := &report{section: "Commands", machines: n}
	r.about = fmt.Sprintf("%s; Kea %s; load average %s", describeComputer(), keaVersion(b, kea.URL), loadAverage())
	fmt.Fprintln(os.Stdout, r.about)

	run := func(timeRow, memoryRow string, args ...string) []byte {
		u := runCommand(b, program, append(args, "--kea-url", delayed(b, kea.URL, *delayFlag)))
		r.step(args[0], []row{
			{what: timeRow, got: fmt.Sprintf("%.1f s (CPU %.1f s)", u.took.Seconds(), u.cpu.Seconds())},
			{what: memoryRow, got: fmt.Sprintf("%.0f", u.peak)},
		})
		return u.stdout
	}
	run("doctor: time", "doctor: peak resident memory, MB", "doctor")
	table := run("list: time", "list: peak resident memory, MB", "list")
	if got := bytes.Count(table, []byte("\n")) - 1; got != n {
		b.Fatalf("list printed %d addresses, want %d", got, n)
	}
	manifests := run("import: time", "import: peak resident memory, MB", "import")
	want := n + len(subnets)
	if got := bytes.Count(manifests, []byte("\nkind: ")); got != want {
		b.Fatalf("import printed %d manifests, want %d", got, want)
	}
	file := filepath.Join(dir, "import.yaml")
	if err := os.WriteFile(file, manifests, 0o600); err != nil {
		b.Fatal(err)
	}
	run("plan: time", "plan: peak resident memory, MB", "plan", "-f", file)

	kea.EditConfig(b, func(o *testenv.KeaOptions) { o.Subnets[0].Reservations = nil })
	kea.Restart(b)
	manifests = run("import --leases: time", "import --leases: peak resident memory, MB", "import", "--leases", "--manage")
	if got := bytes.Count(manifests, []byte("\nkind: KeaReservation")); got != n {
		b.Fatalf("import --leases printed %d reservations, want %d", got, n)
	}
	r.took = time.Since(began)
	return r
}

// populatedSubnets returns the subnet of the machines with n reservations, and one more subnet for
// every 50 machines.
func populatedSubnets(n int) []testenv.Subnet {
	subnets := []testenv.Subnet{{ID: 1, Prefix: prefix}}
	for i := range n {
		subnets[0].Reservations = append(subnets[0].Reservations, object{
			"hw-address": macOf(i),
			"ip-address": addressOf(i),
			"hostname":   fmt.Sprintf("vm%d.example.com", i),
		})
	}
	for i := range n / 50 {
		network := fmt.Sprintf("10.%d.%d.", i>>8, i&255)
		subnets = append(subnets, testenv.Subnet{
			ID:     2 + i,
			Prefix: network + "0/24",
			Pools:  []string{network + "100 - " + network + "200"},
			Extra:  object{"option-data": []object{{"name": "routers", "data": network + "1"}}},
		})
	}
	return subnets
}

// commandRun is the output and the cost of a command. peak is its peak resident memory in MB.
type commandRun struct {
	stdout    []byte
	took, cpu time.Duration
	peak      float64
}

// runCommand runs a command that must exit with status 0.
func runCommand(b *testing.B, program string, args []string) commandRun {
	b.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(b.Context(), program, args...)
	cmd.Env = testenv.ProviderEnviron()
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	began := time.Now()
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	// The peak in a child's resource usage includes the memory of its parent, so poll /proc instead.
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for peak := 0.0; ; {
		select {
		case <-tick.C:
			_, _, peakSoFar := memory(cmd.Process.Pid)
			peak = max(peak, peakSoFar)
		case err := <-exited:
			if err != nil {
				b.Fatalf("provider %s: %v\n%.2000s\n%.2000s", strings.Join(args, " "), err, &stderr, &stdout)
			}
			return commandRun{
				stdout: stdout.Bytes(),
				took:   time.Since(began),
				cpu:    cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(),
				peak:   peak,
			}
		}
	}
}
