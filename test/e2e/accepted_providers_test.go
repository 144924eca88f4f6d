// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os/exec"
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

// newVitiStackCluster returns an upgradeCluster with VitiStack's CRDs.
func newVitiStackCluster(t *testing.T, commit string) upgradeCluster {
	t.Helper()
	crds, err := testenv.VitiStackCRDs()
	if err != nil {
		t.Fatal(err)
	}
	return newUpgradeCluster(t, commit,
		filepath.Join(crds, "vitistack.io_networkconfigurations.yaml"),
		filepath.Join(crds, "vitistack.io_networknamespaces.yaml"))
}

// createMachines applies proxmoxMachines with a value of spec.provider, and waits until the machines are Ready.
func (c upgradeCluster) createMachines(keaURL, provider string) {
	c.t.Helper()
	c.kubectl(strings.NewReplacer("URL", keaURL, "proxmox", provider).Replace(proxmoxMachines), "apply", "-f", "-")
	c.kubectl("", "patch", "networknamespace/net", "--subresource=status", "--type=merge", `--patch={"status": {"ipv4Prefix": "10.123.0.0/24"}}`)
	c.kubectl("", "wait", "networkconfigurations", "--all", "--for=condition=Ready", "--timeout="+testenv.Patience.String())
}

// TestStoredAcceptedProviders reads the status.acceptedProviders of 0.9.0, and then upgrades without the flag.
func TestStoredAcceptedProviders(t *testing.T) {
	t.Parallel()
	c := newVitiStackCluster(t, "607840a8")
	kea4 := testenv.StartKea(t, testenv.KeaOptions{})
	timeout := "--timeout=" + testenv.Patience.String()

	stop := runProvider(t, c.released, c.kubeconfig, "--accepted-providers=dc-west")
	c.createMachines(kea4.URL, "dc-west")
	c.kubectl("", "wait", "clusterproviderconfig/default", "--for=jsonpath={.status.acceptedProviders[0]}=dc-west", timeout)
	stop()

	c.kubectl("", "apply", "--server-side", "--force-conflicts", "-f", filepath.Join(testenv.Root(), "package", "crds"))
	plan := exec.CommandContext(t.Context(), c.current, "plan", "--kubeconfig="+c.kubeconfig)
	plan.Env = testenv.ProviderEnviron()
	if out, err := plan.CombinedOutput(); err != nil || !strings.Contains(string(out), "No changes") {
		t.Errorf("want a plan without changes, got %v:\n%s", err, out)
	}

	runProvider(t, c.current, c.kubeconfig)
	c.kubectl("", "wait", "networkconfigurations", "--all", "--for=condition=RemovalsHeld", timeout)
}

// TestRollbackOfAcceptedProviders checks the changelog's warning about a rollback to 0.8.0, and its remedy.
func TestRollbackOfAcceptedProviders(t *testing.T) {
	t.Parallel()
	c := newVitiStackCluster(t, "f2cb2971")
	kea4 := testenv.StartKea(t, testenv.KeaOptions{})
	content := keaContent(t, kea4, testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true}))
	timeout := "--timeout=" + testenv.Patience.String()

	stop := runProvider(t, c.current, c.kubeconfig)
	c.createMachines(kea4.URL, "proxmox")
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
