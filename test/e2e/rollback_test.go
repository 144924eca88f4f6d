// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const proxmoxMachines = `
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: default}
spec: {servers: [{name: kea1, url: URL}]}
---
apiVersion: vitistack.io/v1alpha1
kind: NetworkNamespace
metadata: {name: net, annotations: {kea.crossplane.io/allocate: "true"}}
spec: {clusterIdentifier: cluster1, datacenterIdentifier: dc1, supervisorIdentifier: sv1, environment: test, provider: example}
---
apiVersion: vitistack.io/v1alpha1
kind: NetworkConfiguration
metadata: {name: edited}
spec: {name: edited, provider: proxmox, networkInterfaces: [{name: net0, macAddress: "00:02:12:34:72:01"}]}
---
apiVersion: vitistack.io/v1alpha1
kind: NetworkConfiguration
metadata: {name: unedited}
spec: {name: unedited, provider: proxmox, networkInterfaces: [{name: net0, macAddress: "00:02:12:34:72:02"}]}
`

// TestRollbackOfAcceptedProviders checks the changelog's warning about a rollback to 0.8.0, and its remedy.
func TestRollbackOfAcceptedProviders(t *testing.T) {
	t.Parallel()
	crds, err := testenv.VitiStackCRDs()
	if err != nil {
		t.Fatal(err)
	}
	c := newUpgradeCluster(t, "f2cb2971",
		filepath.Join(crds, "vitistack.io_networkconfigurations.yaml"),
		filepath.Join(crds, "vitistack.io_networknamespaces.yaml"))
	kea4 := testenv.StartKea(t, testenv.KeaOptions{})
	content := keaContent(t, kea4, testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true}))
	timeout := "--timeout=" + testenv.Patience.String()

	stop := runProvider(t, c.current, c.kubeconfig)
	c.kubectl(strings.Replace(proxmoxMachines, "URL", kea4.URL, 1), "apply", "-f", "-")
	c.kubectl("", "patch", "networknamespace/net", "--subresource=status", "--type=merge", `--patch={"status": {"ipv4Prefix": "10.123.0.0/24"}}`)
	c.kubectl("", "wait", "networkconfigurations", "--all", "--for=condition=Ready", timeout)
	stop()

	c.kubectl("", "patch", "networkconfiguration/edited", "--type=merge", `--patch={"spec": {"provider": "kea"}}`)
	runProvider(t, c.released, c.kubeconfig)
	c.kubectl("", "wait", "keareservation/unedited-000212347202", "--for=delete", timeout)
	c.kubectl("", "wait", "networkconfiguration/edited", "--for=condition=Ready", timeout) // kubectl checks observedGeneration.
	got, err := content(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(got, "00:02:12:34:72:01") || strings.Contains(got, "00:02:12:34:72:02") {
		t.Errorf("want only the reservation of the edited machine, got:\n%s", got)
	}
}
