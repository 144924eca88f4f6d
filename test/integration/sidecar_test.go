// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestStartBeforeSidecar starts the provider together with a Kea that gets its subnets later, from a sidecar. The
// provider must restore its own subnet at once, and must not treat the sidecar's subnets as deleted.
func TestStartBeforeSidecar(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	const rebuiltPrefix, rebuiltAddress = "10.71.0.0/24", "10.71.0.77"
	const unownedPrefix, unownedAddress = "10.72.0.0/24", "10.72.0.77"
	const adoptedPrefix, handMadeAddress = "10.73.0.0/24", "10.73.0.77"
	fromSidecar := []testenv.Subnet{
		testenv.DefaultSubnet(),
		{ID: 2, Prefix: rebuiltPrefix, Pools: []string{rebuiltAddress + " - " + rebuiltAddress}},
		{ID: 3, Prefix: unownedPrefix, Pools: []string{unownedAddress + " - " + unownedAddress}},
		{ID: 4, Prefix: adoptedPrefix, Reservations: []jsonObject{{"hw-address": camera, "ip-address": handMadeAddress, "hostname": "camera"}}},
	}
	own := borrowCluster(t)
	own.startProvider()
	relayed := own.newRelayedSite(testenv.KeaOptions{Subnets: fromSidecar, Postgres: createDatabase(t)})
	s := &site{fixture: relayed.fixture, t: t, relay: relayed.relay, plane: own.plane, ownCluster: own}
	config := s.newConfig()
	config.Spec.Release.Delay = metav1.Duration{Duration: time.Hour} // The hold shows that the deletion has waited.
	s.createObject(config)
	managed := s.createSubnet("managed", subnetParams{Subnet: sitePrefix, Pools: poolIn("10.70.0")})
	s.awaitConditions(managed, isReady, isSynced)
	refused := s.createSubnet("refused", subnetParams{Subnet: unownedPrefix, Pools: poolIn("10.72.0")})
	s.awaitReason(refused, v1alpha1.ReasonAlreadyExists)
	adopted := s.newSubnet("adopted", subnetParams{Subnet: adoptedPrefix})
	meta.SetExternalName(adopted, adoptedPrefix)
	s.createObject(adopted)
	s.awaitConditions(adopted, isReady, isSynced)
	unadopted := s.newStaticReservation("unadopted", handMadeAddress)
	unadopted.Spec.ForProvider.Hostname = new("other")
	unadopted.Spec.ForProvider.HWAddress = camera
	unadopted.Spec.ForProvider.Subnet = adoptedPrefix
	s.createObject(unadopted)
	s.awaitReason(unadopted, v1alpha1.ReasonAlreadyExists)
	deleted := s.createReadyReservation(s.newStaticReservation("deleted", "10.123.0.50"))

	// The machine's network moves, and the removal of its old reservation waits for a confirmation.
	network := s.createNetworkNamespace(subnet)
	machine := s.newNetworkConfiguration("vm1", vm1)
	s.createLease(vm1, "10.123.0.110")
	s.createObject(machine)
	s.awaitPhase(machine, vitistack.PhaseReady)
	moved := s.awaitReservationOf(vm1)
	s.updateNetworkStatus(network, sitePrefix)
	clients := newRunningClients(t, s.relay)
	clients.boot(vm1, "10.70.0.1")
	s.awaitHeldMachines(1)

	own.provider.stop()
	s.deleteObject(deleted)
	s.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets = []testenv.Subnet{} })
	started := time.Now()
	s.kea.Restart(t)
	own.startProvider()
	awaitSubnetInKea(t, s.keaClient, uint32(*managed.Status.AtProvider.SubnetID))
	clients.expectRenewals("before the sidecar has sent the configuration")
	awaitSubnetInKea(t, s.keaClient, uint32(*adopted.Status.AtProvider.SubnetID))
	s.awaitSnapshots(2)
	s.awaitRequestedReconcile(refused)
	s.awaitRequestedReconcile(unadopted)

	// As after a cluster rebuild, this network has no KeaSubnet yet.
	rebuilt := s.newNetworkNamespace("rebuilt")
	rebuilt.Annotations[expand.AnnotationSubnet] = expand.SubnetManaged
	s.createObject(rebuilt)
	s.updateNetworkStatus(rebuilt, rebuiltPrefix)
	generated := &v1alpha1.KeaSubnet{}
	testenv.Eventually(t, "the first reconcile of the generated KeaSubnet", func(ctx context.Context) error {
		err := s.client.Get(ctx, s.newObjectKey("rebuilt"), generated)
		isSyncedCondition := func(c xpv2.Condition) bool { return c.Type == xpv2.TypeSynced }
		return errors.Join(err, errorIf(!slices.ContainsFunc(generated.Status.Conditions, isSyncedCondition), "it has no Synced condition"))
	})

	s.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets = fromSidecar })
	s.sendCommand("config-reload", jsonObject{})
	if elapsed := time.Since(started); elapsed >= mirror.SubnetGrace {
		t.Skipf("the configuration arrived after %s, so the provider has rightly treated the subnets as deleted", elapsed)
	}

	s.awaitConditions(generated, isReady, isSynced)
	s.awaitDeletion(deleted)
	s.awaitConditions(moved, isReady, isSynced)
	s.awaitConditions(managed, isReady, isSynced)
	expectEqual(t, "the address from the sidecar's pool", awaitLeaseIn(t, s.relay, guest, "10.71.0.1").String(), rebuiltAddress)
	expectEqual(t, "the held address", awaitLeaseIn(t, s.relay, mac, "10.123.0.1").String(), "10.123.0.50")
	s.awaitHostInDatabase(vm1, "10.123.0.110")
	s.awaitRequestedReconcile(refused)
	s.awaitReason(refused, v1alpha1.ReasonAlreadyExists)
	expectEqual(t, "the address in the unowned subnet", awaitLeaseIn(t, s.relay, vm2, "10.72.0.1").String(), unownedAddress)
	s.awaitRequestedReconcile(unadopted)
	s.awaitReason(unadopted, v1alpha1.ReasonAlreadyExists)
}
