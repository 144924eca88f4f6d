// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A movedMachine is a machine of a NetworkNamespace that the test moves.
type movedMachine struct {
	testNetwork

	network *crds.NetworkNamespace
	machine *vitistack.NetworkConfiguration
	// first is the machine's KeaReservation before the move.
	first lifecycle.Resource
}

// newMovedMachine creates a network with generatedMachine, and waits until Kea has reserved the machine's address.
func newMovedMachine(n testNetwork) movedMachine {
	n.t.Helper()
	m := movedMachine{testNetwork: n, network: n.createVLAN(), machine: n.newNetworkConfiguration("vm", n.mac(generatedMachine))}
	n.createObject(m.machine)
	m.first = n.awaitReservationIn(n.prefix(), generatedMachine)
	n.awaitConditions(m.first, isReady, isSynced)
	return m
}

// createOtherConfig creates a second provider configuration, whose server of the network's family has a URL.
func (m movedMachine) createOtherConfig(url string) string {
	m.t.Helper()
	first := m.newConfigRef()
	if err := m.client.Get(m.t.Context(), client.ObjectKeyFromObject(first), first); err != nil {
		m.t.Fatal(err)
	}
	other := m.newConfigRef()
	other.Name += "-other"
	other.Spec = first.Spec
	if m.family == kea.DHCPv6 {
		other.Spec.DHCP6.Servers[0].URL = url
	} else {
		other.Spec.Servers[0].URL = url
	}
	m.createObject(other)
	m.registerCleanup(other)
	return other.Name
}

// awaitReservationOf waits for the machine's Ready resource that uses a provider configuration.
func (m movedMachine) awaitReservationOf(config string) (found lifecycle.Resource) {
	m.t.Helper()
	testenv.Eventually(m.t, "a resource that uses "+config, func(ctx context.Context) error {
		list := expand.ChildKind(m.family).Info().NewList()
		if err := m.client.List(ctx, list, client.InNamespace(m.namespace)); err != nil {
			return err
		}
		items, _ := apimeta.ExtractList(list)
		for _, item := range items {
			found = item.(lifecycle.Resource)
			if connection.RefOf(found).Name == config {
				return nil
			}
		}
		return fmt.Errorf("none of the %d resources does", len(items))
	})
	m.awaitConditions(found, isReady, isSynced)
	return found
}

// awaitHeldRemoval waits until a removal needs confirmation, with a message that contains a text.
func (m movedMachine) awaitHeldRemoval(text string) {
	m.t.Helper()
	m.awaitMachineCondition(m.machine, expand.ConditionRemovalsHeld, text)
	held := apimeta.FindStatusCondition(m.machine.Status.Conditions, expand.ConditionRemovalsHeld)
	expectEqual(m.t, "the reason", held.Reason, "ConfirmationRequired")
}

func (m movedMachine) confirmRemovals() {
	m.t.Helper()
	m.updateObject(m.network, func(nn *crds.NetworkNamespace) { nn.Annotations[v1alpha1.AnnotationKeyConfirmRemovals] = "true" })
}

// TestRevertedMoveToOtherKea points a network at a Kea that has a hand-made reservation for the same card, and follows
// the advice in the messages.
func TestRevertedMoveToOtherKea(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		n.bootMachine(generatedMachine)
		m := newMovedMachine(n)
		original := n.getOffer(generatedMachine)
		otherDaemon, options := newDaemon(n.fixture, family)
		other := testNetwork{otherDaemon, n.id}
		options.Subnets = []testenv.Subnet{other.newFileSubnet(other.newHandMadeHost(generatedMachine, 11))}
		other.kea = testenv.StartKea(t, options)
		handMade := other.getOffer(generatedMachine)
		otherConfig := m.createOtherConfig(other.kea.URL)

		selectConfig(n.fixture, m.network, otherConfig)
		adopter := m.awaitReservationOf(otherConfig)
		m.awaitHeldRemoval("Revert the change")
		selectConfig(n.fixture, m.network, n.namespace)
		m.awaitHeldRemoval(otherConfig + " to ")
		m.awaitHeldRemoval("including hand-made reservations that the provider has adopted")
		m.awaitHeldRemoval(" " + adopter.GetName())
		expectEqual(t, "the other Kea's offer after the revert", other.getOffer(generatedMachine), handMade)

		n.updateObject(adopter, func(r lifecycle.Resource) { r.SetManagementPolicies(withoutDelete) })
		m.confirmRemovals()
		n.awaitDeletion(adopter)
		n.awaitHeldMachines(0)
		expectEqual(t, "the other Kea's offer after the confirmation", other.getOffer(generatedMachine), handMade)
		expectEqual(t, "the first Kea's offer", n.getOffer(generatedMachine), original)
	})
}

// TestFormerPrefixReturns renumbers a network. The former prefix then returns, although the relay has changed.
func TestFormerPrefixReturns(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		var to testNetwork
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			to = testNetwork{n.daemon, 2}
			o.Subnets = append(o.Subnets, to.newFileSubnet())
		})
		n.bootMachine(generatedMachine)
		m := newMovedMachine(n)

		successor := m.startUnconfirmedMove(to)

		n.setNetworkPrefix(m.network, n.prefix())
		m.awaitHeldRemoval("has moved from " + to.prefix())
		n.awaitRequestedReconcile(successor)
		n.awaitConditions(successor, isReady)

		n.setNetworkPrefix(m.network, to.prefix())
		m.awaitHeldRemoval("has moved from " + n.prefix())
		m.confirmRemovals()
		n.awaitDeletion(m.first)
		n.awaitHeldMachines(0)
		n.awaitConditions(successor, isReady)
	})
}

// startUnconfirmedMove boots the machine in the prefix of another network, and returns its resource there.
func (m movedMachine) startUnconfirmedMove(to testNetwork) lifecycle.Resource {
	m.t.Helper()
	m.setNetworkPrefix(m.network, to.prefix())
	successor := m.awaitReservationIn(to.prefix(), generatedMachine)
	m.bootMachineOnLink(generatedMachine, addr(to.address(0)))
	m.awaitConditions(successor, isReady)
	m.awaitHeldRemoval("has moved from " + m.prefix())
	return successor
}

// TestMachineRecreatedDuringMove recreates a NetworkConfiguration while both of its KeaReservations are terminating.
func TestMachineRecreatedDuringMove(t *testing.T) {
	t.Parallel()
	var to testNetwork
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		to = testNetwork{n.daemon, 2}
		o.Subnets = append(o.Subnets, to.newFileSubnet())
	})
	n.bootMachine(generatedMachine)
	m := newMovedMachine(n)
	former := m.startUnconfirmedMove(to)
	before := expand.AddressesOf(former).Reserved

	n.pauseResources(m.first, former) // They stay, as while their Kea is off.
	n.deleteObjectAndWait(m.machine)
	recreated := n.newNetworkConfiguration(m.machine.Name, n.mac(generatedMachine))
	n.createObject(recreated)
	testenv.Eventually(t, "a KeaReservation of the new NetworkConfiguration", func(ctx context.Context) error {
		all := &v1alpha1.KeaReservationList{}
		err := n.client.List(ctx, all, client.InNamespace(n.namespace))
		isControlled := func(r v1alpha1.KeaReservation) bool { return metav1.IsControlledBy(&r, recreated) }
		return errors.Join(err, errorIf(!slices.ContainsFunc(all.Items, isControlled), "there is none"))
	})
	n.resumeResources(m.first, former)
	n.awaitDeletion(former)
	n.awaitPhase(recreated, vitistack.PhaseReady)
	current := n.awaitReservationIn(to.prefix(), generatedMachine)
	n.awaitConditions(current, isReady, isSynced)
	expectEqual(t, "the reserved address", expand.AddressesOf(current).Reserved[0], before[0])
}

// TestPowerCutDuringMove restarts Kea and the provider during an unconfirmed move. The old KeaSubnet is paused, so that
// the old reservation is observed before its subnet is restored.
func TestPowerCutDuringMove(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		c := borrowCluster(t)
		c.startProvider()
		n := newNetworkInMemory(t, c.environment, family)
		to := testNetwork{n.daemon, n.id - 1}
		subnet := n.createResource(n.newNetworkSubnet("old", poolField(n.pool())), isReady, isSynced)
		reserved := n.bootMachine(generatedMachine)
		m := newMovedMachine(n)
		successor := m.startUnconfirmedMove(to)

		n.pauseResources(subnet)
		c.provider.stop()
		n.kea.Restart(t)
		c.startProvider()
		n.awaitReason(m.first, v1alpha1.ReasonSubnetNotFound)
		n.awaitRequestedReconcile(successor)
		n.awaitSnapshots(4)
		n.awaitRequestedReconcile(m.first)

		n.resumeResources(subnet)
		n.awaitConditions(m.first, isReady, isSynced)
		expectEqual(t, "the old reservation", fmt.Sprint(expand.AddressesOf(m.first).Reserved), "["+reserved+"]")
		m.awaitHeldRemoval("has moved from " + n.prefix())
	})
}

// TestMoveToSameServers moves a network to another provider configuration of the same Kea. The machine has adopted a row
// that kea-dhcp6 may use too, and that therefore has no ownership marker.
func TestMoveToSameServers(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(_ testNetwork, o *testenv.KeaOptions) { o.Postgres = createDatabase(t) })
	row := n.newHandMadeHost(generatedMachine, 11)
	row["subnet-id"] = n.id
	n.sendCommand("reservation-add", jsonObject{"reservation": row, "operation-target": inDatabase})
	original := n.getOffer(generatedMachine)
	m := newMovedMachine(n)
	alias := m.createOtherConfig(n.kea.URL)

	selectConfig(n.fixture, m.network, alias)
	n.awaitDeletion(m.first)
	awaitOnlyConfig(n.fixture, 1, alias)
	n.awaitHeldMachines(0)
	expectEqual(t, "the offer after the move", n.getOffer(generatedMachine), original)
}
