// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file covers objects that Kea has lost, and that their resources cannot restore.

// TestRenumberedSubnet gives a subnet another prefix under the same ID. Kea would refuse the former addresses.
func TestRenumberedSubnet(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		byID := jsonObject{"subnet": nil, "subnetId": n.id}
		lost := n.createResource(n.newMachineReservation("lost", 1, byID, n.addressField(11), dnsField(n, 55)), isReady)
		inFile := n.createResource(n.newMachineReservation("in-file", 2, byID, n.addressField(12)), isReady)
		reload := func(subnet testenv.Subnet) {
			n.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets = []testenv.Subnet{subnet} })
			n.kea.Restart(t)
		}

		host := secondNetwork(n).newHandMadeHost(2, 12)
		host["hw-address"] = n.mac(2)
		renumbered := secondNetwork(n).newFileSubnet(host)
		renumbered.ID = n.id
		before := n.countHostWrites()
		reload(renumbered)
		for _, r := range []lifecycle.Resource{lost, inFile} {
			n.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonAddressNotInSubnet, "")...)
		}
		n.awaitSnapshots(2)
		expectEqual(t, "the number of writes", n.countHostWrites()-before, 0)

		reload(n.newFileSubnet())
		n.awaitConditions(lost, isReady)
		expectEqual(t, "the address in the former prefix", n.getOffer(1).Address, n.address(11))
	})
}

// TestReplacementOfPausedResource replaces paused resources whose objects Kea has lost. A paused resource keeps its
// finalizer, so its claim must end when its deletion begins.
func TestReplacementOfPausedResource(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family)
		newResources := func(name string) []lifecycle.Resource {
			return []lifecycle.Resource{n.newMachineReservation(name, 1, n.addressField(11)), secondNetwork(n).newNetworkSubnet(name)}
		}
		old := newResources("old")
		for _, r := range old {
			n.createResource(r, readyOnAllServers...)
		}
		n.pauseResources(old...)
		n.kea.Restart(t)
		n.awaitSnapshots(2)

		for i, replacement := range newResources("new") {
			n.createResource(replacement, isNotReady(v1alpha1.ReasonOwnedByAnother, ""))
			n.awaitSnapshots(2) // No pending reconcile may hide a missing enqueue.
			n.deleteObject(old[i])
			n.awaitConditions(replacement, isReady)
		}
		expectEqual(t, "the address", n.getOffer(1).Address, n.address(11))
	})
}
