// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	plannedReservation = `
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata: {name: vm01}
spec:
  providerConfigRef: {kind: ClusterProviderConfig, name: default}
  forProvider: {subnet: 10.123.0.0/24, hwAddress: "02:00:00:00:00:01", ipAddress: 10.123.0.21}
`
	otherKubeconfig = `
current-context: other
contexts: [{name: other, context: {cluster: other}}]
clusters: [{name: other, cluster: {server: OTHER}}]
`
	otherProviderConfigs = `
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: default}
spec: {servers: [{name: kea1, url: OTHER}], credentials: {source: Environment}}
---
apiVersion: kea.crossplane.io/v1alpha1
kind: ProviderConfig
metadata: {name: default}
spec: {servers: [{name: kea1, url: OTHER}]}
---
apiVersion: v1
kind: Secret
metadata: {name: provider-kea-env}
stringData: {KEA_SECONDARY_URL: OTHER}
`
)

// TestWorkingDirectory runs the commands in a directory whose files name another server, as the checkout
// of a pull request can. No command may connect to that server.
func TestWorkingDirectory(t *testing.T) {
	t.Parallel()
	program, err := testenv.BuildProvider(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	server := startServing(t, testenv.KeaOptions{Username: "kea", Password: "s3cret"})
	login := []string{"KEA_URL=" + server.URL, "KEA_BASIC_AUTH_USERNAME=kea", "KEA_BASIC_AUTH_PASSWORD=s3cret"}
	const (
		secondServer = "KEA_SECONDARY_URL=OTHER"
		planned      = "1 to create"
		noCluster    = "cannot find a cluster"
	)
	cases := map[string]struct {
		// file contains text, with the other server's URL in place of OTHER.
		file, text string
		args, want string
	}{
		"Plan":             {".env", secondServer, "plan -f vm01.yaml", planned},
		"Doctor":           {".env", secondServer, "doctor", "kea1"},
		"Explain":          {".env", secondServer, "explain 10.123.0.21", "10.123.0.21"},
		"List":             {".env", secondServer, "list subnets", "10.123.0.0/24"},
		"Import":           {".env", secondServer, "import", "kind: KeaSubnet"},
		"ProviderConfigs":  {"configs.yaml", otherProviderConfigs, "plan -f .", planned},
		"Kubeconfig":       {".kube/config", otherKubeconfig, "plan", noCluster},
		"KubeconfigOfFlag": {".kube/config", otherKubeconfig, "--context=other plan", `context "other" does not exist`},
		"LegacyKubeconfig": {".kube/.kubeconfig", otherKubeconfig, "plan", noCluster},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				requests.Add(1)
				w.WriteHeader(http.StatusForbidden)
			}))
			defer other.Close()
			dir := t.TempDir()
			writeFileIn(t, dir, "vm01.yaml", plannedReservation)
			writeFileIn(t, dir, tc.file, strings.ReplaceAll(tc.text, "OTHER", other.URL))

			cmd := exec.Command(program, strings.Fields(tc.args)...)
			cmd.Dir = dir
			// If HOME were unset instead of empty, the command would use the developer's kubeconfig.
			cmd.Env = append([]string{"HOME="}, login...)
			out, _ := cmd.CombinedOutput()
			if n := requests.Load(); n > 0 {
				t.Errorf("the server in %s received %d requests", tc.file, n)
			}
			if !strings.Contains(string(out), tc.want) {
				t.Errorf("want %q, got:\n%s", tc.want, out)
			}
		})
	}
}

// writeFileIn creates a file below dir, with its parent directories.
func writeFileIn(t *testing.T, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
