// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	goruntime "runtime"
	"strconv"
	"strings"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// An environment is the client of a control plane, and the provider that serves the control plane.
type environment struct {
	client   client.WithWatch
	provider *provider
}

// shared is the environment that most tests use.
var shared struct {
	environment

	plane   *testenv.ControlPlane
	program string // the path of the provider's binary
	changes *changeLog
}

// raceProvider is off by default, because the race detector makes the provider several times slower.
// make test-race sets it for the tests with the most concurrency.
var raceProvider = flag.Bool("race-provider", false, "build the provider with the race detector")

func TestMain(m *testing.M) {
	ctrl.SetLogger(klog.NewKlogr())
	code, err := runTests(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func runTests(m *testing.M) (int, error) {
	// Tests mostly wait. More than four per core only add heartbeats and polling to a busy machine.
	parallel := min(4*goruntime.GOMAXPROCS(0), 16)
	if err := flag.Set("test.parallel", strconv.Itoa(parallel)); err != nil {
		return 1, err
	}
	flag.Parse()
	// The servers inherit GOGC, which trades memory for CPU time.
	if err := os.Setenv("GOGC", cmp.Or(os.Getenv("GOGC"), "400")); err != nil {
		return 1, err
	}
	theirs, err := vitiStackCRDs()
	if err != nil {
		return 1, err
	}
	plane, stop, err := testenv.NewControlPlane(append(theirs, filepath.Join(testenv.Root(), "package", "crds"))...)
	if err != nil {
		return 1, err
	}
	defer stop()
	if shared.client, err = newClient(plane); err != nil {
		return 1, err
	}
	shared.plane = plane
	dir, err := os.MkdirTemp("", "provider-kea")
	if err != nil {
		return 1, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	build := testenv.BuildProvider
	if *raceProvider {
		build = testenv.BuildProviderWithRaceDetector
	}
	if shared.program, err = build(dir); err != nil {
		return 1, err
	}
	socket := filepath.Join(dir, "changelogs.sock")
	if shared.changes, err = startChangeLog(socket); err != nil {
		return 1, err
	}
	defer shared.changes.server.Stop()
	flags := []string{
		"--debug",                         // Tests count the reconciles in the log.
		"--max-concurrent-reconciles=64",  // Tests whose Kea hangs must not make the others wait.
		"--allowed-kea-hosts=*,127.0.0.1", // The tests' servers run on this machine.
		"--poll-state-metric=1s",          // A test waits for the metrics.
		// The parallel tests can overload this API server for longer than a Lease allows. Tests that stop the
		// provider or the API server have their own cluster, and keep leader election.
		"--leader-election=false",
		"--enable-changelogs", "--changelogs-socket-path=" + socket,
	}
	if shared.provider, err = startProvider(dir, plane.Kubeconfig, flags, nil); err != nil {
		return 1, err
	}
	defer shared.provider.stop()
	defer stopPostgres()
	defer stopIdleClusters()
	code := m.Run()
	if races := strings.Count(shared.provider.getLog(), "WARNING: DATA RACE"); races > 0 {
		return 1, fmt.Errorf("the provider has %d data races:\n%s", races, shared.provider.getLog())
	}
	if _, err := shared.provider.getMetrics(context.Background()); err != nil {
		return 1, fmt.Errorf("the shared provider no longer responds: %w; its log ends:\n%s", err, tail(shared.provider.getLog(), 200))
	}
	return code, nil
}

// vitiStackCRDs returns the files of the two VitiStack CRDs that the provider uses.
func vitiStackCRDs() ([]string, error) {
	dir, err := testenv.VitiStackCRDs()
	if err != nil {
		return nil, err
	}
	return []string{
		filepath.Join(dir, "vitistack.io_networkconfigurations.yaml"),
		filepath.Join(dir, "vitistack.io_networknamespaces.yaml"),
	}, nil
}

func newClient(plane *testenv.ControlPlane) (client.WithWatch, error) {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme,
		coordinationv1.AddToScheme,
		rbacv1.AddToScheme,
		extv1.AddToScheme,
		v1alpha1.AddToScheme,
		vitistack.AddToScheme,
	} {
		if err := add(s); err != nil {
			return nil, err
		}
	}
	// The provider's type has only the fields that it reads. Tests write the complete type, as users do.
	s.AddKnownTypes(crds.GroupVersion, &crds.NetworkNamespace{}, &crds.NetworkNamespaceList{})
	cfg := rest.CopyConfig(plane.Config)
	cfg.QPS = -1 // Polling tests must not throttle each other.
	return client.NewWithWatch(cfg, client.Options{Scheme: s})
}
