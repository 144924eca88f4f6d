// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestAcceptedProviders adds a site's own value of spec.provider to --accepted-providers, and then removes values from
// the list. The commands get no such flag.
func TestAcceptedProviders(t *testing.T) {
	t.Parallel()
	const (
		machineCount = 8
		remedy       = `--accepted-providers (Helm: acceptedProviders), which is now "example,proxmox"`
	)
	c := borrowCluster(t)
	c.startProvider()
	s := c.newRelayedSite(testenv.KeaOptions{})
	s.createObject(s.newConfig())
	nn := s.createNetworkNamespace(subnet)
	var machines []*vitistack.NetworkConfiguration
	var addresses []string
	for n := range machineCount {
		nc := s.newNetworkConfiguration(fmt.Sprint("vm", n), macOf(n))
		nc.Spec.Provider = "dc-west"
		if n == 0 {
			nc.Spec.Provider = "proxmox"
		}
		addresses = append(addresses, awaitLease(t, s.relay, macOf(n)))
		s.createObject(nc)
		machines = append(machines, nc)
	}
	target := []string{newKubeconfigFlag(t, c.plane), "--provider-config=ClusterProviderConfig/" + s.namespace}
	run := func(args ...string) programOutput { return runProgram(t, 0, "", append(args, target...)...) }

	s.awaitPhase(machines[0], vitistack.PhaseReady)
	event := s.awaitEvent("vm1", "OtherProvider", remedy)
	expectEqual(t, "the event's type", event.Type, corev1.EventTypeNormal)
	s.expectNoHost(1)
	expectContains(t, "plan", run("plan").stderr, `Skipped 7 NetworkConfigurations: spec.provider is "dc-west"`, remedy)
	for _, machine := range []string{macOf(1), addresses[1], s.namespace + "/vm1"} {
		expectContains(t, "explain", run("explain", machine).stderr, `/vm1: spec.provider is "dc-west"`, remedy)
	}
	withoutCluster := runProgram(t, 0, "", "explain", macOf(1), "--kea-url", s.kea.URL)
	expectContains(t, "explain", withoutCluster.stderr, "add --kubeconfig")

	restart := func(flag string, listLength int) {
		c.provider.stop()
		c.startProvider(flag)
		testenv.Eventually(t, "status.acceptedProviders", func(ctx context.Context) error {
			config := s.newConfigRef()
			if err := s.client.Get(ctx, client.ObjectKeyFromObject(config), config); err != nil {
				return err
			}
			list := config.Status.AcceptedProviders
			return errorIf(list == nil || len(*list) != listLength, fmt.Sprint("the list is ", list))
		})
	}
	restart("--accepted-providers=example,proxmox,dc-west", 3)
	for n, nc := range machines {
		s.awaitPhase(nc, vitistack.PhaseReady)
		s.awaitHost(macOf(n), addresses[n])
	}
	expectContains(t, "plan", run("plan").stdout, "No changes")
	expectContains(t, "explain", run("explain", s.namespace+"/vm1").stderr, "with its MAC address", "/vm1 has the MAC address "+macOf(1))
	expectContains(t, "plan", run("plan", "--fail-on=blocked", "--accepted-providers=proxmox").stdout,
		"7 to delete", "the deletion needs confirmation")

	// This machine is off, and its hand-made reservation has only a hostname.
	s.createHost(kea.Reservation{Identifier: kea.HWAddress(mac), Hostname: "off"})
	s.awaitSnapshots(2)
	off := s.newNetworkConfiguration("off", mac)
	off.Spec.Provider = "proxmox"
	s.createObject(off)
	s.awaitAdoptionEvent("off-" + strings.ReplaceAll(mac, ":", ""))

	writes := s.countHostWritesInKeaLog()
	restart("--accepted-providers=dc-west", 1)
	s.awaitHeldMachines(2)
	s.awaitEvent("vm0", "RemovalsHeld", `spec.provider "proxmox" is not in --accepted-providers`)
	restart("--accepted-providers=proxmox,dc-west", 2)
	s.awaitHeldMachines(0)
	expectEqual(t, "the number of writes to Kea", s.countHostWritesInKeaLog(), writes)

	// An edit to an unknown value needs confirmation too. Static addresses and the deletion of a machine do not.
	s.updateObject(machines[1], func(nc *vitistack.NetworkConfiguration) { nc.Spec.Provider = "dc-east" })
	s.awaitEvent("vm1", "RemovalsHeld", `spec.provider "dc-east" is not in --accepted-providers`)
	s.updateObject(machines[1], func(nc *vitistack.NetworkConfiguration) { nc.Spec.Provider = vitistack.ProviderStatic })
	s.awaitNoHost(macOf(1))
	restart("--accepted-providers=", 0)
	s.awaitHeldMachines(machineCount)
	s.deleteObject(machines[2])
	s.awaitNoHost(macOf(2))

	s.kea.Restart(t)
	s.awaitHost(macOf(0), addresses[0])
	s.awaitOffer(macOf(0), addresses[0], "")

	nn.Annotations[v1alpha1.AnnotationKeyConfirmRemovals] = "true"
	if err := s.client.Update(t.Context(), nn); err != nil {
		t.Fatal(err)
	}
	s.awaitNoHosts()
	expectContains(t, "explain", run("explain", macOf(0)).stderr, `which is now ""`)
}
