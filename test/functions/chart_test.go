// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const chart = "../../charts/provider-kea"

// helmDir runs hack/cluster once, because the tests call Helm many times.
var helmDir = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("../../hack/cluster", "helm")
	cmd.Stderr = os.Stderr
	return cmd.Output()
})

// helm returns the path of Helm.
func helm(t *testing.T) string {
	t.Helper()
	dir, err := helmDir()
	if err != nil {
		t.Fatalf("cannot build Helm: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(dir)), "helm")
}

// template returns the objects that the chart in dir renders with these values.
func template(t *testing.T, values, dir string, flags ...string) map[string]map[string]any {
	t.Helper()
	var stderr bytes.Buffer
	cmd := templateCommand(t, values, dir, flags...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil || strings.Contains(stderr.String(), "warning") {
		t.Fatalf("helm template with %s: %v\n%s", values, err, &stderr)
	}
	return objects(t, string(out))
}

func templateCommand(t *testing.T, values, dir string, flags ...string) *exec.Cmd {
	t.Helper()
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(file, []byte(values), 0o600); err != nil {
		t.Fatal(err)
	}
	// Without a cluster, Helm takes Kubernetes for a version that it does not run in.
	args := []string{"template", "provider-kea", dir, "--namespace=provider-kea", "--kube-version=1.31", "--values=" + file}
	return exec.CommandContext(t.Context(), helm(t), append(args, flags...)...)
}

// objects gives the objects of manifests by their kind and name.
func objects(t *testing.T, manifests string) map[string]map[string]any {
	t.Helper()
	out := map[string]map[string]any{}
	for doc := range strings.SplitSeq("\n"+manifests, "\n---\n") {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(doc), &u.Object); err != nil {
			t.Fatalf("cannot read what is installed: %v\n%s", err, doc)
		}
		if u.Object != nil {
			out[u.GetKind()+"/"+u.GetName()] = u.Object
		}
	}
	return out
}

func TestChart(t *testing.T) {
	t.Log(run(t, helm(t), "lint", "--strict", chart))

	kubectl := filepath.Join(strings.TrimSpace(run(t, "../../hack/kubernetes", "bin")), "kubectl")
	want := objects(t, run(t, kubectl, "kustomize", "../../cluster/standalone"))
	for name := range want {
		// Helm makes the namespace, and installs crds/ by itself.
		if strings.HasPrefix(name, "Namespace/") || strings.HasPrefix(name, "CustomResourceDefinition/") {
			delete(want, name)
		}
	}
	got := template(t, "", chart, "--no-hooks")
	// Only the chart can replace a release of kea-operator. TestChartSettings checks these fields.
	pod, _ := lookUp(got, podSpec).(map[string]any)
	delete(pod, "affinity")
	delete(pod, "enableServiceLinks")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("The chart should install what cluster/standalone does: -want, +got:\n%s", diff)
	}
}

func TestChartValues(t *testing.T) {
	const config, secret = "ClusterProviderConfig/default", "Secret/provider-kea"
	cases := map[string]struct {
		reason string
		values string
		config string // its spec
		secret string // its data
	}{
		"Credentials": {
			reason: "What is secret should be in a Secret.",
			values: `kea: {servers: [{name: kea1, url: "https://kea1:8000"}], credentials: {username: me, password: "<1&"}, tls: {ca: PEM}}`,
			config: `
servers: [{name: kea1, url: "https://kea1:8000"}]
credentials: {source: Secret, secretRef: {namespace: provider-kea, name: provider-kea}}
tls: {caSecretRef: {namespace: provider-kea, name: provider-kea, key: ca.crt}}`,
			secret: `{username: me, password: "<1&", ca.crt: PEM}`,
		},
		"ExistingSecrets": {
			reason: "Secrets that are there should be used, and no other made.",
			values: `kea: {servers: [{name: kea1, url: "https://kea1:8000"}], credentials: {existingSecret: a}, tls: {existingSecret: b, clientCertificateSecret: c}}`,
			config: `
servers: [{name: kea1, url: "https://kea1:8000"}]
credentials: {source: Secret, secretRef: {namespace: provider-kea, name: a}}
tls: {caSecretRef: {namespace: provider-kea, name: b, key: ca.crt}, clientCertificateSecretRef: {namespace: provider-kea, name: c}}`,
		},
		"ExistingSecretWithTheChartsName": {
			reason: "The chart should not render a Secret that the user provides.",
			values: `kea: {servers: [{name: kea1, url: "https://kea1:8000"}], credentials: {existingSecret: provider-kea}, tls: {existingSecret: provider-kea}}`,
			config: `
servers: [{name: kea1, url: "https://kea1:8000"}]
credentials: {source: Secret, secretRef: {namespace: provider-kea, name: provider-kea}}
tls: {caSecretRef: {namespace: provider-kea, name: provider-kea, key: ca.crt}}`,
		},
		"InlineBesideExistingSecret": {
			reason: "Inline credentials should go into another Secret if the user provides the Secret provider-kea.",
			values: `kea: {servers: [{name: kea1, url: "https://kea1:8000"}], credentials: {username: me}, tls: {clientCertificateSecret: provider-kea}}`,
			config: `
servers: [{name: kea1, url: "https://kea1:8000"}]
credentials: {source: Secret, secretRef: {namespace: provider-kea, name: provider-kea-1}}
tls: {clientCertificateSecretRef: {namespace: provider-kea, name: provider-kea}}`,
		},
		"ServersAlone": {
			reason: "A server may want neither credentials nor TLS.",
			values: `kea: {servers: [{name: kea1, url: "http://kea1:8000"}]}`,
			config: `servers: [{name: kea1, url: "http://kea1:8000"}]`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := template(t, tc.values, chart)
			for _, part := range []struct{ object, field, want string }{{config, "spec", tc.config}, {secret, "stringData", tc.secret}} {
				var want any
				if err := yaml.Unmarshal([]byte(part.want), &want); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, got[part.object][part.field]); diff != "" {
					t.Errorf("%s\n%s with the values %s: -want, +got:\n%s", tc.reason, part.object, tc.values, diff)
				}
			}
		})
	}
}
