// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// helm runs Helm as a user does, for the provider's chart, which make push has pushed.
func (w *world) helm(t *testing.T, command string, args ...string) (string, error) {
	t.Helper()
	args = append([]string{command, providerName, "--namespace=" + providerName}, args...)
	if command != "uninstall" {
		values := filepath.Join(t.TempDir(), "values.yaml")
		text := fmt.Sprintf(`
image: {repository: %s/provider-kea}
kea: {servers: [{name: kea1, url: %q}], credentials: {username: %s, password: %s}}
`, w.registry, w.kea.URL, username, password)
		if err := os.WriteFile(values, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		args = slices.Concat(args, w.pushedChart(), []string{"--create-namespace", "--values=" + values})
	}
	return runHelm(t, args...)
}

// pushedChart returns the arguments that select the chart in the registry.
func (w *world) pushedChart() []string {
	return []string{"oci://" + w.registry + "/charts/provider-kea", "--plain-http", "--version=" + thisBuild[1:]}
}

// runHelm runs Helm, and logs and returns its output.
func runHelm(t *testing.T, args ...string) (string, error) {
	t.Helper()
	start := time.Now()
	out, err := exec.CommandContext(t.Context(), "helm", append(args, "--timeout=90s")...).CombinedOutput()
	t.Logf("helm %s, %.1f s:\n%s", args[0], time.Since(start).Seconds(), out)
	return string(out), err
}

// chartRefuses tries to install the chart beside the package.
func chartRefuses(t *testing.T, w *world) {
	out, err := w.helm(t, "install", "--dry-run=server")
	if err == nil || !strings.Contains(out, "Crossplane runs the provider in this cluster") {
		t.Errorf("helm install with Crossplane's package in the cluster: %v", err)
	}
}

// chart runs the image without Crossplane, in a cluster that has no kind of the provider any more, and which
// the provider does not know from one without Crossplane.
func chart(t *testing.T, w *world) {
	must := func(command string, args ...string) {
		t.Helper()
		if _, err := w.helm(t, command, args...); err != nil {
			t.Fatalf("helm %s: %v", command, err)
		}
	}
	must("install")
	w.reservePlain(t)
	const keptMAC, crd = "00:02:12:34:56:02", "crds/keareservations.kea.crossplane.io"
	apply(t, fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {namespace: default, name: kept}
spec: {forProvider: {subnet: %s, hwAddress: %q, ipAddress: 10.123.0.51}}
`, subnet, keptMAC))
	finalizers := w.awaitReserved(t, "default", "kept").Finalizers

	versions := kubectl(t, "get", crd, "--output=jsonpath={.spec.versions}")
	kubectl(t, "patch", crd, "--type=json", `--patch=[{"op": "remove", "path": "/spec/versions/0/additionalPrinterColumns"}]`)
	// The first revision rendered this Secret. From here on it is the user's.
	const existing = "--set=kea.credentials.existingSecret=" + providerName
	secret := func() string {
		return kubectl(t, "-n", providerName, "get", "secret", providerName, "--output=jsonpath={.metadata.uid} {.data}")
	}
	provided := secret()
	must("upgrade", existing)
	if diff := cmp.Diff(versions, kubectl(t, "get", crd, "--output=jsonpath={.spec.versions}")); diff != "" {
		t.Errorf("helm upgrade does not upgrade the CRD of KeaReservations: -want, +got:\n%s", diff)
	}
	if log := kubectl(t, "-n", providerName, "logs", "deployment/"+providerName); containsError(log) {
		t.Errorf("the log has an error or a secret:\n%s", log)
	}

	must("uninstall")
	kubectl(t, "delete", "keareservations", "plain", "--timeout=10s")
	w.awaitHeld(t, plainMAC, netip.MustParseAddr("10.123.0.50"))
	w.awaitHeld(t, keptMAC, netip.MustParseAddr("10.123.0.51"))
	left := kubectl(t, "get", "deployments,clusterroles,clusterrolebindings,roles,rolebindings,serviceaccounts,secrets,jobs,leases", "--all-namespaces", "--output=name")
	if strings.Contains(strings.Replace(left, "secret/provider-kea\n", "", 1), "provider-kea") {
		t.Errorf("helm uninstall leaves something behind:\n%s", left)
	}

	must("install", "--take-ownership", "--set=kea.servers[0].name=other", existing, "--set=kea.credentials.password=")
	if name := kubectl(t, "get", "clusterproviderconfigs", "default", "--output=jsonpath={.spec.servers[*].name}"); name != "other" {
		t.Errorf("the ClusterProviderConfig that was kept has the server %s, and not that of the new installation", name)
	}
	testenv.Eventually(t, "the new installation to take over the KeaReservation", func(ctx context.Context) error {
		r := &v1alpha1.KeaReservation{}
		err := w.client.Get(ctx, client.ObjectKey{Namespace: "default", Name: "kept"}, r)
		if err == nil && !slices.Equal(r.Finalizers, finalizers) {
			err = fmt.Errorf("its finalizers are %q, not %q", r.Finalizers, finalizers)
		}
		return err
	})
	// Not one by one: those of machines would be made anew.
	kubectl(t, "delete", crd, "--timeout=60s")
	w.awaitFree(t, keptMAC)
	kubectl(t, "delete", "clusterproviderconfigs", "default", "--timeout=60s")
	must("uninstall", "--no-hooks")
	if diff := cmp.Diff(provided, secret()); diff != "" {
		t.Errorf("Helm changed the Secret that the user named as existing: -want, +got:\n%s", diff)
	}
	kubectl(t, "-n", providerName, "delete", "secret", providerName)
	kubectl(t, "delete", "--filename="+filepath.Join(testenv.Root(), "package", "crds"), "--ignore-not-found", "--timeout=60s")
}
