// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// writeValues writes a values.yaml like that of docs/install.md, and returns its path.
func (w *world) writeValues(t *testing.T) string {
	t.Helper()
	values := filepath.Join(t.TempDir(), "values.yaml")
	text := fmt.Sprintf(`
kea: {servers: [{name: kea1, url: %q}], credentials: {username: %s, password: %s}}
`, w.kea.URL, username, password)
	if err := os.WriteFile(values, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return values
}

// installCommand returns the arguments of the documented helm install for a version of Helm.
func (w *world) installCommand(t *testing.T, h helm, more ...string) []string {
	t.Helper()
	args := w.documentedHelm(t, "helm", more...)
	if h == helm3 {
		args = slices.DeleteFunc(args, func(arg string) bool { return arg == "--server-side=false" })
	}
	args[slices.Index(args, "values.yaml")] = w.writeValues(t)
	return args
}

// chartRefuses tries to install the chart beside the package.
func chartRefuses(t *testing.T, w *world) {
	for _, h := range []helm{helm3, helm4} {
		withoutTakeover := slices.DeleteFunc(w.installCommand(t, h), func(arg string) bool { return arg == "--take-ownership" })
		for _, command := range [][]string{withoutTakeover, w.installCommand(t, h)} {
			out, err := h.try(t, command...)
			if err == nil || !strings.Contains(out, "Crossplane runs the provider in this cluster") {
				t.Errorf("Helm %s: %s with Crossplane's package in the cluster: %v", h, command, err)
			}
		}
	}
}

// reservationInChart checks what docs/gitops.md says about a KeaReservation in a release of Helm 4.
func reservationInChart(t *testing.T, w *world) {
	const mac = "00:02:12:34:56:03"
	upgrade := []string{"upgrade", "allocated", filepath.Join("testdata", "reservation"), "--install", "--wait", "--set=subnet=" + subnet + ",hwAddress=" + mac}
	check := func(want string) {
		t.Helper()
		if got, err := w.reservedAddress(t.Context(), mac); err != nil || got.String() != want {
			t.Fatalf("after helm upgrade --wait, Kea reserves %s instead of %s: %v", got, want, err)
		}
	}
	helm4.run(t, upgrade...)
	check("10.123.0.70")
	upgrade = append(upgrade, "--set=ipAddress=10.123.0.71")
	if out, err := helm4.try(t, upgrade...); err == nil || !strings.Contains(out, "conflict") {
		t.Errorf("want a conflict without --force-conflicts, got %v", err)
	}
	helm4.run(t, append(upgrade, "--force-conflicts")...)
	check("10.123.0.71")
	helm4.run(t, "uninstall", "allocated", "--wait")
	w.awaitNotReservedInKea(t, mac)
}

// upgradeAsDocumented runs the command of docs/upgrade.md for a release. Only the pod's image may change.
func (h helm) upgradeAsDocumented(t *testing.T, w *world, release, namespace string) {
	t.Helper()
	getSettings := func() string {
		const settings = `--output=jsonpath={range .items[*]}{.metadata.name} {.data} {.spec.template.spec}{"\n"}{end}`
		return kubectl(t, "get", "deployments,secrets", "--namespace="+namespace, "--selector=owner!=helm", settings)
	}
	want := strings.ReplaceAll(getSettings(), ":"+previousBuild, ":"+thisBuild)
	args := w.documentedHelm(t, "upgrade", "--wait")
	args[1] = release
	args[slices.Index(args, "--namespace")+1] = namespace
	h.run(t, args...)
	if diff := cmp.Diff(want, getSettings()); diff != "" {
		t.Errorf("the pod and the Secrets after the documented upgrade: -want, +got:\n%s", diff)
	}
}

// chart runs the image without Crossplane. The previous steps have removed the provider's CRDs, so the
// provider cannot tell that the cluster has Crossplane.
func (h helm) chart(t *testing.T, w *world) {
	const namespace = "--namespace=" + providerName
	// Helm 3's command also works with Helm 4 in an empty cluster. The release then uses server-side apply.
	h.run(t, w.installCommand(t, helm3, "--set=image.tag="+previousBuild)...)
	w.reservePlain(t)
	h.upgradeAsDocumented(t, w, providerName, providerName)
	const keptMAC, crd = "00:02:12:34:56:02", "crds/keareservations.kea.crossplane.io"
	apply(t, fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {namespace: default, name: kept}
spec: {forProvider: {subnet: %s, hwAddress: %q, ipAddress: 10.123.0.51}}
`, subnet, keptMAC))
	finalizers := w.awaitReservationReady(t, "default", "kept").Finalizers

	versions := kubectl(t, "get", crd, "--output=jsonpath={.spec.versions}")
	// expectCRDUpgrade modifies the CRD as another field manager, runs Helm, and checks that Helm restores
	// the chart's CRD.
	expectCRDUpgrade := func(args ...string) {
		t.Helper()
		kubectl(t, "patch", crd, "--type=json", `--patch=[{"op": "remove", "path": "/spec/versions/0/additionalPrinterColumns"}]`)
		h.run(t, args...)
		if diff := cmp.Diff(versions, kubectl(t, "get", crd, "--output=jsonpath={.spec.versions}")); diff != "" {
			t.Errorf("helm %s does not upgrade the CRD of KeaReservations: -want, +got:\n%s", args[0], diff)
		}
	}
	// The first revision rendered this Secret. Later revisions treat it as the user's existing Secret.
	const existing = "--set=kea.credentials.existingSecret=" + providerName
	secret := func() string {
		return kubectl(t, "-n", providerName, "get", "secret", providerName, "--output=jsonpath={.metadata.uid} {.data}")
	}
	provided := secret()
	upgrade := []string{"upgrade", providerName, namespace, "--values=" + w.writeValues(t), existing}
	expectCRDUpgrade(append(upgrade, w.pushedChart()...)...)
	if log := kubectl(t, "-n", providerName, "logs", "deployment/"+providerName); containsErrorOrSecret(log) {
		t.Errorf("the log has an error or a secret:\n%s", log)
	}

	h.run(t, "uninstall", providerName, namespace)
	kubectl(t, "delete", "keareservations", "plain", "--timeout=10s")
	w.awaitReservedInKea(t, plainMAC, netip.MustParseAddr("10.123.0.50"))
	w.awaitReservedInKea(t, keptMAC, netip.MustParseAddr("10.123.0.51"))
	left := kubectl(t, "get", "deployments,clusterroles,clusterrolebindings,roles,rolebindings,serviceaccounts,secrets,jobs,leases", "--all-namespaces", "--output=name")
	if strings.Contains(strings.Replace(left, "secret/provider-kea\n", "", 1), "provider-kea") {
		t.Errorf("helm uninstall leaves something behind:\n%s", left)
	}

	expectCRDUpgrade(w.installCommand(t, h, "--set=kea.servers[0].name=other", existing, "--set=kea.credentials.password=")...)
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
	// Delete the CRD, because the provider would recreate the machines' KeaReservations if they were
	// deleted individually.
	runDocumented(t, "empty")
	kubectl(t, "delete", crd, "--timeout=60s")
	w.awaitNotReservedInKea(t, keptMAC)
	kubectl(t, "delete", "clusterproviderconfigs", "default", "--timeout=60s")
	h.run(t, "uninstall", providerName, namespace, "--no-hooks")
	if diff := cmp.Diff(provided, secret()); diff != "" {
		t.Errorf("Helm changed the Secret that the user named as existing: -want, +got:\n%s", diff)
	}
	kubectl(t, "delete", "namespace", providerName, "--timeout=60s")
	kubectl(t, "delete", "--filename="+filepath.Join(testenv.Root(), "package", "crds"), "--ignore-not-found", "--timeout=60s")
}
