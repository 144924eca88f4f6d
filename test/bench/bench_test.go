// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

var (
	sizeFlag     = flag.String("size", "1k", "how many machines, as 1k or 250")
	runsFlag     = flag.Int("runs", 1, "how often it is measured; the table has the medians then")
	profilesFlag = flag.String("profiles", "", "directory for the profiles of the provider and the API server in each step")
	operatorFlag = flag.String("operator", "", "kea-operator binary for the parts Rates, Operator and Backlog")
	previousFlag = flag.String("previous", "", "another provider binary that the parts Fleet, Database, Restart, Restore, Backlog and Plan measure too")
	delayFlag    = flag.Duration("delay", 0, "network delay per Kea command; the page is not updated")
	writeFlag    = flag.Bool("write", false, "update this size's column in docs/design/benchmarks.md, and redraw the chart")
)

// parseSize parses a number of machines. The subnet has addresses for at most 100,000.
func parseSize(s string) (int, error) {
	thousands, isThousands := strings.CutSuffix(s, "k")
	n, err := strconv.Atoi(thousands)
	if isThousands {
		n *= 1000
	}
	if err != nil || n < 10 || n > 100_000 {
		return 0, fmt.Errorf("cannot measure SIZE=%s: use 1k, 10k or 50k", s)
	}
	return n, nil
}

// patience is the timeout of a step. It is long, because a step must fail only if it never finishes.
const patience = 4 * time.Hour

func TestMain(m *testing.M) {
	ctrl.SetLogger(klog.NewKlogr())
	os.Exit(m.Run())
}

// measure repeats a run -runs times, each time with new servers.
func measure(b *testing.B, run func(b *testing.B, machines int) *report) {
	b.Helper()
	n, err := parseSize(*sizeFlag)
	if err != nil {
		b.Fatal(err)
	}
	if *profilesFlag != "" {
		if err := os.MkdirAll(*profilesFlag, 0o700); err != nil {
			b.Fatal(err)
		}
	}
	if *runsFlag < 1 {
		b.Fatalf("cannot measure RUNS=%d times: use 1 or more", *runsFlag)
	}
	var reports []*report
	for i := range *runsFlag {
		b.Run(strconv.Itoa(i+1), func(b *testing.B) {
			reports = append(reports, run(b, n))
			b.ReportMetric(0, "ns/op") // The total duration is meaningless.
		})
		if len(reports) <= i {
			return // The failed run has reported its error.
		}
		// Write the page after each run, because several runs with a large fleet take hours.
		if !*writeFlag || *delayFlag != 0 {
			continue
		}
		if err := median(reports).write(pagePath()); err != nil {
			b.Fatal(err)
		}
	}
	fmt.Fprintln(os.Stdout, median(reports))
}
