// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"flag"
	"io"
	"testing"

	"go.uber.org/goleak"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

// TestMain checks for leaked goroutines. It also silences controller-runtime and client-go, which
// log at length when the tests delete CRDs under running informers.
func TestMain(m *testing.M) {
	quiet := zap.New(zap.WriteTo(io.Discard))
	log.SetLogger(quiet)
	klog.SetLogger(quiet)
	flag.Parse()
	// The default is one test per core, but these tests mostly wait for events.
	_ = flag.Set("test.parallel", "32") // fails only if there is no such flag
	goleak.VerifyTestMain(m)
}
