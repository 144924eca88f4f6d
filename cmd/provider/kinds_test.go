// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const toyArguments = "TEST_TOY_ARGUMENTS"

func addToy(s *runtime.Scheme) error {
	s.AddKnownTypes(v1alpha1.SchemeGroupVersion, &KeaToy{}, &KeaToyList{})
	return nil
}

// TestToyProcess is the program with one more kind: its API types, and one entry in the list.
func TestToyProcess(t *testing.T) {
	arguments, ok := os.LookupEnv(toyArguments)
	if !ok {
		t.Skip("only TestNewKind runs this test")
	}
	v1alpha1.SchemeBuilder.Register(addToy)
	controller.Kinds = append(controller.Kinds, toyKind{})
	os.Args = append([]string{"provider"}, strings.Fields(arguments)...)
	main()
	os.Exit(0)
}

// TestNewKind checks that an entry in controller.Kinds is all that the controllers and the commands need to
// support a kind.
func TestNewKind(t *testing.T) {
	t.Parallel()
	const (
		mac      = "02:00:00:00:00:01"
		manifest = `{apiVersion: kea.crossplane.io/v1alpha1, kind: KeaToy, metadata: {name: toy, namespace: default}, spec: {forProvider: {subnetId: 1, hwAddress: "` + mac + `"}}}`
	)
	dir := t.TempDir()
	write := func(name string, content []byte) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	subnet := testenv.DefaultSubnet()
	subnet.Reservations = []map[string]any{{"hw-address": "02:00:00:00:00:02", "hostname": "hand-made"}}
	server := testenv.StartKea(t, testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}})
	plane := testenv.StartControlPlane(t, filepath.Join(testenv.Root(), "package", "crds"), write("crd.yaml", toyInfo.Definition))
	write("toy.yaml", []byte(manifest))
	environment := []string{"HOME=" + dir, "KUBECONFIG=" + write("kubeconfig", plane.Kubeconfig), "KEA_URL=" + server.URL, "POD_NAMESPACE=default"}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := func(arguments string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, "-test.run=^TestToyProcess$")
		cmd.Dir = dir
		cmd.Env = append([]string{toyArguments + "=" + arguments}, environment...)
		testenv.DieWithParent(cmd)
		return cmd
	}
	run := func(arguments string, status int, want ...string) {
		t.Helper()
		cmd := command(arguments)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != status {
			t.Fatalf("provider %s: want exit status %d, got %v\n%s", arguments, status, err, out)
		}
		for _, part := range want {
			if !strings.Contains(string(out), part) {
				t.Errorf("provider %s: the output lacks %q:\n%s", arguments, part, out)
			}
		}
	}
	scheme := runtime.NewScheme()
	// Neither call can fail.
	_ = v1alpha1.AddToScheme(scheme)
	_ = addToy(scheme)
	kube, err := client.New(plane.Config, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}

	run("import", 0, "kind: KeaToy", "name: hand-made")
	run("plan -f toy.yaml", 1, "+ create KeaToy default/toy")

	metrics, err := testenv.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	provider := command("--health-probe-bind-address=0 --poll-state-metric=100ms --metrics-bind-address=" + metrics)
	provider.Stderr = t.Output()
	if err := provider.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = provider.Process.Kill()
		_ = provider.Wait()
	}()
	toy := &KeaToy{}
	if err := yaml.Unmarshal([]byte(manifest), toy); err != nil {
		t.Fatal(err)
	}
	if err := kube.Create(t.Context(), toy); err != nil {
		t.Fatal(err)
	}
	testenv.Eventually(t, "the KeaToy is ready", func(ctx context.Context) error {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(toy), toy); err != nil || toy.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue {
			return err
		}
		return fmt.Errorf("the conditions are %v", toy.Status.Conditions)
	})
	testenv.Eventually(t, "the metrics count the KeaToy", func(ctx context.Context) error {
		return checkMetric(ctx, metrics, `provider_kea_keatoy_conditions{`)
	})
	if err := provider.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := provider.Wait(); err != nil {
		t.Fatal(err)
	}

	run("orphans", 0, "No orphans found")
	if err := kube.Delete(t.Context(), toy); err != nil {
		t.Fatal(err)
	}
	run("orphans", 0, "No orphans found") // The finalizer keeps the resource.
	run("remove-finalizers", 0)
	run("orphans", 0, "default/toy", mac)
}

// checkMetric returns an error unless a line of the metrics at an address begins with a prefix.
func checkMetric(ctx context.Context, address, prefix string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/metrics", http.NoBody)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err == nil && !strings.Contains(string(text), "\n"+prefix) {
		return fmt.Errorf("no metric begins with %s", prefix)
	}
	return err
}
