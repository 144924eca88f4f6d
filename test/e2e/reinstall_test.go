// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// providers is the fully qualified resource name, because other API groups may also define providers.
const providers = "providers.pkg.crossplane.io"

// protected tries to delete a Provider that a ClusterUsage of the examples
// protects.
func protected(t *testing.T, _ *world) {
	usage, _ := splitManifest(file(t, "examples", "usage.yaml"), func(doc string) bool { return strings.Contains(doc, "kind: Provider\n") })
	testenv.Eventually(t, "Crossplane's webhook to take the ClusterUsage", func(context.Context) error {
		_, err := tryKubectl(usage, "apply", "-f", "-")
		return err
	})
	testenv.Eventually(t, "the ClusterUsage to refuse the deletion", func(context.Context) error {
		out, err := tryKubectl("", "delete", providers, providerName, "--dry-run=server")
		if err == nil {
			return errors.New("the Provider would be deleted: " + out)
		}
		if !strings.Contains(out, "usage") {
			return err
		}
		t.Log(out)
		return nil
	})
	if _, err := tryKubectl(usage, "delete", "-f", "-", "--timeout=60s"); err != nil {
		t.Fatal(err)
	}
}

// reinstall deletes the Provider temporarily, as docs/backup.md describes, and
// installs it again.
func reinstall(t *testing.T, w *world) {
	before := w.awaitStableState(t)
	from := len(w.kea.Log())
	kubectl(t, "delete", providers, providerName, "--cascade=orphan")
	apply(t, file(t, "_output", "install.yaml"))
	w.awaitHealthy(t)
	w.awaitPod(t)
	w.deleteOrphanedRevisions(t)
	w.expectUnchanged(t, before, from)
}

// deleteOrphanedRevisions deletes the ProviderRevisions that have no owner.
func (w *world) deleteOrphanedRevisions(t *testing.T) {
	t.Helper()
	items, err := w.list(t.Context(), providerRevision)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range items {
		if len(r.OwnerReferences) == 0 {
			kubectl(t, "delete", "providerrevisions.pkg.crossplane.io", r.Name, "--timeout=60s")
		}
	}
}

// deletedByMistake deletes the Provider, and with it the CRDs and all resources. The documented recovery
// must not change a subnet or reservation in Kea.
func deletedByMistake(t *testing.T, w *world) {
	const namespace = "recovered"
	createManagedNetwork(t, namespace, "", `"ipv4Prefix": "10.70.0.0/24"`)
	applyNetworkConfiguration(t, namespace, machine, "00:02:12:34:70:01")
	w.awaitMachine(t, namespace, machine)
	subnets := w.subnets(t)
	before := w.awaitStableState(t)
	old := w.uids(t)
	last := w.awaitPod(t)

	// Kubernetes deletes the pod and the resources concurrently. A finalizer makes the pod outlive the resources.
	setFinalizers := func(list string) {
		kubectl(t, "patch", "--namespace", last.GetNamespace(), "deployment", last.GetLabels()["pkg.crossplane.io/revision"],
			"--type=merge", "--patch", `{"metadata": {"finalizers": `+list+`}}`)
	}
	setFinalizers(`["example.com/keep"]`)
	kubectl(t, "delete", providers, providerName)
	testenv.Eventually(t, "Kubernetes to delete the resources", func(ctx context.Context) error {
		items, err := w.list(ctx, keaReservation)
		if meta.IsNoMatchError(err) || kerrors.IsNotFound(err) {
			return nil // The pod has removed the finalizers before it lost its permissions.
		}
		for _, r := range items {
			if r.DeletionTimestamp == nil {
				return errors.New(r.Name + " is not terminating")
			}
		}
		return err
	})
	setFinalizers("null")
	w.awaitDeleted(t, pod, client.ObjectKeyFromObject(last))
	runDocumented(t, "repair")
	awaitNoTerminatingCRDs(t)
	apply(t, file(t, "_output", "install.yaml"))
	w.awaitHealthy(t)
	w.configure(t)
	w.reservePlain(t)
	testenv.Eventually(t, "the machines to have new KeaReservations", func(context.Context) error {
		now := w.uids(t)
		for uid := range old {
			delete(now, uid)
		}
		if len(now) != 4 {
			return fmt.Errorf("%d KeaReservations are new, want 3 of the machines and the one that was applied", len(now))
		}
		return nil
	})
	w.awaitCondition(t, v1alpha1.KeaSubnetGroupVersionKind, client.ObjectKey{Namespace: namespace, Name: "network"}, string(v1alpha1.TypeReplicated), corev1.ConditionTrue)
	kubectl(t, "wait", "keareservations", "--all", "--all-namespaces", "--for=condition=Ready", "--timeout=2m")
	diff := cmp.Diff(before.Reservations, w.awaitStableState(t).Reservations)
	diff += cmp.Diff(subnets, w.subnets(t))
	if diff != "" {
		t.Errorf("Kea's reservations and subnets: -before, +after:\n%s", diff)
	}
	kubectl(t, "delete", "namespace", namespace, "--timeout=2m")
}

// subnets returns Kea's subnets without their ownership markers.
func (w *world) subnets(t *testing.T) (out []string) {
	t.Helper()
	all, err := w.keaClient.Subnets(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		config, err := w.keaClient.SubnetConfig(t.Context(), s.ID)
		if err != nil {
			t.Fatal(err)
		}
		delete(config.UserContext, kea.MarkerKey)
		out = append(out, config.Members().String())
	}
	return out
}

// uids returns the UIDs of all KeaReservations, which distinguish a recreated object from its predecessor.
func (w *world) uids(t *testing.T) map[types.UID]bool {
	t.Helper()
	out := map[types.UID]bool{}
	items, err := w.list(t.Context(), keaReservation)
	crdIsMissing := meta.IsNoMatchError(err) || kerrors.IsNotFound(err)
	if err != nil && !crdIsMissing {
		t.Fatal(err)
	}
	for _, i := range items {
		out[i.UID] = true
	}
	return out
}

// uninstall runs the documented procedure while machines and a Host exist, whose controllers would
// recreate deleted KeaReservations. It first abandons the procedure after the deletion of the CRDs, which must
// not change Kea. It then repeats the procedure with the annotation that empties Kea.
func uninstall(t *testing.T, w *world) {
	// Crossplane can reconcile the ProviderRevision at any time. Unless the revision is paused, that removes the pause
	// annotation from its ManagedResourceDefinitions.
	const reconcile = "kubectl annotate providerrevisions --all --overwrite e2e=uninstall\n"
	pause, rest, found := strings.Cut(block(t, "sh uninstall"), deleteCRDs)
	if !found {
		t.Fatal("the procedure no longer deletes the CRDs: update this test")
	}
	before := w.awaitStableState(t)
	resources := len(w.uids(t))
	from := len(w.kea.Log())
	runCommands(t, pause+deleteCRDs)
	w.expectNoWrites(t, from)

	for line := range strings.Lines(pause) {
		if strings.HasPrefix(line, "kubectl annotate") {
			runCommands(t, strings.Replace(line, "paused=true", "paused-", 1))
		}
	}
	w.awaitResumed(t)
	awaitRecreatedCRDs(t)
	w.configure(t)
	w.reservePlain(t)
	testenv.Eventually(t, "the KeaReservations to be created again", func(context.Context) error {
		if n := len(w.uids(t)); n != resources {
			return fmt.Errorf("there are %d, want %d", n, resources)
		}
		return nil
	})
	kubectl(t, "wait", "keareservations", "--all", "--all-namespaces", "--for=condition=Ready", "--timeout=2m")
	if diff := cmp.Diff(before.Reservations, w.awaitStableState(t).Reservations); diff != "" {
		t.Errorf("Kea's reservations: -before, +after:\n%s", diff)
	}

	runDocumented(t, "empty")
	runCommands(t, pause+reconcile+deleteCRDs+rest)
	for _, mac := range []string{eth0, eth1, plainMAC} {
		w.awaitNotReservedInKea(t, mac)
	}
	left := ""
	testenv.Eventually(t, "nothing to be left", func(context.Context) error {
		left = kubectl(t, "get", "crds,mrds,providers.pkg.crossplane.io,providerrevisions,deploymentruntimeconfigs,clusterroles,clusterrolebindings,"+
			"validatingadmissionpolicies,validatingadmissionpolicybindings,deployments,services,serviceaccounts,secrets,configmaps,leases", "--all-namespaces", "-o", "name")
		for line := range strings.Lines(left) {
			if strings.Contains(line, "kea") && !strings.Contains(line, "kea-credentials") { // The user created that Secret.
				return errors.New("there is " + line)
			}
		}
		return nil
	})
}

// awaitRecreatedCRDs waits until the API server serves the provider's CRDs again.
func awaitRecreatedCRDs(t *testing.T) {
	t.Helper()
	testenv.Eventually(t, "Crossplane to recreate the CRDs", func(context.Context) error {
		_, err := tryKubectl("", "wait", "--for=condition=Established", "--filename", filepath.Join(testenv.Root(), "package", "crds"))
		return err
	})
}

// awaitResumed waits until no ProviderRevision or ManagedResourceDefinition is paused, and the provider is healthy.
func (w *world) awaitResumed(t *testing.T) {
	t.Helper()
	const pauses = `jsonpath={.items[*].metadata.annotations.crossplane\.io/paused} {.items[*].status.conditions[?(@.reason=="ReconcilePaused")].reason}`
	testenv.Eventually(t, "Crossplane to resume", func(context.Context) error {
		found := kubectl(t, "get", "providerrevisions,mrds", "-o", pauses)
		if strings.TrimSpace(found) != "" {
			return fmt.Errorf("pause annotations or conditions remain: %s", found)
		}
		return nil
	})
	w.awaitHealthy(t)
}

// block returns the content of the block in the manual that is labeled with these words.
func block(t *testing.T, words string) string {
	t.Helper()
	for _, page := range []string{"install.md", "signing.md", "upgrade.md", "backup.md", "kea-operator.md", "tenants.md", "../README.md"} {
		if _, rest, found := strings.Cut(file(t, "docs", page), "```"+words+"\n"); found {
			content, _, _ := strings.Cut(rest, "```")
			return content
		}
	}
	t.Fatalf("the manual has no block %q", words)
	return ""
}

// runDocumented runs the commands of a block in the manual.
func runDocumented(t *testing.T, task string) {
	t.Helper()
	runCommands(t, block(t, "sh "+task))
}

// runCommands runs shell commands in the root of the repository.
func runCommands(t *testing.T, commands string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testenv.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", commands)
	cmd.Dir = testenv.Root()
	if strings.Contains(commands, " provider ") {
		dir := t.TempDir()
		program := filepath.Join(cmd.Dir, "_output", "xpkg", "provider-linux-"+runtime.GOARCH)
		if err := os.Symlink(program, filepath.Join(dir, "provider")); err != nil {
			t.Fatal(err)
		}
		cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"))
	}
	out, err := cmd.CombinedOutput()
	t.Log("\n" + string(out))
	if err != nil {
		t.Fatalf("the documented commands failed: %v\n%s", err, commands)
	}
}
