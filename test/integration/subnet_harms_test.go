// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"encoding/hex"
	"fmt"
	"maps"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The machines of a subnet with a harmful edit.
const (
	reservedMachine = iota + 1
	dynamicMachine
)

func poolField(pool string) jsonObject { return jsonObject{"pools": []jsonObject{{"pool": pool}}} }

// routerAndRoutes returns the options routers and classless-static-route of a network.
func routerAndRoutes(n testNetwork, routes string) []jsonObject {
	return []jsonObject{{"name": "routers", "data": n.address(254)}, {"name": "classless-static-route", "data": routes}}
}

// A harmfulEdit changes spec.forProvider of a subnet that has the pool 100 to 110, the router 254, and a reservation of 10.
type harmfulEdit struct {
	fields  jsonObject
	refusal string
}

func harmfulEdits(n testNetwork) map[string]harmfulEdit {
	coversReservation := harmfulEdit{poolField(n.address(10) + " - " + n.address(110)), "the reserved address " + n.address(10)}
	if n.family == kea.DHCPv6 {
		// A KeaSubnet6 has neither routers nor the fields clientClasses and reservationsOutOfPool.
		return map[string]harmfulEdit{"InheritedOutOfPool": coversReservation}
	}
	return map[string]harmfulEdit{
		"InheritedOutOfPool": coversReservation,
		"Known":              {jsonObject{"clientClasses": []string{"KNOWN"}}, "set the class on the pools"},
		"UndefinedClass":     {jsonObject{"clientClasses": []string{"typo"}}, `"typo" is not defined`},
		"WholePrefix":        {poolField(n.prefix()), "exclude the address from the pool"},
		"NetworkAddress":     {poolField(n.address(0) + " - " + n.address(9)), "address " + n.address(0)},
		"Router":             {poolField(n.address(100) + " - " + n.address(254)), "router " + n.address(254)},
		"NoDefaultRoute": {
			jsonObject{"optionData": routerAndRoutes(n, "10.9.0.0/16 - "+n.address(253))},
			"add the route 0.0.0.0/0 - " + n.address(254),
		},
	}
}

// TestUndoneSubnetEdits checks that machines get the same answers during a harmful edit, after a restart of Kea with
// that edit, and after the edit is undone.
func TestUndoneSubnetEdits(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			o.Subnets = []testenv.Subnet{testNetwork{n.daemon, 2}.newFileSubnet()}
			o.Extra["reservations-out-of-pool"] = true
		})
		n.connectToKea(n.kea, "", "")
		harmless := poolField(n.pool())
		harmless["subnetId"] = n.id
		harmless["optionData"] = n.newFileSubnet().Extra["option-data"]
		subnet := n.createResource(n.newNetworkSubnet("subnet", harmless), isReady, isSynced)
		n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(10)), isReady)
		n.bootMachine(dynamicMachine)
		getOffers := func() [2]offer { return [2]offer{n.getOffer(reservedMachine), n.getOffer(dynamicMachine)} }
		before := getOffers()
		undo := jsonObject{"clientClasses": nil}
		maps.Copy(undo, harmless)

		for name, edit := range harmfulEdits(n) {
			refused := isNotReady(v1alpha1.ReasonRefused, edit.refusal)
			n.awaitConditions(n.updateFields(subnet, edit.fields), refused)
			expectEqual(t, "the offers during the edit "+name, getOffers(), before)

			n.kea.Restart(t)
			(&narrowing{testNetwork: n}).awaitReservedAddress(reservedMachine, n.address(10))
			n.awaitRequestedReconcile(subnet)
			n.awaitConditions(subnet, refused)
			expectEqual(t, "the offers after a restart with the edit "+name, getOffers(), before)

			n.awaitConditions(n.updateFields(subnet, undo), isReady, isSynced)
			expectEqual(t, "the offers after undoing the edit "+name, getOffers(), before)
		}
	})
}

// TestOutOfPoolAfterJointRestart sets reservations-out-of-pool while a pool contains a reserved address. After a restart
// of Kea and the provider, only the paused KeaReservation records that address.
func TestOutOfPoolAfterJointRestart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	n := newNetworkInMemory(t, c.environment, kea.DHCPv4)
	subnet := n.createResource(n.newNetworkSubnet("subnet", poolField(n.pool()), jsonObject{"subnetId": n.id}), isReady, isSynced)
	r := n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(100)), isReady)
	refused := isNotReady(v1alpha1.ReasonRefused, "the reserved address "+n.address(100))
	n.awaitConditions(n.updateFields(subnet, jsonObject{"reservationsOutOfPool": true}), refused)
	n.pauseResources(r)

	c.provider.stop()
	n.kea.Restart(t)
	c.startProvider()
	awaitSubnetInKea(t, n.keaClient, uint32(n.id))
	n.awaitRequestedReconcile(subnet)
	n.awaitConditions(subnet, refused)
	n.resumeResources(r)
	(&narrowing{testNetwork: n}).awaitReservedAddress(reservedMachine, n.address(100))
	expectEqual(t, "the lease of another machine", n.bootMachine(dynamicMachine), n.address(101))

	n.awaitConditions(n.updateFields(r, n.addressField(10)), isReady)
	n.awaitConditions(subnet, isReady, isSynced)
}

// TestHarmInKeaStays adopts a subnet whose pool contains the router, changes it, and restores it.
func TestHarmInKeaStays(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		o.Subnets = []testenv.Subnet{testNetwork{n.daemon, 2}.newFileSubnet()}
	})
	n.connectToKea(n.kea, "", "")
	handMade := n.newFileSubnet().Extra
	maps.Copy(handMade, poolField(n.address(200)+" - "+n.address(254)))
	handMade["id"] = n.id
	handMade["subnet"] = n.prefix()
	n.sendCommand("subnet4-add", jsonObject{"subnet4": []jsonObject{handMade}})
	warning := hasWarning(v1alpha1.ReasonRouterAddress, "inside pool")
	subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced, warning)

	n.awaitConditions(n.updateFields(subnet, poolField(n.address(100)+" - "+n.address(254))), isReady, isSynced, warning)
	n.kea.Restart(t)
	expectEqual(t, "the lease after a restart", n.bootMachine(dynamicMachine), n.address(100))
	n.awaitConditions(subnet, isReady, isSynced, warning)
}

// TestClasslessRoutes checks both notations of option 121 against Kea, and the warnings that replace a refusal.
func TestClasslessRoutes(t *testing.T) {
	t.Parallel()
	const optionRoutes = 121
	const withoutDefault, defaultRoute = "100a090a0100fd", "000a0100fe"
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		o.Subnets[0].Extra = nil
		o.Extra["option-data"] = []jsonObject{{"name": "routers", "data": n.address(254)}}
	})
	warning := hasWarning(v1alpha1.ReasonOptionProblem, "add the route 0.0.0.0/0 - "+n.address(254))
	optionData := func(data string, csvFormat bool) jsonObject {
		return jsonObject{"optionData": []jsonObject{{"code": optionRoutes, "data": data, "csvFormat": csvFormat}}}
	}
	expectRoutes := func(want string) {
		t.Helper()
		answer, err := n.relay.Offer(n.mac(dynamicMachine), addr(n.address(0)), testenv.Patience, optionRoutes)
		expectEqual(t, "the routes", fmt.Sprint(hex.EncodeToString(answer.Options[optionRoutes]), err), fmt.Sprint(want, nil))
	}
	inText := "10.9.0.0/16 - " + n.address(253)

	subnet := n.createResource(named(n.newNetworkSubnet("subnet", optionData(inText, true))), isReady, isSynced, warning)
	expectRoutes(withoutDefault)
	for _, complete := range []jsonObject{
		optionData(inText+", 0.0.0.0/0 - "+n.address(254), true),
		optionData(withoutDefault+defaultRoute, false),
	} {
		n.awaitConditions(n.updateFields(subnet, complete), isReady, isSynced)
		expectNoWarning(t, subnet)
		expectRoutes(withoutDefault + defaultRoute)
	}
	n.awaitConditions(n.updateFields(subnet, optionData(withoutDefault, false)), isReady, isSynced, warning)
	n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(10), optionData(inText, true)), isReady, warning)
}

// TestRouterOnlyInPool shrinks a pool that has the only router, so that a reservation is left outside.
func TestRouterOnlyInPool(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(_ testNetwork, o *testenv.KeaOptions) { o.Subnets[0].Extra = nil })
	routers := []jsonObject{{"name": "routers", "data": n.address(254)}}
	pools := jsonObject{"pools": []jsonObject{{"pool": n.pool(), "optionData": routers}}}
	subnet := n.createResource(named(n.newNetworkSubnet("subnet", pools)), isReady, hasWarning(v1alpha1.ReasonRouterAddress, "only pools"))
	n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(10)), isReady)
	if router := n.getOffer(reservedMachine).Router; router == n.address(254) {
		t.Errorf("a reservation outside the pool gets the pool's router %s", router)
	}

	n.awaitConditions(n.updateFields(subnet, jsonObject{"optionData": routers}), isReady, isSynced)
	expectNoWarning(t, subnet)
	expectEqual(t, "the router", n.getOffer(reservedMachine).Router, n.address(254))
}

// TestWideningUpdatesBroadcastAddress widens an adopted subnet, also after Kea has loaded the narrower one from its file.
func TestWideningUpdatesBroadcastAddress(t *testing.T) {
	t.Parallel()
	const optionBroadcast = 28
	n := shared.newTestNetwork(t, kea.DHCPv4, func(n testNetwork, o *testenv.KeaOptions) {
		o.Subnets[0].Extra = jsonObject{"option-data": []jsonObject{{"name": "broadcast-address", "data": n.address(255)}}}
	})
	subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced)
	n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(10)), isReady)
	n.updateFields(subnet, jsonObject{"subnet": n.widerPrefix()})
	wide := string(addr("10.1.1.255").AsSlice())
	awaitOffer(t, n.relay, n.mac(reservedMachine), n.address(10), optionBroadcast, wide)
	n.kea.Restart(t)
	awaitOffer(t, n.relay, n.mac(reservedMachine), n.address(10), optionBroadcast, wide)
}
