// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	goruntime "runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	"golang.org/x/time/rate"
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

// environment is a control plane, by way of its client, and the provider that serves it.
type environment struct {
	client   client.WithWatch
	provider *provider
}

// shared is what almost all tests of the package share.
var shared struct {
	environment

	plane   *testenv.ControlPlane
	program string // the provider's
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
	if err := flag.Set("test.parallel", strconv.Itoa(min(4*goruntime.GOMAXPROCS(0), 16))); err != nil {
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
	if shared.program, err = testenv.BuildProvider(dir, *raceProvider); err != nil {
		return 1, err
	}
	socket := filepath.Join(dir, "changelogs.sock")
	if shared.changes, err = startChangeLog(socket); err != nil {
		return 1, err
	}
	defer shared.changes.server.Stop()
	flags := []string{
		"--debug",                         // Tests read in the log what is reconciled.
		"--max-concurrent-reconciles=64",  // Tests whose Kea hangs must not make the others wait.
		"--allowed-kea-hosts=*,127.0.0.1", // Servers of tests are on this machine.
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
	for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, coordinationv1.AddToScheme, rbacv1.AddToScheme, extv1.AddToScheme, v1alpha1.AddToScheme, vitistack.AddToScheme} {
		if err := add(s); err != nil {
			return nil, err
		}
	}
	// Our type has only what the provider reads; these are what a user writes.
	s.AddKnownTypes(crds.GroupVersion, &crds.NetworkNamespace{}, &crds.NetworkNamespaceList{})
	cfg := rest.CopyConfig(plane.Config)
	cfg.QPS = -1 // Tests that wait ask often, and are not to wait for each other.
	return client.NewWithWatch(cfg, client.Options{Scheme: s})
}

// provider is the provider's program, running.
type provider struct {
	metrics string // the address
	logFile string
	cmd     *exec.Cmd

	lastScrape lastScrape
}

// startProvider starts the provider's program and waits until it is ready. The
// folder is its own.
func startProvider(dir string, kubeconfig []byte, flags, env []string) (*provider, error) {
	file := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(file, kubeconfig, 0o600); err != nil {
		return nil, err
	}
	metrics, err := testenv.FreeAddress()
	if err != nil {
		return nil, err
	}
	health, err := testenv.FreeAddress()
	if err != nil {
		return nil, err
	}
	p := &provider{logFile: filepath.Join(dir, "provider.log"), metrics: metrics, lastScrape: lastScrape{limit: rate.NewLimiter(4, 4)}}
	log, err := os.Create(p.logFile)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	// A poll that never comes shows that changes come as events.
	p.cmd = exec.Command(shared.program, "--poll=24h", "--metrics-bind-address="+p.metrics, "--health-probe-bind-address="+health)
	p.cmd.Args = slices.Concat(p.cmd.Args, testenv.ShippedFlags(), flags)
	// Cached objects share their parts (see cached.Share), so an edit in place would corrupt many of them.
	// client-go's mutation detector ends the provider after such an edit.
	p.cmd.Env = slices.Concat(testenv.ProviderEnviron(), []string{"KUBECONFIG=" + file, "KUBE_CACHE_MUTATION_DETECTOR=true"}, env)
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	p.cmd.SysProcAttr = mortal()
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the provider: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), testenv.Patience)
	defer cancel()
	for range time.Tick(50 * time.Millisecond) {
		_, err := httpGet(ctx, "http://"+health+"/readyz")
		if err == nil {
			_, err = httpGet(ctx, "http://"+p.metrics+"/metrics") // The two servers start independently.
		}
		if err == nil {
			return p, nil
		}
		if ctx.Err() != nil {
			break
		}
	}
	p.stop()
	return nil, fmt.Errorf("the provider did not get ready:\n%s", tail(p.getLog(), 30))
}

func (p *provider) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait()
}

func (p *provider) getLog() string {
	b, _ := os.ReadFile(p.logFile)
	return string(b)
}

// getLogLinesWith returns the lines of the log that contain a text.
func (p *provider) getLogLinesWith(text string) (lines []string) {
	log, err := os.Open(p.logFile)
	if err != nil {
		return nil
	}
	defer func() { _ = log.Close() }()
	scanner := bufio.NewScanner(log)
	scanner.Buffer(make([]byte, bufio.MaxScanTokenSize), math.MaxInt)
	for wanted := []byte(text); scanner.Scan(); {
		if bytes.Contains(scanner.Bytes(), wanted) {
			lines = append(lines, scanner.Text()+"\n")
		}
	}
	return lines
}

// httpGet reads a URL; another status than 200 is an error.
func httpGet(ctx context.Context, url string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	req.Header.Set("Accept-Encoding", "identity") // The provider is on this machine.
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	b, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(b), err
}

func tail(s string, lines int) string {
	all := strings.Split(strings.TrimSpace(s), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
