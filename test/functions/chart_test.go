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

// helmPaths runs hack/helm once, because the tests call Helm many times.
var helmPaths = sync.OnceValues(func() (paths [2]string, _ error) {
	for i, major := range []string{"3", "4"} {
		cmd := exec.Command("../../hack/helm", major)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return paths, err
		}
		paths[i] = strings.TrimSpace(string(out))
	}
	return paths, nil
})

// helms returns the paths of Helm 3 and Helm 4.
func helms(t *testing.T) [2]string {
	t.Helper()
	paths, err := helmPaths()
	if err != nil {
		t.Fatalf("cannot get Helm: run make helm to see the cause: %v", err)
	}
	return paths
}

// template returns the objects that the chart in dir renders with these values. Both versions of Helm must agree.
func template(t *testing.T, values, dir string, flags ...string) map[string]map[string]any {
	t.Helper()
	var rendered [2]map[string]map[string]any
	for i, helm := range helms(t) {
		var stderr bytes.Buffer
		cmd := templateCommand(t, helm, values, dir, flags...)
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil || strings.Contains(strings.ToLower(stderr.String()), "warn") {
			t.Fatalf("%s template with %s: %v\n%s", helm, values, err, &stderr)
		}
		rendered[i] = objects(t, string(out))
	}
	if diff := cmp.Diff(rendered[0], rendered[1]); diff != "" {
		t.Errorf("helm template with %s: -Helm 3, +Helm 4:\n%s", values, diff)
	}
	return rendered[0]
}

func templateCommand(t *testing.T, helm, values, dir string, flags ...string) *exec.Cmd {
	t.Helper()
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(file, []byte(values), 0o600); err != nil {
		t.Fatal(err)
	}
	// Without a cluster, Helm assumes a Kubernetes version that the chart does not support.
	args := []string{"template", "provider-kea", dir, "--namespace=provider-kea", "--kube-version=1.31", "--values=" + file}
	return exec.CommandContext(t.Context(), helm, append(args, flags...)...)
}

// objects parses manifests, and returns the objects by kind and name.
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
	for _, helm := range helms(t) {
		t.Log(run(t, helm, "version", "--short"), run(t, helm, "lint", "--strict", chart))
	}

	// The default values must keep rendering exactly the objects of cluster/standalone.
	expectKustomization(t, "", "standalone")
	expectKustomization(t, "secretNamespaces: [provider-kea]", "confined")
}

// expectKustomization checks that the chart renders the same objects as a directory below cluster.
func expectKustomization(t *testing.T, values, dir string) {
	t.Helper()
	kubectl := filepath.Join(strings.TrimSpace(run(t, "../../hack/kubernetes", "bin")), "kubectl")
	want := objects(t, run(t, kubectl, "kustomize", "../../cluster/"+dir))
	for name := range want {
		// Helm creates the namespace and installs crds/ without a template.
		if strings.HasPrefix(name, "Namespace/") || strings.HasPrefix(name, "CustomResourceDefinition/") {
			delete(want, name)
		}
	}
	got := template(t, values, chart, "--no-hooks")
	// Only the chart can replace a release of kea-operator. TestChartSettings checks these fields.
	pod, _ := lookUp(got, podSpec).(map[string]any)
	delete(pod, "affinity")
	delete(pod, "enableServiceLinks")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("The chart should install what cluster/%s does: -want, +got:\n%s", dir, diff)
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
			reason: "Inline credentials and the CA certificate should be stored in a Secret.",
			values: `kea: {servers: [{name: kea1, url: "https://kea1:8000"}], credentials: {username: me, password: "<1&"}, tls: {ca: PEM}}`,
			config: `
servers: [{name: kea1, url: "https://kea1:8000"}]
credentials: {source: Secret, secretRef: {namespace: provider-kea, name: provider-kea}}
tls: {caSecretRef: {namespace: provider-kea, name: provider-kea, key: ca.crt}}`,
			secret: `{username: me, password: "<1&", ca.crt: PEM}`,
		},
		"ExistingSecrets": {
			reason: "The chart should reference existing Secrets and not render its own Secret.",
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
			reason: "Credentials and TLS settings should be optional.",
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
