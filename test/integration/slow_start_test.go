// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"flag"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

var slowStart = flag.Bool("slow-start", false, "run TestSlowStart, which takes over two minutes")

// TestSlowStart delays the list of KeaReservations beyond controller-runtime's default timeout of two minutes.
func TestSlowStart(t *testing.T) {
	if !*slowStart {
		t.Skip("run make faults for this test")
	}
	t.Parallel()
	c := borrowCluster(t)
	proxy := c.startAPIProxy()
	c.startProvider()
	s := newSite(t, c)
	c.provider.stop()
	s.kea.Restart(t)

	time.AfterFunc(140*time.Second, proxy.holdList("keareservations").release)
	c.startProvider()

	c.awaitLogText("Serving KeaReservations failed, trying again")
	c.awaitLogText("KUBE_FEATURE_WatchListClient=false")
	s.awaitSiteHosts(inMemory)
	s.createObject(s.newNetworkConfiguration("new", mac))
	s.awaitReservationOf(mac)
	if lines := c.provider.getLogLinesWith("Serving NetworkConfigurations failed"); len(lines) > 0 {
		t.Errorf("the provider discarded the NetworkConfigurations that it had loaded: %s", lines)
	}
}

// TestCRDDeletedDuringStart deletes the CRD of KeaReservation6s while the provider waits for their list. The list
// never arrives. A machine must still get its IPv4 reservation, and a configuration must still be deletable.
func TestCRDDeletedDuringStart(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	c := newCluster(t, allCRDs...)
	c.kubeconfig = c.plane.Kubeconfig
	list := c.startAPIProxy().holdList("keareservation6s")
	c.startProvider()
	s := c.newRelayedSite(testenv.KeaOptions{})
	s.createObject(s.newConfig())
	s.awaitConfigReady()
	testenv.Eventually(t, "the request for the list", func(context.Context) error {
		return errorIf(list.requests.Load() == 0, "there is none")
	})

	c.uninstallCRD("kea.crossplane.io_keareservation6s.yaml")
	list.release()

	s.createNetworkNamespace(subnet)
	awaitLease(t, s.relay, mac)
	nc := s.newNetworkConfiguration("vm", mac)
	s.createObject(nc)
	s.awaitPhase(nc, vitistack.PhaseReady)
	s.deleteObject(nc)
	s.deleteObjectAndWait(s.newConfigRef())
}
