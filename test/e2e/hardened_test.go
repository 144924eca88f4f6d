// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// hardened installs examples/hardened without Crossplane, and uses the installation as a tenant. hack/cluster
// does not enforce NetworkPolicies.
func hardened(t *testing.T, w *world) {
	const team, mac = "web", "00:02:12:34:5d:01"
	apply(t, vitistackCRDs(t))
	kubectl(t, "create", "namespace", providerName)
	kubectl(t, "-n", providerName, "create", "secret", "generic", "kea-login", "--from-literal=username="+username, "--from-literal=password="+password)
	install := w.documentedHelm(t, "hardened", "--wait")
	install[slices.Index(install, "examples/hardened/values.yaml")] = w.writeHardenedValues(t)
	if notes := helm3.run(t, install...); strings.Contains(notes, "no effect") || strings.Contains(notes, "no access rules") {
		t.Error("the install notes report a value without effect, or missing access rules")
	}
	// The budget allows a disruption only if it selects two ready pods.
	kubectl(t, "-n", providerName, "wait", "poddisruptionbudget", providerName, "--for=jsonpath={.status.disruptionsAllowed}=1", "--timeout=5m")

	createNetworkNamespace(t, team, "")
	kubectl(t, "label", "namespace", team, "team=web")
	applyNetworkConfiguration(t, team, machine, mac)
	address := w.wire.device(t, mac).obtain()
	w.awaitMachine(t, team, machine)
	w.awaitReservedInKea(t, mac, address)

	expectSecretsConfined(t, team)
	w.expectProviderConfigRefused(t, team)
	log := kubectl(t, "-n", providerName, "logs", "--selector="+nameLabel+"="+providerName, "--tail=-1")
	if containsErrorOrSecret(log) || strings.Contains(log, "forbidden") {
		t.Errorf("the log contains an error, a secret or a refused request:\n%s", log)
	}

	// An upgrade changes the access rules.
	upgrade := []string{"upgrade", providerName, "--namespace=" + providerName, "--reuse-values", `--set-json=kea.access=[{"subnets": ["10.64.0.0/16"]}]`}
	helm3.run(t, append(upgrade, w.pushedChart()...)...)
	kubectl(t, "-n", team, "wait", "keareservations", "--all", `--for=jsonpath={.status.conditions[?(@.type=="Ready")].reason}=NotAllowed`, "--timeout=5m")

	helm3.run(t, "uninstall", providerName, "--namespace="+providerName)
	kubectl(t, "delete", "--filename="+filepath.Join(testenv.Root(), "package", "crds"), "--timeout=60s")
	kubectl(t, "delete", "namespace", providerName, team, "--timeout=60s")
}

// writeHardenedValues adapts the example to the test's Kea, and returns the path of the copy.
func (w *world) writeHardenedValues(t *testing.T) string {
	t.Helper()
	server, err := url.Parse(w.kea.URL)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer(
		"https://192.0.2.10:8000", w.kea.URL,
		"192.0.2.10", server.Hostname(),
		"port: 8000", "port: "+server.Port(),
		"{existingSecret: kea-ca}", "{}", // The test's Kea has no TLS.
	).Replace(file(t, "examples", "hardened", "values.yaml"))
	path := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// expectSecretsConfined checks that the provider's ServiceAccount can read only the Secrets of its own namespace.
func expectSecretsConfined(t *testing.T, tenant string) {
	t.Helper()
	const asProvider = "--as=system:serviceaccount:" + providerName + ":" + providerName
	kubectl(t, "-n", tenant, "create", "secret", "generic", "private")
	kubectl(t, asProvider, "-n", providerName, "get", "secret", "kea-login")
	for _, request := range [][]string{{"--all-namespaces"}, {"-n", tenant}, {"-n", tenant, "private"}} {
		out, err := tryKubectl("", append([]string{asProvider, "get", "secrets"}, request...)...)
		if err == nil || !strings.Contains(out, "Forbidden") {
			t.Errorf("the provider's request for the Secrets %q is not forbidden: %s", request, out)
		}
	}
}

// expectProviderConfigRefused creates a ProviderConfig as a tenant with the role provider-kea-edit.
func (w *world) expectProviderConfigRefused(t *testing.T, namespace string) {
	t.Helper()
	kubectl(t, "-n", namespace, "create", "rolebinding", "editor", "--clusterrole=provider-kea-edit", "--user=editor")
	manifest := fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: ProviderConfig
metadata: {namespace: %s, name: own}
spec: {servers: [{name: kea1, url: %q}]}
`, namespace, w.kea.URL)
	testenv.Eventually(t, "the refusal of the editor's ProviderConfig", func(ctx context.Context) error {
		if _, err := tryKubectl(manifest, "--as=editor", "apply", "-f", "-"); err != nil {
			return err // A new RoleBinding takes a moment to apply.
		}
		pc := &v1alpha1.ProviderConfig{}
		if err := w.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "own"}, pc); err != nil {
			return err
		}
		ready := pc.GetCondition(xpv2.TypeReady)
		if ready.Reason != v1alpha1.ReasonHostNotAllowed || !strings.Contains(ready.Message, "--secret-namespaces") {
			return fmt.Errorf("its condition Ready is %+v", ready)
		}
		return nil
	})
}
