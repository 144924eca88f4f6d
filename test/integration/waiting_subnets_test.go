// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A waitingChange is a change of a KeaSubnet that waits for the reservation in the subnet's upper half.
type waitingChange struct {
	start func(*narrowing)
	// isBlocked returns the condition of the KeaSubnet while the change waits.
	isBlocked func(message string) condition
	// finish removes the remaining obstacles, and waits for the change.
	finish func(*narrowing)
}

var waitingDeletion = waitingChange{
	start:     func(w *narrowing) { w.deleteObject(w.subnet) },
	isBlocked: isNotSynced,
	finish: func(w *narrowing) {
		w.deleteObject(w.inside)
		w.deleteObject(w.outside)
		w.awaitDeletion(w.subnet)
		awaitNoSubnetInKea(w.t, w.keaClient, uint32(w.id))
	},
}

var waitingNarrowing = waitingChange{
	start:     func(w *narrowing) { w.updateFields(w.subnet, jsonObject{"subnet": w.prefix()}) },
	isBlocked: func(message string) condition { return isNotReady(v1alpha1.ReasonRefused, message) },
	finish: func(w *narrowing) {
		w.deleteObject(w.outside)
		w.awaitPrefixInKea(w.prefix())
	},
}

// runForEachWaitingChange runs a parallel subtest for each change and family.
func runForEachWaitingChange(t *testing.T, test func(*testing.T, kea.Family, waitingChange)) {
	for name, change := range map[string]waitingChange{"Deletion": waitingDeletion, "Narrowing": waitingNarrowing} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runForEachFamily(t, func(t *testing.T, family kea.Family) { test(t, family, change) })
		})
	}
}

// newNetworkInMemory returns a network that Kea's file lacks.
func newNetworkInMemory(t *testing.T, env *environment, family kea.Family) testNetwork {
	t.Helper()
	n := env.newTestNetwork(t, family)
	n.connectToKea(n.kea, "", "")
	n.id++
	return n
}

// newNetworkOnPair returns a network that the files of a hot-standby pair lack. Its Kea and its relay are the primary's.
func newNetworkOnPair(t *testing.T, env *environment, family kea.Family) testNetwork {
	t.Helper()
	fx := env.newFixture(t, &testenv.Kea{})
	primary, primaryOptions := newDaemon(fx, family)
	_, standbyOptions := newDaemon(fx, family)
	n := testNetwork{primary, 1}
	primaryOptions.Subnets = []testenv.Subnet{n.newFileSubnet()}
	standbyOptions.Subnets = []testenv.Subnet{n.newFileSubnet()}
	keas := testenv.StartKeaPair(t, testenv.HotStandby, primaryOptions, standbyOptions)
	n.kea = keas[0]
	n.connectToKea(n.kea, "", "")

	config := n.newConfig()
	config.Spec.Servers = append(config.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: keas[1].URL})
	if family == kea.DHCPv6 {
		config.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: config.Spec.Servers}
		config.Spec.Servers = []v1alpha1.Server{{Name: "kea1", URL: testenv.StartKea(t, testenv.KeaOptions{}).URL}}
	}
	n.createObject(config)
	n.id++
	return n
}

// startWaitingChange starts a change, and waits until the reservation in the upper half blocks it.
func (w *narrowing) startWaitingChange(change waitingChange) {
	w.t.Helper()
	change.start(w)
	w.awaitConditions(w.subnet, change.isBlocked(lifecycle.Name(w.outside)))
}

// TestWaitingSubnetReturnsToPrimary restarts the primary of a pair while the provider is down.
func TestWaitingSubnetReturnsToPrimary(t *testing.T) {
	t.Parallel()
	runForEachWaitingChange(t, func(t *testing.T, family kea.Family, change waitingChange) {
		c := borrowCluster(t)
		c.startProvider()
		w := newNarrowing(newNetworkOnPair(t, c.environment, family))
		w.startWaitingChange(change)

		c.provider.stop()
		w.kea.Restart(t)
		w.kea.AwaitHAState(t, testenv.HotStandby)
		c.startProvider()

		w.awaitReservedAddress(outsideMachine, w.outsideAddress())
		expectEqual(t, "the lease from the primary", w.bootMachine(outsideMachine), w.outsideAddress())
		w.awaitConditions(w.subnet, change.isBlocked(lifecycle.Name(w.outside)))
	})
}

// TestWaitingSubnetAfterJointRestart restarts Kea and the provider, after which only the resources record the
// reservations. The provider gets the list of these resources late.
func TestWaitingSubnetAfterJointRestart(t *testing.T) {
	t.Parallel()
	runForEachWaitingChange(t, func(t *testing.T, family kea.Family, change waitingChange) {
		c := borrowCluster(t)
		c.startProvider()
		w := newNarrowing(newNetworkInMemory(t, c.environment, family))
		w.startWaitingChange(change)

		c.provider.stop()
		w.kea.RestartWithoutLeases(t)
		list := c.startAPIProxy().holdList(byFamily(family, "keareservations", "keareservation6s"))
		c.startProvider()
		w.awaitConditions(w.subnet, isNotSynced("are not loaded yet"))
		list.release()

		w.awaitReservedAddress(outsideMachine, w.outsideAddress())
		w.awaitConditions(w.subnet, change.isBlocked(lifecycle.Name(w.outside)))
		change.finish(w)
	})
}

// TestWaitingSubnetAfterReload reloads Kea while the reservations are paused, so that the subnet stays empty.
func TestWaitingSubnetAfterReload(t *testing.T) {
	t.Parallel()
	runForEachWaitingChange(t, func(t *testing.T, family kea.Family, change waitingChange) {
		w := newNarrowing(newNetworkInMemory(t, &shared.environment, family))
		w.sendCommand(family.Name("lease4-del"), jsonObject{"ip-address": w.address(10)})
		w.deleteOutsideLease()
		w.startWaitingChange(change)
		w.pauseResources(w.inside, w.outside)

		w.sendCommand("config-reload", nil)
		w.awaitSnapshots(2)
		w.awaitRequestedReconcile(w.subnet)
		w.awaitPrefixInKea(w.widerPrefix())

		w.resumeResources(w.inside, w.outside)
		w.awaitReservedAddress(outsideMachine, w.outsideAddress())
		change.finish(w)
	})
}

// TestWaitingSubnetFromFile restarts a Kea whose file has the adopted subnet with its earlier, narrower prefix.
func TestWaitingSubnetFromFile(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		n.connectToKea(n.kea, "", "")
		w := newNarrowing(n)
		w.startWaitingChange(waitingDeletion)

		w.kea.Restart(t)

		w.awaitPrefixInKea(w.widerPrefix())
		w.awaitReservedAddress(outsideMachine, w.outsideAddress())
		w.awaitConditions(w.subnet, waitingDeletion.isBlocked(lifecycle.Name(w.outside)))
	})
}

// TestDeleteSubnetAfterOrphanIsLost deletes a subnet that has lost an orphaned reservation in a restart of Kea. The
// orphan's marker names a resource that now reserves an address for the same device in another subnet.
func TestDeleteSubnetAfterOrphanIsLost(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := newNetworkInMemory(t, &shared.environment, family)
		subnet := n.createResource(n.newNetworkSubnet("subnet", jsonObject{"subnetId": n.id}), isReady)
		orphaned := n.newMachineReservation("vm", 1, n.addressField(10))
		orphaned.SetManagementPolicies(xpv2.ManagementPolicies{
			xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
		})
		n.deleteObjectAndWait(n.createResource(orphaned, isReady))
		other := testNetwork{n.daemon, 1}
		namesake := other.newMachineReservation("vm", 1, other.addressField(10), jsonObject{"hwAddress": n.mac(1)})
		namesake.SetName(orphaned.GetName())
		n.createResource(namesake, isReady)

		n.kea.Restart(t)
		awaitSubnetInKea(t, n.keaClient, uint32(n.id))
		n.awaitSnapshots(2)

		n.deleteObjectAndWait(subnet)
		awaitNoSubnetInKea(t, n.keaClient, uint32(n.id))
	})
}

// TestDeleteSubnetWithoutReservationKind deletes a KeaSubnet in a cluster that does not serve KeaReservations.
func TestDeleteSubnetWithoutReservationKind(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	c := newCluster(t, append([]string{"kea.crossplane.io_keasubnets.yaml"}, configCRDs...)...)
	c.grantPermissions("provider-kea", clusterRole(t).Rules...)
	c.grantPermissions("activated-kinds", rbacv1.PolicyRule{
		APIGroups: []string{v1alpha1.Group},
		Verbs:     crossplaneVerbs,
		Resources: []string{"keasubnets", "keasubnets/status"},
	})
	c.startProvider()
	n := newNetworkInMemory(t, c.environment, kea.DHCPv4)
	subnet := n.createResource(n.newNetworkSubnet("subnet", jsonObject{"subnetId": n.id}), isReady)

	n.deleteObjectAndWait(subnet)
	awaitNoSubnetInKea(t, n.keaClient, uint32(n.id))
}
