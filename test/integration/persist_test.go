// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestPersistSetLater sets persist while no provider runs. The next provider must save the existing
// subnet, and the provider after that must not touch the KeaSubnet's status.
func TestPersistSetLater(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	config := fx.newConfig()
	n := fx.newSubnet("web", v1alpha1.KeaSubnetParameters{})
	fx.createObject(config)
	fx.createObject(n)
	fx.awaitConditions(n, isReady, condition{Type: v1alpha1.TypePersisted, Status: corev1.ConditionFalse})

	c.provider.stop()
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite })
	c.startProvider()
	fx.awaitConditions(n, isPersisted)
	file, err := os.ReadFile(fx.kea.Config)
	if err != nil {
		t.Fatal(err)
	}
	expectContains(t, "Kea's configuration file", string(file), n.Spec.ForProvider.Subnet)

	c.provider.stop()
	version := n.ResourceVersion
	c.startProvider()
	fx.awaitMoreCommands("subnet4-list", 3)
	fx.awaitConditions(n, isPersisted)
	expectEqual(t, "the KeaSubnet's resourceVersion after a restart", n.ResourceVersion, version)
	expectEqual(t, "the saves after a restart", fx.countCommands("config-write"), 1)
}

// TestSaveOnFullDisk covers a config-write that truncates Kea's file, and that Kea reports as a success.
func TestSaveOnFullDisk(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		for machine := 20; machine < 40; machine++ {
			n.createHandMadeHost(machine, machine) // Kea does not notice an error in the last 8 KiB of the file.
		}
		config := n.newConfigRef()
		n.enableConfigWrite()
		saved := n.createResource(named(n.newNetworkSubnet("saved")), isPersisted)

		n.kea.FillDisk(t)
		createOwner(n)
		n.awaitConditions(config, byFamily(family, isNotReady, dhcp6NotReady)(v1alpha1.ReasonNotSaved, "do not restart"))
		n.awaitConditions(saved, condition{Type: v1alpha1.TypePersisted, Status: corev1.ConditionFalse})

		n.kea.FreeDisk(t)
		n.awaitConditions(saved, isPersisted)
		n.kea.Restart(t)
		expectEqual(t, "the address after a restart", n.getOffer(1).Address, n.address(11))
	})
}
