// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	crossplaneNamespace = "crossplane-system"
	providerName        = "provider-kea"

	thisBuild = "v0.0.1-e2e"
	// previousBuild is the tag under which hack/released pushes the previous release.
	previousBuild = "v0.0.0"
)

// push builds and pushes the package as for a release, and returns the manifest that installs it.
func (w *world) push(t *testing.T, version string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "make", "push", "REGISTRY="+w.registry, "VERSION="+version)
	cmd.Dir = testenv.Root()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("cannot push the package: %v\n%s", err, out)
	}
	return file(t, "_output", "install.yaml")
}

// splitManifest splits a manifest into the documents for which keep returns true, and the rest.
func splitManifest(manifest string, keep func(doc string) bool) (kept, rest string) {
	const separator = "\n---\n"
	var keptDocs, otherDocs []string
	for doc := range strings.SplitSeq(manifest, separator) {
		if keep(doc) {
			keptDocs = append(keptDocs, doc)
		} else {
			otherDocs = append(otherDocs, doc)
		}
	}
	return strings.Join(keptDocs, separator), strings.Join(otherDocs, separator)
}

func isRole(doc string) bool { return strings.Contains(doc, "kind: ClusterRole") }

// awaitHealthy waits until the Provider is Installed and Healthy.
func (w *world) awaitHealthy(t *testing.T) {
	t.Helper()
	for _, condition := range []string{"Installed", "Healthy"} {
		w.awaitCondition(t, provider, client.ObjectKey{Name: providerName}, condition, corev1.ConditionTrue)
	}
}

func installWithoutClusterRole(t *testing.T, w *world) {
	_, rest := splitManifest(file(t, "_output", "install.yaml"), isRole)
	apply(t, rest)
	w.awaitHealthy(t)
	w.awaitWarnings(t, 1, "apply the ClusterRole")
}

// awaitWarnings waits until the provider has recorded exactly this many warnings on its revision, and one
// of them contains the message.
func (w *world) awaitWarnings(t *testing.T, times int, message string) {
	t.Helper()
	testenv.Eventually(t, "an event about "+message, func(ctx context.Context) error {
		found, err := w.revisionWarnings(ctx)
		if err != nil {
			return err
		}
		count := 0
		for _, e := range found {
			count += int(e.Count)
		}
		hasMessage := slices.ContainsFunc(found, func(e corev1.Event) bool { return strings.Contains(e.Message, message) })
		if count != times || !hasMessage {
			return fmt.Errorf("there are %d: %v", count, found)
		}
		return nil
	})
}

// revisionWarnings returns the warning events that the provider has recorded on its revision.
func (w *world) revisionWarnings(ctx context.Context) ([]corev1.Event, error) {
	events := &corev1.EventList{}
	if err := w.client.List(ctx, events, client.InNamespace("default")); err != nil {
		return nil, err
	}
	var out []corev1.Event
	for _, e := range events.Items {
		if e.InvolvedObject.Kind == providerRevision.Kind && e.Source.Component == providerName && e.Type == corev1.EventTypeWarning {
			out = append(out, e)
		}
	}
	return out, nil
}

// awaitPod waits until the provider has one pod that is ready, and returns it.
func (w *world) awaitPod(t *testing.T) *corev1.Pod {
	t.Helper()
	pods := &corev1.PodList{}
	testenv.Eventually(t, "the provider to have one pod that is ready", func(ctx context.Context) error {
		if err := w.client.List(ctx, pods, client.InNamespace(crossplaneNamespace), client.MatchingLabels{"pkg.crossplane.io/provider": providerName}); err != nil {
			return err
		}
		if len(pods.Items) != 1 {
			return fmt.Errorf("there are %d", len(pods.Items))
		}
		if !isPodReady(&pods.Items[0]) {
			return errors.New("it is not ready")
		}
		return nil
	})
	return &pods.Items[0]
}

func isPodReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// expectSamePod fails unless the provider still runs in this pod and was never
// restarted.
func (w *world) expectSamePod(t *testing.T, uid types.UID) {
	t.Helper()
	p := w.awaitPod(t)
	if p.UID != uid || p.Status.ContainerStatuses[0].RestartCount > 0 {
		t.Fatalf("the provider was restarted %d times", p.Status.ContainerStatuses[0].RestartCount)
	}
}

// plainMAC is the hardware address of a KeaReservation that belongs to no NetworkConfiguration.
const plainMAC = "00:02:12:34:56:01"

// configure applies the default ClusterProviderConfig with Kea's URL and credentials. It retries until the
// API server serves the kind.
func (w *world) configure(t *testing.T) {
	t.Helper()
	manifest := fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {namespace: %[1]s, name: kea-credentials}
stringData: {username: %[2]s, password: %[3]s}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: default}
spec:
  servers: [{name: kea1, url: %[4]q}]
  credentials: {source: Secret, secretRef: {namespace: %[1]s, name: kea-credentials}}
  snapshotInterval: 6s
`, crossplaneNamespace, username, password, w.kea.URL)
	testenv.Eventually(t, "a ClusterProviderConfig", func(context.Context) error {
		_, err := tryKubectl(manifest, "apply", "-f", "-")
		return err
	})
}

// plainKea creates a reservation in a cluster without VitiStack's CRDs.
func plainKea(t *testing.T, w *world) {
	if _, err := tryKubectl(vitistackCRDs(t), "delete", "-f", "-", "--timeout=60s"); err != nil {
		t.Fatal(err)
	}
	w.configure(t)
	w.reservePlain(t)
	t.Log("\n" + kubectl(t, "get", "keareservations,clusterproviderconfigs", "-A"))
}

func (w *world) reservePlain(t *testing.T) {
	t.Helper()
	apply(t, fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {namespace: default, name: plain}
spec: {forProvider: {subnet: %s, hwAddress: %q, ipAddress: 10.123.0.50}}
`, subnet, plainMAC))
	w.awaitReservationReady(t, "default", "plain")
}

// vitistackCRDs returns the manifests of VitiStack's CRDs.
func vitistackCRDs(t *testing.T) string {
	t.Helper()
	dir, err := testenv.VitiStackCRDs()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, name := range []string{"networkconfigurations", "networknamespaces"} {
		b, err := os.ReadFile(filepath.Join(dir, "vitistack.io_"+name+".yaml"))
		if err != nil {
			t.Fatal(err)
		}
		out.WriteString("---\n" + string(b) + "\n")
	}
	return out.String()
}

func roleAfterKinds(t *testing.T, w *world) {
	before := w.awaitPod(t)
	apply(t, vitistackCRDs(t))
	w.awaitWarnings(t, 2, "networkconfigurations.vitistack.io")
	kubectl(t, "apply", "-k", filepath.Join(testenv.Root(), "cluster", "rbac"))
	w.expectMachineExpanded(t, "role-after-kinds")
	w.expectSamePod(t, before.UID)
}

func kindsAfterRole(t *testing.T, w *world) {
	before := w.awaitPod(t)
	apply(t, vitistackCRDs(t))
	w.expectMachineExpanded(t, "kinds-after-role")
	w.expectSamePod(t, before.UID)
	w.awaitWarnings(t, 2, "") // There is no new warning since the role was applied.
}

// expectMachineExpanded fails unless a NetworkConfiguration gets its KeaReservation.
func (w *world) expectMachineExpanded(t *testing.T, namespace string) {
	t.Helper()
	testenv.Eventually(t, "VitiStack's kinds to be served", func(context.Context) error {
		_, err := tryKubectl("", "get", "networkconfigurations,networknamespaces", "-A")
		return err
	})
	createNetworkNamespace(t, namespace, "")
	applyNetworkConfiguration(t, namespace, machine, eth0)
	testenv.Eventually(t, "the machine's KeaReservation", func(ctx context.Context) error {
		items, err := w.list(ctx, keaReservation, client.InNamespace(namespace))
		if err == nil && len(items) != 1 {
			err = fmt.Errorf("there are %d", len(items))
		}
		return err
	})
	kubectl(t, "delete", "namespace", namespace, "--timeout=60s")
}
