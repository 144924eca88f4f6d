// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// A ControlPlane is a real Kubernetes API server with etcd and the controllers for garbage
// collection, namespace deletion, role aggregation and quotas. It has no nodes.
type ControlPlane struct {
	Config     *rest.Config // with administrator rights
	Kubeconfig []byte       // the same credentials, for child processes
	Env        *envtest.Environment
}

// StartControlPlane starts a control plane that is stopped when the test ends,
// with the CRDs in the given files and folders.
func StartControlPlane(tb testing.TB, crdPaths ...string) *ControlPlane {
	tb.Helper()
	flags := apiServerFlags{}
	if _, isBenchmark := tb.(*testing.B); isBenchmark {
		// The API server would reread all objects every few minutes, and slow down whichever step is running.
		flags["feature-gates"] = "DetectCacheInconsistency=false"
	}
	return startControlPlane(tb, crdPaths, flags)
}

// StartControlPlaneWithPlugin is StartControlPlane with an additional admission plugin.
func StartControlPlaneWithPlugin(tb testing.TB, plugin string, crdPaths ...string) *ControlPlane {
	tb.Helper()
	return startControlPlane(tb, crdPaths, apiServerFlags{"enable-admission-plugins": plugin})
}

// apiServerFlags contains the values of additional flags, by name.
type apiServerFlags map[string]string

func startControlPlane(tb testing.TB, crdPaths []string, flags apiServerFlags) *ControlPlane {
	tb.Helper()
	NeedsServer(tb)
	c, stop, err := newControlPlane(crdPaths, flags)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(stop)
	return c
}

// NewControlPlane starts a control plane and returns it with the function that
// stops it.
func NewControlPlane(crdPaths ...string) (*ControlPlane, func(), error) {
	return newControlPlane(crdPaths, nil)
}

func newControlPlane(crdPaths []string, flags apiServerFlags) (*ControlPlane, func(), error) {
	bin, err := hackBin("kubernetes")
	if err != nil {
		return nil, nil, err
	}
	dir, err := os.MkdirTemp("", "controlplane")
	if err != nil {
		return nil, nil, fmt.Errorf("cannot create a directory for the control plane: %w", err)
	}
	removeDir := func() { _ = os.RemoveAll(dir) }
	env, err := startAPIServer(bin, dir, crdPaths, flags)
	if err != nil {
		removeDir()
		return nil, nil, err
	}
	stopAPIServer := func() {
		_ = env.Stop()
		removeDir()
	}
	c, manager, err := startControllers(env, bin, dir)
	if err != nil {
		stopAPIServer()
		return nil, nil, err
	}
	return c, func() {
		manager.stop()
		stopAPIServer()
	}, nil
}

func startAPIServer(bin, dir string, crdPaths []string, additional apiServerFlags) (*envtest.Environment, error) {
	assets, err := wrapWithDeathSignal(bin, dir)
	if err != nil {
		return nil, err
	}
	env := &envtest.Environment{
		BinaryAssetsDirectory:    assets,
		CRDDirectoryPaths:        crdPaths,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: Patience},
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: Patience,
		ControlPlaneStopTimeout:  stopLimit,
	}
	// Without this address, the API server needs a default route.
	flags := env.ControlPlane.GetAPIServer().Configure().Set("advertise-address", "127.0.0.1")
	flags.Set("endpoint-reconciler-type", "none") // With a reconciler, Kubernetes 1.37 refuses a loopback address.
	for name, value := range additional {
		flags.Append(name, value)
	}
	if _, err := env.Start(); err != nil {
		// A failed Start leaves the processes that it had already started running.
		return nil, fmt.Errorf("cannot start a Kubernetes API server: run hack/kubernetes up to see the cause: %w",
			errors.Join(err, env.Stop()))
	}
	return env, nil
}

func addAdministrator(env *envtest.Environment) (*ControlPlane, error) {
	user, err := env.AddUser(envtest.User{Name: "administrator", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot create an administrator: %w", err)
	}
	kubeconfig, err := user.KubeConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot create a kubeconfig: %w", err)
	}
	return &ControlPlane{Config: user.Config(), Kubeconfig: kubeconfig, Env: env}, nil
}

func startControllers(env *envtest.Environment, bin, dir string) (*ControlPlane, *process, error) {
	c, err := addAdministrator(env)
	if err != nil {
		return nil, nil, err
	}
	p, err := startManager(bin, dir, c.Kubeconfig)
	if err != nil {
		return nil, nil, err
	}
	return c, p, nil
}

// startManager runs the controllers whose effects tests can observe. Their rate limit is raised
// because nothing else uses this API server.
func startManager(bin, dir string, kubeconfig []byte) (*process, error) {
	file := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(file, kubeconfig, 0o600); err != nil {
		return nil, fmt.Errorf("cannot write a kubeconfig: %w", err)
	}
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	p, err := startProcess(filepath.Join(dir, "kube-controller-manager.log"), nil,
		filepath.Join(bin, "kube-controller-manager"),
		"--kubeconfig", file,
		"--controllers", "garbage-collector-controller,namespace-controller,clusterrole-aggregation-controller,resourcequota-controller",
		"--leader-elect=false",
		"--bind-address", "127.0.0.1",
		"--secure-port", strconv.Itoa(port),
		"--cert-dir", dir,
		"--kube-api-qps", "1000", "--kube-api-burst", "1000")
	if err != nil {
		return nil, err
	}
	if err := p.awaitReady(func(ctx context.Context) error { return checkHealth(ctx, port) }); err != nil {
		return nil, fmt.Errorf("cannot start kube-controller-manager: %w", err)
	}
	return p, nil
}

func checkHealth(ctx context.Context, port int) error {
	client := &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
	}}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+loopback(port)+"/healthz", nil)
	if err != nil {
		return fmt.Errorf("cannot create a request: %w", err)
	}
	resp, err := client.Do(req)
	if err != nil {
		return fmt.Errorf("the health check failed: %w", err)
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("the health check returned %s", resp.Status)
	}
	return nil
}
