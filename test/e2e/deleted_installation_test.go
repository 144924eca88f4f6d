// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// The steps in this file delete an installation without Crossplane while its pod runs.

// deleteCRDs is the command of the documented uninstallation that deletes the resources.
const deleteCRDs = "kubectl delete -f package/crds --ignore-not-found\n"

// kustomizationDeleted runs the inverse of the installation command. It ends with the documented uninstallation.
func kustomizationDeleted(t *testing.T, w *world) {
	// The machines of earlier steps would write to Kea at unknown times.
	kubectl(t, "delete", "crds", "networkconfigurations.vitistack.io", "networknamespaces.vitistack.io", "--ignore-not-found", "--wait=false")
	dir := w.writeKustomization(t)
	install := func() {
		kubectl(t, "apply", "--server-side", "-k", dir)
		w.configure(t)
	}
	install()
	applyFleet(t)
	from := len(w.kea.Log())

	kubectl(t, "delete", "-k", dir, "--wait=false")
	kubectl(t, "wait", "--for=delete", "namespace/"+providerName, "--timeout=2m")
	runCommands(t, strings.Replace(block(t, "sh repair"), crossplaneNamespace, providerName, 1))
	awaitNoTerminatingCRDs(t)
	w.expectNoWrites(t, from)

	install()
	applyFleet(t)

	runDocumented(t, "empty")
	runCommands(t, deleteCRDs)
	w.awaitNotReservedInKea(t, fleetMAC(0))
	kubectl(t, "delete", "-k", dir, "--ignore-not-found", "--timeout=2m")
}

// chartCRDsDeleted deletes the CRDs of a release, whose pod keeps its permissions. It ends with the documented
// uninstallation.
func (h helm) chartCRDsDeleted(t *testing.T, w *world) {
	h.run(t, w.installCommand(t, h)...)
	applyFleet(t)
	from := len(w.kea.Log())

	runCommands(t, deleteCRDs)
	w.expectNoWrites(t, from)

	runCommands(t, "kubectl apply -f package/crds --server-side --force-conflicts")
	upgrade := []string{"upgrade", providerName, "--namespace=" + providerName, "--reset-then-reuse-values"}
	h.run(t, append(upgrade, w.pushedChart()...)...)
	applyFleet(t)

	runDocumented(t, "empty")
	runCommands(t, deleteCRDs)
	w.awaitNotReservedInKea(t, fleetMAC(0))
	h.run(t, "uninstall", providerName, "--namespace="+providerName)
	kubectl(t, "delete", "namespace", providerName, "--timeout=2m")
}

// writeKustomization copies cluster/standalone with the pushed image, and returns the copy's directory.
func (w *world) writeKustomization(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(filepath.Join(testenv.Root(), "cluster"))); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(root, "standalone")
	runCommands(t, fmt.Sprintf("sed -i 's|registry.example.com/vitistack|%s|; s|newTag: .*|newTag: %s|' %q/kustomization.yaml", w.registry, thisBuild, dir))
	return dir
}

func fleetMAC(n int) string { return fmt.Sprintf("00:02:12:34:73:%02x", n) }

// applyFleet applies a subnet and 20 reservations, and waits until they are Ready.
func applyFleet(t *testing.T) {
	t.Helper()
	var manifest strings.Builder
	manifest.WriteString(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet
metadata: {namespace: default, name: fleet, labels: {fleet: ""}}
spec: {forProvider: {subnet: 10.73.0.0/24}}
`)
	for n := range 20 {
		fmt.Fprintf(&manifest, `---
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {namespace: default, name: fleet%d, labels: {fleet: ""}}
spec: {forProvider: {subnet: %s, hwAddress: %q, ipAddress: 10.123.0.%d}}
`, n, subnet, fleetMAC(n), 150+n)
	}
	apply(t, manifest.String())
	kubectl(t, "wait", "keareservations,keasubnets", "--selector=fleet", "--for=condition=Ready", "--timeout=5m")
}

func awaitNoTerminatingCRDs(t *testing.T) {
	t.Helper()
	testenv.Eventually(t, "Kubernetes to delete the CRDs", func(context.Context) error {
		if left := kubectl(t, "get", "crds", "-o", "jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}"); left != "" {
			return errors.New(left)
		}
		return nil
	})
}

// expectNoWrites checks that Kea's log has no write command after an offset.
func (w *world) expectNoWrites(t *testing.T, from int) {
	t.Helper()
	if writes := w.writes(from); len(writes) > 0 {
		t.Fatalf("the provider changed Kea:\n%s", strings.Join(writes, "\n"))
	}
}
