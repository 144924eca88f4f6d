// SPDX-License-Identifier: Apache-2.0

package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
)

var tools = flag.String("tools", "", "directory with kubeconform and krew")

// startRegistry returns the address of a registry that accepts one login.
func startRegistry(t *testing.T, login string) string {
	t.Helper()
	handler := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user+":"+password != login {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// find returns the first group of a pattern in a file of the repository.
func find(t *testing.T, file, pattern string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", file))
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindSubmatch(text)
	if match == nil {
		t.Fatalf("%s has no match of %s", file, pattern)
	}
	return string(match[1])
}

// TestPublish runs make publish with the variables of the release workflow, and then uses the release's files.
func TestPublish(t *testing.T) {
	if *tools == "" {
		t.Skip("this test takes minutes: run make test-publish")
	}
	github := startRegistry(t, "actor:token")
	other := startRegistry(t, `robot:a"b $c`)
	version := find(t, "Makefile", `RELEASE := (.*)`) + "-rc.1"
	env := slices.Concat(os.Environ(), []string{
		"PATH=" + *tools + ":" + os.Getenv("PATH"), "KREW_ROOT=" + t.TempDir(), "KREW_NO_UPGRADE_CHECK=1", "MAKEFLAGS=",
		"ARCHS=" + runtime.GOARCH, "PLATFORMS=" + runtime.GOOS + "-" + runtime.GOARCH, "VERSION=" + version, "REPOSITORY_URL=https://git.example.com/Fork/kea",
		"GITHUB_REGISTRY=" + github + "/Fork", "GITHUB_ACTOR=actor", "GITHUB_TOKEN=token",
		"REGISTRY=", "REGISTRY_USERNAME=", "REGISTRY_PASSWORD=", "COSIGN_PRIVATE_KEY=", "COSIGN_PASSWORD=", "COSIGN_KEY=",
	})
	schemas := filepath.Join(t.TempDir(), "schemas")
	documented := func(pattern string) string {
		return strings.ReplaceAll(find(t, "docs/integrations.md", pattern), "schemas/", schemas+"/")
	}
	kubeconform := documented(`(?m)^(kubeconform .*) manifests/$`) + " -summary "
	const otherProvider = `{"apiVersion": "kubernetes.crossplane.io/v1alpha1", "kind": "ProviderConfig", "spec": {"identity": {}}}`
	for _, step := range []struct{ line, want string }{
		{"! REGISTRY=" + other + " make publish", "REGISTRY_USERNAME is not set"},
		{"! VERSION=v1.2.3 make publish", "not v1.2.3"},
		{"make publish", "not signed"},
		{"curl -fsu actor:token " + github + "/v2/fork/provider-kea/tags/list", `"` + version + `"`},
		{"curl -fsu actor:token " + github + "/v2/fork/charts/provider-kea/tags/list", `"` + version[1:] + `"`},
		{"tar -xzOf _output/release/provider-kea-*.tgz provider-kea/values.yaml", `repository: "` + github + `/fork/provider-kea"`},
		{"cat _output/release/install.yaml", github + "/fork/provider-kea:" + version},
		{"cat _output/release/kea.yaml", "https://git.example.com/Fork/kea/releases/download/" + version + "/"},
		{`git init -q "$KREW_ROOT/index/default"; krew install --manifest _output/release/kea.yaml --archive _output/release/*.tar.gz; "$KREW_ROOT/bin/kubectl-kea" version`, "provider-kea " + version},
		{documented(`(?m)^(mkdir .*)$`) + "; ls " + schemas + "/*", "keareservation_v1alpha1.json"},
		{"echo '" + otherProvider + "' | " + kubeconform, "Invalid: 0, Errors: 0, Skipped: 1"},
		{kubeconform + "-ignore-filename-pattern values.yaml examples", "Invalid: 0, Errors: 0"},
		{"! sed s/hwAddress/hwAdress/ examples/keareservation-static.yaml | " + kubeconform, "'hwAdress' not allowed"},
		// Signing needs Sigstore's public log, so echo stands in for cosign.
		{
			"REGISTRY=" + other + `/team REGISTRY_USERNAME=robot REGISTRY_PASSWORD='a"b $c' COSIGN_PRIVATE_KEY=key make publish SIGN='echo $(COSIGN_KEY) signs'`,
			"env://COSIGN_PRIVATE_KEY signs " + other + "/team/provider-kea:" + version + "@sha256:",
		},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", step.line)
		cmd.Dir = "../.."
		cmd.Env = env
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), step.want) {
			t.Errorf("%s: want %q, got %v:\n%s", step.line, step.want, err, out)
		}
	}
}
