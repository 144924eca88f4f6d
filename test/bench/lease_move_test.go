// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// movedLeases does not depend on SIZE, because one move is limited to 65,536 leases and takes linear time.
const movedLeases = 10_000

// BenchmarkLeases measures provider lease move on a hot-standby pair.
func BenchmarkLeases(b *testing.B) { measure(b, leaseMove) }

func leaseMove(b *testing.B, _ int) *report {
	b.Helper()
	began := time.Now()
	program := buildProvider(b)
	options := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix}}}
	pair := testenv.StartKeaPair(b, "hot-standby", options, options)
	for _, server := range pair {
		server.AwaitHAState(b, "hot-standby")
	}
	arguments := []string{"lease", "move", "1", prefix}
	for _, server := range pair {
		addLeasesAndReplaceSubnet(b, newKeaClient(server.URL))
		arguments = append(arguments, "--kea-url", delayed(b, server.URL, *delayFlag))
	}

	r := &report{section: "Lease move", machines: movedLeases}
	r.about = fmt.Sprintf("%s; Kea %s; load average %s", describeComputer(), keaVersion(b, pair[0].URL), loadAverage())
	run := runCommand(b, program, arguments)
	if got, want := bytes.Count(run.stdout, []byte(": moved ")), len(pair)*movedLeases; got != want {
		b.Fatalf("lease move printed %d moves, want %d", got, want)
	}
	r.step("lease", []row{
		{what: "lease move: time", got: fmt.Sprintf("%.1f s (CPU %.1f s)", run.took.Seconds(), run.cpu.Seconds())},
		{what: "lease move: peak resident memory, MB", got: fmt.Sprintf("%.0f", run.peak)},
	})
	r.took = time.Since(began)
	return r
}

// addLeasesAndReplaceSubnet leaves a server with the subnet 2, and with leases of the deleted subnet 1.
func addLeasesAndReplaceSubnet(b *testing.B, c *keaClient) {
	b.Helper()
	for i := range movedLeases {
		if err := c.lease(b.Context(), i); err != nil {
			b.Fatal(err)
		}
	}
	if err := c.do(b.Context(), "subnet4-del", object{"id": 1}); err != nil {
		b.Fatal(err)
	}
	if err := c.do(b.Context(), "subnet4-add", object{"subnet4": []object{{"id": 2, "subnet": prefix}}}); err != nil {
		b.Fatal(err)
	}
}
